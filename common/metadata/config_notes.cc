#include "common/metadata/config_notes.h"

#include <map>

#include "common/config/broker_options.h"
#include "common/config/option_rules.h"
#include "common/config/topic_options.h"

namespace metadata {

namespace {

constexpr size_t kMaxNameChars = 100;

/// Why this version can't use a stored value; empty if it can. `option` is null if it is unknown.
std::string why_unusable(const base::Option* option, const std::string& name,
                         const std::string& value) {
    if (option == nullptr)
        return name.substr(0, kMaxNameChars) + " is not known to this version, and has no effect";
    if (const auto status = config::check_value(*option, value); !status.ok()) {
        const auto fallback = config::safe_fallback(name);
        return base::message(status) + "; this version uses " +
               (fallback ? name + "=" + *fallback : "the value without it");
    }
    return "";
}

/// Calls on(name, value) for each config that was added or changed.
template <class On>
void for_each_changed(const config::Configs& before, const config::Configs& after, On on) {
    for (const auto& [name, value] : after)
        if (const auto it = before.find(name); it == before.end() || it->second != value)
            on(name, value);
}

void add_broker_notes(const std::string& scope, const config::Configs& before,
                      const config::Configs& after, std::vector<std::string>& out) {
    for_each_changed(before, after, [&](const std::string& name, const std::string& value) {
        const base::Option* option = config::find_broker_option(name);
        std::string why = why_unusable(option, name, value);
        if (why.empty() && !option->no_effect.empty())
            why = name + " has no effect: " + option->no_effect;
        if (why.empty() && config::is_fixed_at_start(name))
            why = name + " has no effect at run time: a broker uses the value from its start";
        if (!why.empty()) out.push_back("config of " + scope + ": " + why);
    });
}

}  // namespace

std::vector<std::string> config_notes(const Image& before, const Image& after, const Delta& delta,
                                      base::BrokerId self) {
    struct Topics {
        std::string first;
        size_t count = 0;
    };
    std::map<std::string, Topics> by_text;
    for (const auto& [id, change] : delta.topics()) {
        if (!change.created && !change.configs) continue;
        const auto topic = after.topic(id);
        for_each_changed(before.topic_configs(topic->name), *topic->configs,
                         [&](const std::string& name, const std::string& value) {
                             const auto why =
                                 why_unusable(config::topic_options().find(name), name, value);
                             if (why.empty()) return;
                             auto& topics = by_text[why];
                             if (topics.count++ == 0) topics.first = topic->name;
                         });
    }
    std::vector<std::string> out;
    for (const auto& [why, topics] : by_text)
        out.push_back(
            "config of topic " + topics.first +
            (topics.count == 1 ? "" : " and " + std::to_string(topics.count - 1) + " more") + ": " +
            why);
    for (const auto id : delta.broker_configs())
        if (id == self || id == kNoBroker)
            add_broker_notes(id == self ? "this broker" : "all brokers", before.broker_configs(id),
                             after.broker_configs(id), out);
    return out;
}

}  // namespace metadata
