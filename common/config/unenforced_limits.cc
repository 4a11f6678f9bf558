#include "common/config/unenforced_limits.h"

#include <algorithm>

#include "common/config/broker_options.h"
#include "common/config/group_settings.h"
#include "common/config/topic_options.h"
#include "common/security/rights/address.h"

namespace config {

namespace {

/// The options without effect that limit something in Kafka. Sizes of thread pools and buffers, and
/// options of features that are not served, limit nothing that exists here.
struct UnenforcedRow {
    std::string_view option;
    std::string_view neutral_value = {};  // Kafka's default, or the value that restricts nothing
};
constexpr std::string_view kNeverFlushed = "9223372036854775807";
constexpr UnenforcedRow kUnenforced[] = {
    {"connection.failed.authentication.delay.ms", "100"},
    {"flush.messages", kNeverFlushed},
    {"flush.ms", kNeverFlushed},
    {"group.share.enable", "true"},
    {"group.share.max.groups"},
    {"initial.broker.registration.timeout.ms", "60000"},
    {"log.flush.interval.messages", kNeverFlushed},
    {"log.flush.interval.ms", kNeverFlushed},
    {"log.flush.scheduler.interval.ms", kNeverFlushed},
    {"metadata.max.retention.bytes", "104857600"},
    {"metadata.max.retention.ms", "604800000"},
    {"queued.max.requests", "500"},
    {"quota.consumer.default"},
    {"quota.producer.default"},
    {"sasl.server.max.receive.size", "524288"},
    {"server.max.startup.time.ms", "9223372036854775807"},
    {"socket.listen.backlog.size", "50"},
    {"ssl.protocol", "TLSv1.3"},
    {"ssl.provider"},
    {"ssl.secure.random.implementation"},
};

std::string why_without_effect(std::string_view name) {
    const base::Option* option = find_broker_option(name);
    if (option == nullptr) option = topic_options().find(name);
    return option != nullptr ? option->no_effect : foreign_key(name).why;
}

/// `entry`: ADDRESS:COUNT, with an IPv6 address in brackets.
bool overrides_an_address(std::string_view entry) {
    std::string_view host = entry.substr(0, entry.rfind(':'));
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return rights::AddressRange::parse(host).has_value();
}

/// For the options that are enforced with most of their values.
std::optional<std::string> why_value_unenforced(std::string_view option, std::string_view value) {
    if (option == "group.coordinator.rebalance.protocols" && !lists_protocol(value, "classic"))
        return "the classic protocol is always enabled";
    if (option == "group.consumer.assignors" &&
        std::ranges::all_of(base::split_list(value),
                            [](const auto& entry) { return known_assignor(entry).empty(); }))
        return "it names neither uniform nor range, so members may choose both";
    if (option == "max.connections.per.ip.overrides" &&
        !std::ranges::all_of(base::split_list(value), overrides_an_address))
        return "host names are not resolved; give addresses";
    if (option == "log.cleaner.threads" && value == "0")
        return "set log.cleaner.enable=false to stop compaction";
    return std::nullopt;
}

}  // namespace

std::optional<std::string> why_unenforced(std::string_view option, std::string_view value) {
    if (const auto* row = std::ranges::find(kUnenforced, option, &UnenforcedRow::option);
        row != std::end(kUnenforced)) {
        if (value.empty() || value == row->neutral_value) return std::nullopt;
        return why_without_effect(option);
    }
    if (find_broker_option(option) != nullptr) return why_value_unenforced(option, value);
    // A misspelled option is ignored if it begins like a family of Kafka's options.
    Foreign foreign = foreign_key(option);
    if (foreign.meant.empty()) return std::nullopt;
    return std::move(foreign.why);
}

std::optional<std::string> why_unenforced_at_run_time(std::string_view option,
                                                      std::string_view value) {
    if (!value.empty() && (option == "ssl.cipher.suites" || option == "ssl.enabled.protocols"))
        return "a broker uses the value that it was started with";
    return why_unenforced(option, value);
}

}  // namespace config
