#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace metadata {

/// Why the balancer moves a replica or a leadership, the most urgent reason first. The numbers are
/// stored in the metadata log.
enum class MoveReason : uint8_t {
    none = 0,
    broker_dead = 1,
    replica_offline = 2,
    broker_leaving = 3,
    disk_full = 4,
    rack = 5,
    replica_count = 6,
    leader_count = 7,
    leader_traffic = 8,
    stored_bytes = 9,
    replica_traffic = 10,
};

struct MoveReasonText {
    std::string_view name, description;
};
/// Indexed by MoveReason.
inline constexpr auto move_reason_texts = std::to_array<MoveReasonText>({
    {"none", "it was reassigned"},
    {"broker-dead", "its broker is dead"},
    {"replica-offline", "its log is offline"},
    {"broker-leaving", "its broker is leaving"},
    {"disk-full", "its disk is too full"},
    {"rack", "another replica is in the same rack"},
    {"replica-count", "replica counts are uneven"},
    {"leader-count", "leader counts are uneven"},
    {"leader-traffic", "leader traffic is uneven"},
    {"stored-bytes", "stored bytes are uneven"},
    {"replica-traffic", "replication traffic is uneven"},
});

/// One word, for JSON and labels.
constexpr std::string_view name(MoveReason reason) {
    return move_reason_texts.at(static_cast<size_t>(reason)).name;
}
/// A clause about the replica that moves, to follow "because".
constexpr std::string_view describe(MoveReason reason) {
    return move_reason_texts.at(static_cast<size_t>(reason)).description;
}
/// Whether the move restores or preserves a partition's redundancy, rather than evening out load.
constexpr bool is_repair(MoveReason reason) {
    return reason != MoveReason::none && reason <= MoveReason::broker_leaving;
}

}  // namespace metadata
