#include "common/config/tenant_options.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "common/base/contains.h"
#include "common/base/option_text.h"
#include "common/config/topic_options.h"

namespace config {

namespace {

constexpr std::string_view range_separator = "..";

std::vector<std::string> split_trimmed(std::string_view text, char separator) {
    std::vector<std::string> out = absl::StrSplit(std::string(text), separator);
    for (std::string& part : out) absl::StripAsciiWhitespace(&part);
    return out;
}

bool is_numeric(const base::Option& option) {
    using enum base::OptionType;
    return option.type == int16 || option.type == int32 || option.type == int64 ||
           option.type == float64;
}

/// Returns the value as limits compare it. A negative retention is longer than any other.
base::OptionValue comparable(const base::Option& option, base::OptionValue value) {
    const auto* number = std::get_if<int64_t>(&value);
    if (number != nullptr && *number < 0 && option.name.contains("retention.")) return INT64_MAX;
    return value;
}

base::Result<std::optional<base::OptionValue>> parse_range_end(const base::Option& option,
                                                               std::string_view text) {
    if (text.empty()) return std::nullopt;
    ASSIGN_OR_RETURN(base::OptionValue value, base::parse(option, text));
    return comparable(option, std::move(value));
}

base::Status parse_range(std::string_view text, ConfigLimit& limit) {
    const size_t dots = text.find(range_separator);
    ASSIGN_OR_RETURN(limit.min, parse_range_end(*limit.option, text.substr(0, dots)));
    ASSIGN_OR_RETURN(limit.max,
                     parse_range_end(*limit.option, text.substr(dots + range_separator.size())));
    if (limit.max && limit.min > limit.max) return base::invalid(limit.text + " allows no value");
    return base::ok();
}

base::Status parse_choices(std::string_view text, ConfigLimit& limit) {
    for (const std::string& choice : split_trimmed(text, '|')) {
        RETURN_IF_ERROR(base::parse(*limit.option, choice).status());
        limit.choices.push_back(base::normalized(*limit.option, choice));
    }
    return base::ok();
}

base::Result<ConfigLimit> parse_config_limit(const std::string& entry) {
    const std::vector<std::string> sides = split_trimmed(entry, '=');
    if (sides.size() != 2)
        return base::invalid(entry.substr(0, 100) + " is neither NAME=MIN..MAX nor NAME=A|B");
    ConfigLimit limit{.text = entry, .option = topic_options().find(sides[0])};
    if (limit.option == nullptr) {
        const std::string nearest = topic_options().nearest(sides[0]);
        return base::invalid("topics have no option " + sides[0].substr(0, 100) +
                             (nearest.empty() ? "" : "; did you mean " + nearest + "?"));
    }
    const bool is_range = is_numeric(*limit.option) && sides[1].contains(range_separator);
    RETURN_IF_ERROR(is_range ? parse_range(sides[1], limit) : parse_choices(sides[1], limit));
    return limit;
}

}  // namespace

std::vector<base::Option> tenant_options() {
    using namespace base::option;
    std::vector<base::Option> all = {
        int32(topic_max_partitions, INT32_MAX,
              "Maximum number of partitions to which clients may create or grow a topic.")
            .at_least(1),
        int16(topic_min_replicas, 1,
              "Minimum replication factor of the topics that clients create.")
            .at_least(1),
        int16(topic_max_replicas, INT16_MAX,
              "Maximum replication factor of the topics that clients create.")
            .at_least(1),
        list(topic_config_limits, "",
             "The values that clients may give the options of a topic. An entry is NAME=MIN..MAX, "
             "of which one end may be left out, or NAME= and choices with vertical bars between "
             "them."),
        int32(user_max_partitions, INT32_MAX,
              "Maximum number of partitions in all topics that a user's ACLs allow it to create or "
              "alter. It needs an authorizer, and does not apply to super users.")
            .at_least(0),
        string(user_partition_overrides, "",
               "Other values of user.max.partitions for single users, as in "
               "User:ann:5000;User:bob:0."),
    };
    for (base::Option& option : all)
        option = std::move(option).in(base::OptionScope::cluster).own();
    return all;
}

bool is_tenant_option(std::string_view name) {
    static const std::vector<base::Option> options = tenant_options();
    return std::ranges::contains(options, name, &base::Option::name);
}

bool ConfigLimit::allows(const std::string& value) const {
    if (!choices.empty()) {
        const auto is_choice = [this](const std::string& one) {
            return base::contains(choices, one);
        };
        if (option->type != base::OptionType::list || value.empty()) return is_choice(value);
        return std::ranges::all_of(base::split_list(value), is_choice);
    }
    const auto parsed = base::parse(*option, value);
    if (!parsed.ok()) return false;
    const base::OptionValue number = comparable(*option, *parsed);
    return (!min || number >= *min) && (!max || number <= *max);
}

base::Result<std::vector<ConfigLimit>> parse_config_limits(std::string_view text) {
    std::vector<ConfigLimit> out;
    for (const std::string& entry : base::split_list(text)) {
        auto limit = parse_config_limit(entry);
        if (limit.ok() && std::ranges::contains(out, limit->option, &ConfigLimit::option))
            limit = base::invalid(limit->option->name + " has two entries");
        if (!limit.ok())
            return base::invalid(std::string(topic_config_limits) + ": " +
                                 base::message(limit.status()));
        out.push_back(*std::move(limit));
    }
    return out;
}

base::Result<std::map<std::string, int64_t>> parse_partition_overrides(std::string_view text) {
    std::map<std::string, int64_t> out;
    // A semicolon separates them, as in super.users, because a certificate's name has commas.
    for (const std::string& entry : split_trimmed(text, ';')) {
        if (entry.empty()) continue;
        const size_t colon = entry.rfind(':');
        const std::string principal = entry.substr(0, colon);
        uint32_t limit = 0;
        if (!principal.starts_with("User:") || principal.contains(",User:") ||
            !absl::SimpleAtoi(entry.substr(colon + 1), &limit))
            return base::invalid(std::string(user_partition_overrides) + ": " +
                                 entry.substr(0, 100) +
                                 " is not User:NAME:NUMBER. Put semicolons between the users");
        if (principal == "User:*")
            return base::invalid(std::string(user_partition_overrides) +
                                 ": User:* names no user. Set " + user_max_partitions + " instead");
        out[principal] = limit;
    }
    return out;
}

base::Status check_tenant_option(const base::Option& option, std::string_view text) {
    if (option.name == topic_config_limits) return parse_config_limits(text).status();
    if (option.name == user_partition_overrides) return parse_partition_overrides(text).status();
    return base::ok();
}

}  // namespace config
