#pragma once
#include <cstddef>
#include <cstdint>

namespace transactions {

/// The broker options that transactions act by, with Kafka's defaults; Kafka's names are in the
/// comments.
struct Config {
    int32_t max_timeout_ms = 900'000;             // transaction.max.timeout.ms
    int64_t expiration_ms = 7ll * 24 * 3600'000;  // transactional.id.expiration.ms
    /// transaction.abort.timed.out.transaction.cleanup.interval.ms
    int64_t timeout_check_ms = 10'000;
    /// The cluster's finalized level of the feature `transaction.version`. By 2 the coordinator
    /// itself ends transactions as KIP-890 has it; below 1 records have their oldest format.
    int16_t transaction_version = 2;

    int32_t write_retry_ms = 200;  // of what no client asks for again, after a failed write
    /// After a marker that its partition has not taken: doubled each time, up to the second figure.
    int32_t marker_retry_ms = 20;
    int32_t marker_retry_max_ms = 1'000;
    /// The log tells of a transaction that has waited so long for its markers, and of the next one
    /// with the same coordinator not before the second time has passed.
    int32_t marker_warning_after_ms = 10'000;
    int32_t marker_warning_every_ms = 60'000;

    /// Bounds on what clients may make one partition of __transaction_state hold. Beyond them a
    /// request is refused with 44 (`policy_violation`).
    size_t ids_max = 200'000;
    size_t record_max_bytes = 1'000'000;  // a transaction's record, which has all its partitions
    /// Roughly. A new id is refused once all ids with their partitions take so much; a partition
    /// only if the partitions alone do, so that unused ids never stop a running producer.
    /// Transactions that end may take as much once more. A node may lead every partition of the
    /// topic.
    size_t memory_max_bytes = 128u << 20;
    /// Requests that wait for a new producer id; beyond it they are refused with 14.
    size_t waiting_max = 10'000;

    /// How long a request waits here for the ids to be loaded (14), for one that is busy (51), and
    /// for the log (15).
    int32_t load_timeout_ms = 500;
    int32_t busy_timeout_ms = 1'000;
    int32_t write_timeout_ms = 5'000;
    /// Requests that wait for the first of these, and for the others; beyond it they are refused,
    /// with 14 or 51.
    size_t requests_max = 20'000;
    /// transaction.remove.expired.transaction.cleanup.interval.ms
    int64_t expiration_check_ms = 3600'000;
    int32_t load_buffer_bytes = 5 << 20;  // one read while loading
};

}  // namespace transactions
