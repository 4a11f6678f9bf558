#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/rights/address.h"

/// Parses, filters and formats audit records for `moldau audit`. Pure.
namespace cli {

struct AuditRecord {
    std::string json;  // as stored
    base::TimestampMs time = 0;
    /// From the record's id: the queue that wrote it, and its position in that queue.
    std::string writer;
    uint64_t sequence = 0;
    uint64_t count = 1;
    // Empty where the record has null.
    std::string principal, address, operation, resource_type, resource, outcome, error;
    std::string details;  // "key=value key=value"
};
/// Returns nullopt if `json` is not an audit record.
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

/// Like parse_time(), but returns kInvalidArgument for invalid text.
base::Result<base::TimestampMs> parse_audit_time(const std::string& text, base::TimestampMs now);

/// Table lines. Columns have fixed widths because records are printed as they are read.
std::string audit_heading();
std::string audit_line(const AuditRecord&);

}  // namespace cli
