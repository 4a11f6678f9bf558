#include "cli/help/completion.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "absl/strings/numbers.h"
#include "cli/client/kafka_client.h"
#include "cli/client/profile.h"
#include "cli/cluster/groups.h"
#include "cli/commands/shell/shell.h"
#include "cli/links/link_requests.h"
#include "cli/local/discovery.h"
#include "cli/schemas/registry_client.h"
#include "cli/terminal/client_arguments.h"
#include "cli/terminal/output.h"
#include "common/config/broker_options.h"
#include "common/config/group_options.h"
#include "common/config/topic_options.h"

namespace cli {
namespace {

using Words = std::vector<std::string>;

struct PrintCompletionScript {
    std::string shell;

    base::Status run() const {
        const std::string_view script = help::completion_script(shell);
        std::fwrite(script.data(), 1, script.size(), stdout);
        return base::ok();
    }
};

std::optional<std::string> given_value(const help::Completion& line, const std::string& option) {
    const auto found = line.given.find(option);
    return found == line.given.end() ? std::nullopt : std::optional(found->second);
}

/// The cluster that the command being completed would use. Ends the process soon after the timeout.
base::Result<Common> cluster_for_completion(const help::Completion& line, bool names_registry) {
    if (line.command->option("--profile") == nullptr) return base::not_found("it uses no cluster");
    ASSIGN_OR_RETURN(
        const ClusterTarget target,
        local::find_target({given_value(line, "--bootstrap"), given_value(line, "--command-config"),
                            given_value(line, "--profile"),
                            line.command->path.starts_with("moldau lab "), names_registry}));
    Common common;
    if (!target.bootstrap.empty()) common.bootstrap = without_listener_names(target.bootstrap);
    common.command_config = target.command_config;
    unsigned seconds = 0;
    if (!absl::SimpleAtoi(given_value(line, "--timeout").value_or(""), &seconds)) seconds = 1;
    seconds = std::clamp(seconds, 1U, 600U);
    common.timeout_seconds = seconds;
    // The shell is blocked meanwhile, and neither DNS lookups nor file reads have a deadline.
    std::signal(SIGALRM, [](int) { _exit(0); });
    alarm(seconds + 1);
    return common;
}

base::Result<KafkaClient> connect_for_completion(const help::Completion& line) {
    ASSIGN_OR_RETURN(const Common common, cluster_for_completion(line, false));
    return KafkaClient::connect(common);
}

base::Result<Words> subject_names(const help::Completion& line) {
    const char* variable = std::getenv("MOLDAU_REGISTRY");
    const std::string urls =
        given_value(line, "--registry").value_or(variable == nullptr ? "" : variable);
    ASSIGN_OR_RETURN(const Common common, cluster_for_completion(line, !urls.empty()));
    ASSIGN_OR_RETURN(RegistryClient client, RegistryClient::connect(common, urls));
    return client.subjects("", Deleted::excluded);
}

base::Result<Words> topic_names(const help::Completion& line) {
    ASSIGN_OR_RETURN(KafkaClient client, connect_for_completion(line));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    Words out;
    for (const auto& topic : metadata.topics)
        if (topic.name && (!topic.is_internal || line.typed.starts_with('_')))
            out.push_back(*topic.name);
    return out;
}

base::Result<Words> group_names(const help::Completion& line) {
    ASSIGN_OR_RETURN(KafkaClient client, connect_for_completion(line));
    ASSIGN_OR_RETURN(const auto groups, list_groups(client));
    Words out;
    for (const auto& group : groups) out.push_back(group.group_id);
    return out;
}

base::Result<Words> link_names(const help::Completion& line) {
    ASSIGN_OR_RETURN(KafkaClient client, connect_for_completion(line));
    ASSIGN_OR_RETURN(const auto links, list_links(client));
    Words out;
    for (const DescribedLink& link : links) out.push_back(link.name);
    return out;
}

/// The options that the command configures; null if there are none.
const base::OptionTable* configured_options(const help::Command& command) {
    if (command.path.starts_with("moldau topic ")) return &config::topic_options();
    if (command.path.starts_with("moldau group ")) return &config::group_options();
    const bool of_node = command.path == "moldau broker alter" ||
                         command.option("--set-from") != nullptr ||
                         command.path.starts_with("moldau local ");
    return of_node ? &config::broker_options() : nullptr;
}

Words config_keys(const help::Completion& line) {
    const base::OptionTable* const options = configured_options(*line.command);
    Words out;
    if (options == nullptr) return out;
    for (const auto& option : options->all())
        out.push_back(option.name + (line.value == "KEY" ? "" : "="));
    return out;
}

Words values_for(const help::Completion& line, const Words& scenarios) {
    const std::string& value = line.value;
    Words out;
    if (value == "TOPIC" && line.command->name != "create") out = topic_names(line).value_or(out);
    if (value == "GROUP") out = group_names(line).value_or(out);
    if (value == "LINK" && line.command->name != "create") out = link_names(line).value_or(out);
    if (value == "SUBJECT") out = subject_names(line).value_or(out);
    if (value == "VERSION" || value == "SCHEMA") out = {"latest"};
    if (value == "PROFILE") out = Profiles().names();
    if (value == "POSITION") out = {"beginning", "end"};
    if (value == "KEY" || value == "KEY=VALUE") out = config_keys(line);
    if (value == "SCENARIO") out = scenarios;
    std::ranges::sort(out);
    return out;
}

/// The kind of completion that the shell falls back to if there are no candidates.
const char* fallback_for(const std::string& value) {
    if (value == "DIR" || value == "DIRECTORY") return "directories";
    for (const char* file : {"FILE", "PATH", "HISTORY", "SCENARIO", "A", "B"})
        if (value == file) return "files";
    return "words";
}

}  // namespace

void add_completion(CLI::App& app, Chosen& chosen) {
    auto [command, print] = add_command<PrintCompletionScript>(
        app, chosen, "completion", "Print the script with which a shell completes these commands");
    command->add_option("SHELL", print->shell, "The shell")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh", "fish"}));
}

void print_completions(const CLI::App& app, const std::vector<std::string>& words,
                       const std::vector<std::string>& scenarios) {
    const help::Command root = describe_command(app);
    help::Completion line = help::complete(root, words);
    for (std::string& value : values_for(line, scenarios))
        line.candidates.push_back({std::move(value), ""});
    std::printf("%s\n", fallback_for(line.value));
    for (const auto& [text, description] : line.candidates)
        // Any client can name a group, and control characters would manipulate the terminal.
        if (!text.empty() && text.starts_with(line.typed) && displayable(text) == text &&
            text.find_first_of("\t\n") == std::string::npos)
            std::printf("%s%s\t%s\n", line.option.c_str(), text.c_str(),
                        description.substr(0, description.find('\n')).c_str());
}

}  // namespace cli
