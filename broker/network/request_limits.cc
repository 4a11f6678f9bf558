#include "broker/network/request_limits.h"

#include <algorithm>
#include <limits>

namespace broker {

namespace {

constexpr size_t kMiB = size_t{1} << 20;

/// For a cluster without partitions. `./dev bench noisy_neighbor` measures what they cost.
RequestLimits base_limits(kafka::ApiKey key) {
    using enum kafka::ApiKey;
    switch (key) {
        case find_coordinator:
        case describe_groups:
        case consumer_group_describe:
        case share_group_describe:
        case streams_group_describe:
        case describe_transactions:
        case delete_groups:
            return {100'000, {16 * kMiB, 100'000}};
        case offset_fetch:
        case describe_share_group_offsets:
            return {20'000, {8 * kMiB, 500'000}};
        // Some clients keep requesting every topic that they have ever used.
        case metadata:
        case sync_group:
        case streams_group_heartbeat:
        case describe_user_scram_credentials:
            return {40'000, {8 * kMiB, 40'000}};
        // Each record that was delivered may have an acknowledgement of its own.
        case share_fetch:
        case share_acknowledge:
            return {5000, {8 * kMiB, 120'000}};
        // Above the controller's own limit of 10,000, which has an error code.
        case create_topics:
        case delete_topics:
        case create_acls:
        case delete_acls:
            return {10'100, {4 * kMiB, 40'000}};
        case alter_client_quotas:
        case alter_user_scram_credentials:
        case create_partitions:
        case alter_partition_reassignments:
        case describe_configs:
        case alter_configs:
        case incremental_alter_configs:
        case alter_link:
            return {5000, {3 * kMiB, 40'000}};
        case offset_commit:
        case txn_offset_commit:
        case join_group:
            return {5000, {4 * kMiB, 5000}};
        default:
            return {5000, {2 * kMiB, 5000}};
    }
}

}  // namespace

RequestLimits RequestLimits::of(kafka::ApiKey key, size_t partitions, size_t body_bytes) {
    constexpr size_t entries_per_partition = 4, bytes_per_partition = 1024;
    constexpr size_t max_protocols = 100, max_repeats = 16;
    RequestLimits limits = base_limits(key);
    limits.outer_entries += entries_per_partition * partitions;
    limits.budget.entries += entries_per_partition * partitions;
    limits.budget.bytes = std::min(limits.budget.bytes + bytes_per_partition * partitions,
                                   kafka::Budget::of_frame(body_bytes).bytes);
    // The coordinator compares each protocol with all others.
    if (key == kafka::ApiKey::join_group) limits.outer_entries = max_protocols;
    limits.repeats = max_repeats;
    return limits;
}

RequestLimits RequestLimits::none(size_t body_bytes) {
    return {std::numeric_limits<size_t>::max(), kafka::Budget::of_frame(body_bytes)};
}

base::Status RequestLimits::check(const EntryCounts& counts) const {
    if (counts.outer > outer_entries)
        return base::exhausted("the request lists more than " + std::to_string(outer_entries) +
                               " entries; split it into smaller ones");
    if (counts.acknowledge_types > budget.entries)
        return base::exhausted("the request has more than " + std::to_string(budget.entries) +
                               " acknowledgements; commit more often, or lower max.poll.records");
    return base::ok();
}

}  // namespace broker
