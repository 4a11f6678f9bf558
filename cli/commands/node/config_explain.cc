#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/commands/common/options.h"
#include "cli/node/configuration.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/config/broker_options.h"
#include "common/config/listener_key.h"
#include "common/config/options_doc.h"
#include "common/config/topic_options.h"
#include "common/config/view.h"

namespace cli {
namespace {

/// Where a value comes from: "the default of log.retention.hours", "server.properties line 3".
std::string origin(const config::ConfigEntry& entry, const config::ServerProperties& properties) {
    const auto ignored = std::ranges::find(properties.ignored, entry.option->name,
                                           &config::ServerProperties::Ignored::key);
    if (ignored != properties.ignored.end() && !properties.settings.contains(ignored->key))
        return ignored->from + " is ignored";
    if (entry.synonyms.empty()) return "not set";
    const auto& first = entry.synonyms.front();
    const bool other = first.name != entry.option->name;
    if (entry.source == config::ConfigSource::fallback)
        return other ? "the default of " + first.name : "the default";
    const auto& setting = properties.settings.at(first.name);
    std::string out = setting.from;
    if (other) out += ", as " + first.name + (first.value ? "=" + *first.value : "");
    return out;
}

/// Those without effect are described by the reason alone, which the remarks have too.
std::string what(const base::Option& option) {
    return option.doc == option.no_effect ? "An option of Kafka that has no effect here."
                                          : option.doc;
}

/// For a terminal, where the names need no marks.
std::string plain(std::string text) {
    std::erase(text, '`');
    return text;
}

Json json_of(const config::ConfigEntry& entry, const std::string& of, const std::string& from) {
    const auto text = config::text_of(*entry.option);
    auto remarks = Json::array();
    for (const auto& remark : text.remarks) remarks.push_back(plain(remark));
    return {{"name", entry.option->name},
            {"of", of},
            {"value", entry.value ? Json(*entry.value) : Json()},
            {"from", from},
            {"what", what(*entry.option)},
            {"type", text.type},
            {"default", plain(text.fallback)},
            {"set", text.set},
            {"remarks", remarks}};
}

void print(const config::ConfigEntry& entry, const std::string& of, const std::string& from) {
    const auto text = config::text_of(*entry.option);
    std::string out = entry.option->name + (entry.value ? "=" + *entry.value : "") + " (" + from +
                      ")\n  " + what(*entry.option) + "\n  Of: a " + of + "\n  Type: " + text.type +
                      "\n  Default: " + plain(text.fallback) + "\n  Set: " + text.set + "\n";
    for (const auto& remark : text.remarks) out += "  " + plain(remark) + "\n";
    std::fwrite(out.data(), 1, out.size(), stdout);
}

base::Status unknown(const std::string& key) {
    const auto foreign = config::foreign_key(key);
    if (foreign.answer == config::Foreign::Answer::ignored)
        return base::invalid(key + " is accepted, but has no effect: " + foreign.why);
    if (foreign.answer == config::Foreign::Answer::refused && foreign.meant.empty())
        return base::invalid(key + " is not supported: " + foreign.why);
    std::vector<std::string> near = {config::broker_options().nearest(key),
                                     config::idle_options().nearest(key),
                                     config::topic_options().nearest(key)};
    std::erase(near, "");
    const auto best = std::ranges::min_element(
        near, {}, [&](const std::string& name) { return base::edit_distance(key, name); });
    return base::invalid("there is no option " + key +
                         (best == near.end() ? "" : "; did you mean " + *best + "?"));
}

/// The option as one listener has it, by a key such as listener.name.external.ssl.client.auth.
base::Result<config::ListenerKey> parse(const std::string& key,
                                        const config::ServerProperties& properties) {
    std::vector<std::string> names;
    for (const auto& listener : properties.listeners) names.push_back(listener.name);
    if (properties.controller_listener) names.push_back(properties.controller_listener->name);
    return config::parse_listener_key(key, names);
}

/// What one listener has of the option: its own value, or that for all.
config::ConfigEntry entry_of(const config::ListenerKey& key, const config::ConfigView& view,
                             const config::Configs& configs) {
    auto entry = view.broker(key.option);
    const auto own = configs.find(key.text());
    if (own == configs.end()) return entry;
    if (!entry.sensitive) entry.value = own->second;
    entry.source = config::ConfigSource::static_broker;
    entry.synonyms.insert(entry.synonyms.begin(), {own->first, entry.value, entry.source});
    return entry;
}

struct Explain {
    std::string key;
    Configuration configuration;
    Common common;

    base::Status run() const {
        const bool broker = config::find_broker_option(key) != nullptr;
        const bool topic = config::topic_options().find(key) != nullptr;
        const bool of_listener = key.starts_with(config::kListenerPrefix);
        if (!broker && !topic && !of_listener) return unknown(key);
        ASSIGN_OR_RETURN(const auto properties, configuration.read());
        const auto configs = properties.configs();
        const config::ConfigView view(configs);
        auto json = Json::array();
        const auto tell = [&](const config::ConfigEntry& entry, const char* of) {
            const auto from = origin(entry, properties);
            if (common.format == Format::json) json.push_back(json_of(entry, of, from));
            else print(entry, of, from);
        };
        if (of_listener) {
            ASSIGN_OR_RETURN(const auto own, parse(key, properties));
            if (config::find_broker_option(own.option) == nullptr) return unknown(own.option);
            tell(entry_of(own, view, configs), "listener");
        }
        if (broker) tell(view.broker(key), "broker");
        if (topic) tell(view.topic(config::Configs{}, key), "topic");
        if (common.format == Format::json) print_json(json);
        return base::ok();
    }
};

}  // namespace

void add_config_explain(CLI::App& config, Chosen& chosen) {
    auto [command, explain] =
        add_command<Explain>(config, chosen, "explain",
                             "Show what an option does, its value at start, and where that is set");
    command->add_option("KEY", explain->key, "As log.retention.ms, or retention.ms of a topic")
        ->required();
    add_configuration_options(*command, explain->configuration);
    add_format_option(*command, explain->common);
}

}  // namespace cli
