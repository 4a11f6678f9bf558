#include "config/option_rules.h"

#include <algorithm>
#include <span>

#include "base/option_text.h"

namespace config {

namespace {

struct UnservedRow {
    std::string_view option, harmless, why;
};
constexpr std::string_view kTiers = "tiered storage is not served";
constexpr UnservedRow kUnserved[] = {
    {"remote.storage.enable", "false", kTiers},
    {"remote.log.storage.system.enable", "false", kTiers},
    {"errors.deadletterqueue.group.enable", "false", "share groups are not served"},
    {"errors.deadletterqueue.topic.name", "", "share groups are not served"},
    {"cordoned.log.dirs", "", "replicas do not move between directories yet"},
    {"config.providers", "", "it names Java classes"},
    {"principal.builder.class",
     "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
     "it names a Java class"},
};

/// Security settings that a running broker can't enable. Only the neutral value is accepted.
constexpr UnservedRow kOnlyAtStart[] = {
    {"ssl.client.auth", "none", "it can only be changed by a restart"},
    {"sasl.enabled.mechanisms", "GSSAPI", "it can only be changed by a restart"},
};

constexpr std::string_view kDecidedAtStart[] = {
    "num.io.threads",         "num.network.threads",   "ssl.client.auth",
    "ssl.cipher.suites",      "ssl.enabled.protocols", "ssl.endpoint.identification.algorithm",
    "sasl.enabled.mechanisms"};

std::optional<Unserved> row_of(std::span<const UnservedRow> rows, std::string_view option) {
    const auto row = std::ranges::find(rows, option, &UnservedRow::option);
    if (row == rows.end()) return std::nullopt;
    return Unserved{std::string(row->harmless), std::string(row->why)};
}

}  // namespace

std::optional<Unserved> unserved(std::string_view option) { return row_of(kUnserved, option); }

std::optional<std::string> cautious(std::string_view topic_option) {
    if (topic_option == "retention.ms" || topic_option == "retention.bytes") return "-1";
    if (topic_option == "cleanup.policy") return "";  // neither delete nor compact
    return std::nullopt;
}

bool start_decides(std::string_view broker_option) {
    return std::ranges::find(kDecidedAtStart, broker_option) != std::end(kDecidedAtStart);
}

base::Status check_value(const base::Option& option, std::string_view text) {
    RETURN_IF_ERROR(parse(option, text).status());
    auto rule = unserved(option.name);
    if (!rule) rule = row_of(kOnlyAtStart, option.name);
    if (!rule || normalized(option, text) == rule->harmless) return base::ok();
    return base::invalid(option.name + "=" + std::string(text.substr(0, 100)) + ": " + rule->why);
}

}  // namespace config
