#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "base/time.h"
#include "security/rights/address.h"

/// Records of the audit trail as `moldau audit` reads, filters and prints them. Pure.
namespace cli {

struct AuditRecord {
    std::string json;  // as it is stored
    base::TimestampMs time = 0;
    /// From its id: the queue that wrote it, and its place there.
    std::string writer;
    uint64_t sequence = 0;
    uint64_t count = 1;
    // Empty where the record has null.
    std::string principal, address, operation, resource_type, resource, outcome, error;
    std::string details;  // "key=value key=value"
};
/// Nothing: it is no audit record.
std::optional<AuditRecord> parse_audit_record(std::string_view json);

/// Empty fields match everything.
struct AuditFilter {
    std::string user;      // "ann" or "User:ann"
    std::string resource;  // "orders" or "topic:orders"
    std::optional<rights::AddressRange> addresses;
    std::string operation;
    std::vector<std::string> outcomes;
    std::optional<base::TimestampMs> since, until;

    bool in_period(const AuditRecord&) const;
    bool matches(const AuditRecord&) const;
};

/// As parse_time(); kInvalidArgument for any other text.
base::Result<base::TimestampMs> parse_audit_time(const std::string& text, base::TimestampMs now);

/// Lines of a table whose columns have fixed widths, as it is printed while it is read.
std::string audit_heading();
std::string audit_line(const AuditRecord&);

}  // namespace cli
