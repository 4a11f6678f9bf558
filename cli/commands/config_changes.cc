#include "cli/commands/config_changes.h"

#include "cli/terminal/prompt.h"

namespace cli {

void ConfigChanges::add_options(CLI::App& command) {
    each_once(command.add_option("-c,--set,--config", set, "KEY=VALUE, any number of times"));
    each_once(
        command.add_option("--delete", unset, "KEY back to its default, any number of times"));
}

base::Status ConfigChanges::apply(KafkaClient& client, ConfigOf what,
                                  const std::string& owner) const {
    if (empty()) return base::ok();
    ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(set));
    Alteration change{what, owner, {pairs.begin(), pairs.end()}};
    for (const std::string& key : unset) change.options.emplace_back(key, std::nullopt);
    return client.retry(
        [&] { return alter_configs(client, {change}, "can't change the configuration"); });
}

void note_if_without_effect(const base::Option* option) {
    if (option != nullptr && !option->no_effect.empty())
        print_note(option->name + " has no effect: " + option->no_effect);
}

}  // namespace cli
