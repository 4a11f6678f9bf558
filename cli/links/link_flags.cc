#include "cli/links/link_flags.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/position.h"
#include "cli/links/link_requests.h"
#include "cli/terminal/client_arguments.h"

namespace cli {
namespace {

/// A regular expression in place of a pattern would silently match nothing.
base::Status check_topic_pattern(const std::string& pattern) {
    const auto is_valid = [](char c) {
        return absl::ascii_isalnum(c) || c == '.' || c == '_' || c == '-' || c == '*' || c == ',';
    };
    if (!pattern.empty() && std::ranges::all_of(pattern, is_valid)) return base::ok();
    return base::invalid("'" + pattern +
                         "' can't match a topic: give a name, in which * stands for any text");
}

base::Result<std::string> link_start(const std::string& from, base::TimestampMs now) {
    const auto position = Position::parse(from, now);
    if (position.ok() && position->kind == Position::Kind::beginning) return "earliest";
    if (position.ok() && position->kind == Position::Kind::end) return "latest";
    if (position.ok() && position->kind == Position::Kind::time)
        return std::to_string(position->value);
    return base::invalid("--from " + from +
                         ": give beginning, end, an age such as -1h, or a time such as "
                         "2026-03-01T14:30 (UTC)");
}

}  // namespace

base::Result<std::vector<kafka::ConfigValue>> link_options_of(const LinkFlags& flags,
                                                              base::TimestampMs now) {
    ASSIGN_OR_RETURN(config::Configs options, read_source_config(flags.source_config, now));
    if (!flags.source.empty()) options["bootstrap.servers"] = flags.source;
    for (const auto* patterns : {&flags.topics, &flags.excluded_topics})
        for (const std::string& pattern : *patterns) RETURN_IF_ERROR(check_topic_pattern(pattern));
    for (const auto& [name, patterns] : {std::pair{"topics.include", &flags.topics},
                                         {"topics.exclude", &flags.excluded_topics},
                                         {"groups.include", &flags.groups},
                                         {"groups.exclude", &flags.excluded_groups}})
        if (!patterns->empty()) options[name] = absl::StrJoin(*patterns, ",");
    if (!flags.from.empty()) {
        ASSIGN_OR_RETURN(options["start"], link_start(flags.from, now));
    }
    if (flags.rate) options["max.bytes.per.second"] = std::to_string(*flags.rate);
    ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(flags.set));
    for (const auto& [key, value] : pairs) {
        if (config::is_link_secret(key))
            return base::invalid("--set " + key +
                                 " holds a secret, which others could read on the command "
                                 "line\nPut it into a file: --source-config FILE");
        options[key] = value;
    }
    if (const auto servers = options.find("bootstrap.servers"); servers != options.end())
        servers->second = without_listener_names(servers->second);
    std::vector<kafka::ConfigValue> out;
    out.reserve(options.size());
    for (const auto& [name, value] : options) out.push_back({name, value});
    return out;
}

}  // namespace cli
