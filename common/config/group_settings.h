// The effective settings of one group: its own configs, or else the broker's.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace config {

class ConfigView;

struct MembershipSettings {
    int32_t session_timeout_ms = 45'000;
    int32_t heartbeat_interval_ms = 5000;
    int32_t assignment_interval_ms = 1000;
    int32_t max_size = INT32_MAX;

    bool operator==(const MembershipSettings&) const = default;
};

struct ConsumerGroupSettings {
    MembershipSettings membership;
    std::vector<std::string> assignors = {"uniform", "range"};  // never empty; the default first
    bool may_upgrade = true;                                    // group.consumer.migration.policy
    bool may_downgrade = true;
    int32_t regex_refresh_interval_ms = 600'000;

    bool operator==(const ConsumerGroupSettings&) const = default;
};

/// share.auto.offset.reset
struct OffsetReset {
    enum class Kind : uint8_t { latest, earliest, by_duration };
    Kind kind = Kind::latest;
    int64_t duration_ms = 0;

    bool operator==(const OffsetReset&) const = default;
};

struct ShareGroupSettings {
    MembershipSettings membership = {.max_size = 200};
    int32_t initialize_retry_interval_ms = 30'000;
    int32_t record_lock_duration_ms = 30'000;
    int32_t delivery_count_limit = 5;
    int32_t max_record_locks = 2000;
    OffsetReset offset_reset;
    bool read_committed = false;
    bool renew_enabled = true;
    int32_t redelivery_backoff_ms = 0;
    int32_t redelivery_backoff_max_ms = 60'000;
    std::string dead_letter_topic;  // empty: none
    bool dead_letter_copies_record = false;

    bool operator==(const ShareGroupSettings&) const = default;
};

struct StreamsGroupSettings {
    MembershipSettings membership;
    int32_t standby_replicas = 0;
    int32_t initial_rebalance_delay_ms = 3000;
    int32_t task_offset_interval_ms = 60'000;
    int64_t acceptable_recovery_lag = 10'000;

    bool operator==(const StreamsGroupSettings&) const = default;
};

/// Each call takes some microseconds; see metadata::GroupSettings. A group's own value that is
/// outside the broker's limits counts as the nearest limit.
ConsumerGroupSettings consumer_group_settings(const ConfigView&, std::string_view group);
ShareGroupSettings share_group_settings(const ConfigView&, std::string_view group);
StreamsGroupSettings streams_group_settings(const ConfigView&, std::string_view group);

/// Whether a value of group.coordinator.rebalance.protocols lists the protocol, in any case.
bool lists_protocol(std::string_view protocols, std::string_view protocol);
/// The name in Moldau of an entry of group.consumer.assignors; empty if there is no such assignor.
std::string known_assignor(const std::string& entry);

/// Checks a value that is valid for the option's type against the broker's limits and the rules for
/// its text.
base::Status check_group_config(const ConfigView&, const std::string& option,
                                const std::string& value);

}  // namespace config
