#include "cli/cluster/audit.h"

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "cli/terminal/output.h"
#include "cli/terminal/time_text.h"
#include "common/base/contains.h"
#include "spdlog/fmt/fmt.h"

namespace cli {

namespace {

std::string audit_columns(std::string_view time, std::string_view outcome,
                          std::string_view principal, std::string_view address,
                          std::string_view operation, std::string_view rest) {
    const std::string line = fmt::format("{:19}  {:9}  {:16}  {:15}  {:25}  {}", time, outcome,
                                         principal, address, operation, rest);
    return displayable(line) + "\n";
}

}  // namespace

std::optional<AuditRecord> parse_audit_record(std::string_view json) {
    const auto value = nlohmann::ordered_json::parse(json, nullptr, false);
    if (!value.is_object()) return std::nullopt;
    const auto text = [&](const char* key) {
        const auto found = value.find(key);
        return found != value.end() && found->is_string() ? found->get<std::string>() : "";
    };
    AuditRecord out;
    const std::string id = text("id");
    const size_t dash = id.rfind('-');
    const auto count = value.find("count"), details = value.find("details");
    absl::Time time;
    if (dash == std::string::npos || !absl::SimpleAtoi(id.substr(dash + 1), &out.sequence) ||
        !absl::ParseTime(absl::RFC3339_full, text("time"), &time, nullptr) ||
        count == value.end() || !count->is_number_unsigned() || details == value.end())
        return std::nullopt;
    out.json = json;
    out.time = absl::ToUnixMillis(time);
    out.writer = id.substr(0, dash);
    out.count = count->get<uint64_t>();
    out.principal = text("principal");
    out.address = text("address");
    out.operation = text("operation");
    out.resource_type = text("resource_type");
    out.resource = text("resource");
    out.outcome = text("outcome");
    out.error = text("error");
    for (const auto& detail : details->items()) {
        if (!detail.value().is_string()) continue;
        const auto shown = detail.value().get<std::string>();
        out.details += (out.details.empty() ? "" : " ") + detail.key();
        if (!shown.empty()) out.details += "=" + shown;
    }
    return out;
}

bool AuditFilter::in_period(const AuditRecord& record) const {
    return (!since || record.time >= *since) && (!until || record.time < *until);
}

bool AuditFilter::matches(const AuditRecord& record) const {
    const auto address = rights::AddressRange::parse(record.address);
    return in_period(record) &&
           (user.empty() || record.principal == user || record.principal == "User:" + user) &&
           (resource.empty() || record.resource == resource ||
            record.resource_type + ":" + record.resource == resource) &&
           (!addresses || (address && addresses->contains(*address))) &&
           (operation.empty() ||
            absl::AsciiStrToLower(record.operation) == absl::AsciiStrToLower(operation)) &&
           (outcomes.empty() || base::contains(outcomes, record.outcome));
}

base::Result<base::TimestampMs> parse_audit_time(const std::string& text, base::TimestampMs now) {
    if (const auto time = parse_time(text, now)) return *time;
    return base::invalid("'" + displayable(text) +
                         "' is not a time\nUse an age such as 15m, 2h or 7d, a date such as "
                         "2026-03-01, or a time such as 2026-03-01T14:30:00Z.");
}

std::string audit_heading() {
    return audit_columns("TIME (UTC)", "OUTCOME", "PRINCIPAL", "ADDRESS", "OPERATION", "RESOURCE");
}

std::string audit_line(const AuditRecord& record) {
    const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
    std::string rest =
        record.resource_type.empty() ? "-" : record.resource_type + ":" + record.resource;
    if (!record.error.empty()) rest += "  " + record.error;
    if (!record.details.empty()) rest += "  " + record.details;
    if (record.count != 1) rest += fmt::format("  ({} times)", record.count);
    const std::string time = absl::FormatTime(
        "%Y-%m-%d %H:%M:%S", absl::FromUnixMillis(record.time), absl::UTCTimeZone());
    return audit_columns(time, record.outcome, or_dash(record.principal), or_dash(record.address),
                         or_dash(record.operation), rest);
}

}  // namespace cli
