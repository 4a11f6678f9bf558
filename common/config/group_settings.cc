#include "common/config/group_settings.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "common/base/contains.h"
#include "common/base/regex.h"
#include "common/config/broker_options.h"
#include "common/config/view.h"

namespace config {

namespace {

constexpr const char* kStandbyReplicas = "streams.num.standby.replicas";

struct Limit {
    std::string option;
    int64_t value = 0;
};

/// The broker option that limits a group option, if there is one. `bound` is "min" or "max".
std::optional<Limit> limit_of(const ConfigView& view, std::string option,
                              const std::string& bound) {
    if (option == kStandbyReplicas) option = "streams.standby.replicas";
    const std::string name = "group." + option.insert(option.find('.') + 1, bound + ".");
    if (broker_options().find(name) == nullptr) return std::nullopt;
    return Limit{name, view.broker_int(name)};
}

int32_t limited(const ConfigView& view, std::string_view group, const std::string& option) {
    int64_t value = view.group_int(group, option);
    if (view.group(group, option).source == ConfigSource::dynamic_group) {
        if (const auto min = limit_of(view, option, "min")) value = std::max(value, min->value);
        if (const auto max = limit_of(view, option, "max")) value = std::min(value, max->value);
    }
    return static_cast<int32_t>(value);
}

MembershipSettings membership_settings(const ConfigView& view, std::string_view group,
                                       const std::string& type) {
    MembershipSettings out{
        .session_timeout_ms = limited(view, group, type + ".session.timeout.ms"),
        .heartbeat_interval_ms = limited(view, group, type + ".heartbeat.interval.ms"),
        .assignment_interval_ms = limited(view, group, type + ".assignment.interval.ms"),
        .max_size = static_cast<int32_t>(view.broker_int("group." + type + ".max.size"))};
    // With a longer interval, every member would time out between two heartbeats.
    if (out.heartbeat_interval_ms >= out.session_timeout_ms)
        out.heartbeat_interval_ms = std::max(out.session_timeout_ms / 3, 1);
    return out;
}

std::vector<std::string> known_assignors(const std::vector<std::string>& entries) {
    std::vector<std::string> out;
    for (const auto& entry : entries)
        if (auto known = known_assignor(entry); !known.empty() && !base::contains(out, known))
            out.push_back(std::move(known));
    return out.empty() ? ConsumerGroupSettings{}.assignors : out;
}

std::optional<OffsetReset> parse_offset_reset(const std::string& text) {
    if (text == "latest") return OffsetReset{};
    if (text == "earliest") return OffsetReset{OffsetReset::Kind::earliest};
    constexpr std::string_view pattern =
        R"(by_duration:(?i)P(?:(\d{1,9})D)?)"
        R"((?:T(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,12}(?:\.\d*)?)S)?)?)";
    static const base::Regex by_duration =
        base::Regex::compile(pattern, {.captures = true}).value();
    const auto groups = by_duration.groups(text);
    if (!groups || absl::EndsWithIgnoreCase(text, "P") || absl::EndsWithIgnoreCase(text, "T"))
        return std::nullopt;
    const std::string_view days = (*groups)[1], hours = (*groups)[2], minutes = (*groups)[3],
                           seconds = (*groups)[4];
    const auto number = [](std::string_view digits) {
        double value = 0;
        return absl::SimpleAtod(std::string(digits), &value) ? value : 0;
    };
    const double total =
        ((number(days) * 24 + number(hours)) * 60 + number(minutes)) * 60 + number(seconds);
    return OffsetReset{OffsetReset::Kind::by_duration, static_cast<int64_t>(total * 1000)};
}

}  // namespace

bool lists_protocol(std::string_view protocols, std::string_view protocol) {
    const auto listed = base::split_list(absl::AsciiStrToLower(std::string(protocols)));
    return base::contains(listed, std::string(protocol));
}

std::string known_assignor(const std::string& entry) {
    // Kafka also accepts the names of its classes.
    for (std::string known : {"uniform", "range"})
        if (entry == known || absl::EndsWithIgnoreCase(entry, "." + known + "Assignor"))
            return known;
    return "";
}

ConsumerGroupSettings consumer_group_settings(const ConfigView& view, std::string_view group) {
    const auto policy =
        absl::AsciiStrToLower(view.broker_string("group.consumer.migration.policy"));
    return {.membership = membership_settings(view, group, "consumer"),
            .assignors = known_assignors(view.broker_list("group.consumer.assignors")),
            .may_upgrade = policy == "bidirectional" || policy == "upgrade",
            .may_downgrade = policy == "bidirectional" || policy == "downgrade",
            .regex_refresh_interval_ms =
                static_cast<int32_t>(view.broker_int("group.consumer.regex.refresh.interval.ms"))};
}

ShareGroupSettings share_group_settings(const ConfigView& view, std::string_view group) {
    const auto number = [&](std::string_view option) {
        return static_cast<int32_t>(view.group_int(group, option));
    };
    return {.membership = membership_settings(view, group, "share"),
            .initialize_retry_interval_ms =
                static_cast<int32_t>(view.broker_int("group.share.initialize.retry.interval.ms")),
            .record_lock_duration_ms = limited(view, group, "share.record.lock.duration.ms"),
            .delivery_count_limit = limited(view, group, "share.delivery.count.limit"),
            .max_record_locks = limited(view, group, "share.partition.max.record.locks"),
            .offset_reset = parse_offset_reset(view.group_string(group, "share.auto.offset.reset"))
                                .value_or(OffsetReset{}),
            .read_committed = view.group_string(group, "share.isolation.level") == "read_committed",
            .renew_enabled = view.group_bool(group, "share.renew.acknowledge.enable"),
            .redelivery_backoff_ms = number("share.redelivery.backoff.ms"),
            .redelivery_backoff_max_ms = number("share.redelivery.backoff.max.ms"),
            .dead_letter_topic = view.group_string(group, "errors.deadletterqueue.topic.name"),
            .dead_letter_copies_record =
                view.group_bool(group, "errors.deadletterqueue.copy.record.enable")};
}

StreamsGroupSettings streams_group_settings(const ConfigView& view, std::string_view group) {
    const auto number = [&](std::string_view option) {
        return static_cast<int32_t>(view.group_int(group, option));
    };
    return {.membership = membership_settings(view, group, "streams"),
            .standby_replicas = limited(view, group, kStandbyReplicas),
            .initial_rebalance_delay_ms = number("streams.initial.rebalance.delay.ms"),
            .task_offset_interval_ms = number("streams.task.offset.interval.ms"),
            .acceptable_recovery_lag = view.group_int(group, "streams.acceptable.recovery.lag")};
}

base::Status check_group_config(const ConfigView& view, const std::string& option,
                                const std::string& value) {
    const auto invalid = [&](const std::string& why) {
        return base::invalid(option + "=" + value.substr(0, 100) + ": " + why);
    };
    if (option == "share.auto.offset.reset" && !parse_offset_reset(value))
        return invalid("must be earliest, latest, or by_duration: and a duration such as PT1H");
    if (option == "errors.deadletterqueue.topic.name" && value.starts_with("__"))
        return invalid("must not begin with __");
    int64_t number = 0;
    if (!absl::SimpleAtoi(value, &number)) return base::ok();
    if (const auto min = limit_of(view, option, "min"); min && number < min->value)
        return invalid("must be at least " + std::to_string(min->value) + " (" + min->option + ")");
    if (const auto max = limit_of(view, option, "max"); max && number > max->value)
        return invalid("must be at most " + std::to_string(max->value) + " (" + max->option + ")");
    return base::ok();
}

}  // namespace config
