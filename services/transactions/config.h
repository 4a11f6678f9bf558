#pragma once
#include <cstddef>
#include <cstdint>

#include "common/base/backoff.h"

namespace transactions {

/// The broker options for transactions, with Kafka's defaults. The comments give Kafka's names.
struct Config {
    int32_t max_timeout_ms = 900'000;             // transaction.max.timeout.ms
    int64_t expiration_ms = 7ll * 24 * 3600'000;  // transactional.id.expiration.ms
    /// transaction.abort.timed.out.transaction.cleanup.interval.ms
    int64_t timeout_check_ms = 10'000;
    /// The cluster's finalized level of the feature `transaction.version`. From 2 on, the
    /// coordinator's own aborts follow KIP-890. Below 1, records use their oldest format.
    int16_t transaction_version = 2;

    int32_t write_retry_ms = 200;  // before retrying a failed write that no client will retry
    /// How long the record that completes a transaction may wait for another one to share its
    /// sync. No client waits for it: a request that initializes a producer, adds partitions or ends
    /// a transaction writes it at once. Describe, list and verify requests don't.
    int32_t complete_delay_ms = 50;
    /// The delay before a failed marker is resent.
    base::Backoff marker_backoff{.initial_ms = 20, .max_ms = 1'000};
    /// A warning is logged when a transaction has waited this long for its markers, at most once
    /// per interval for each coordinator.
    int32_t marker_warning_after_ms = 10'000;
    int32_t marker_warning_every_ms = 60'000;

    /// Limits on what clients can store in one partition of __transaction_state. Requests beyond
    /// them fail with `policy_violation`.
    size_t ids_max = 200'000;
    size_t record_max_bytes = 1'000'000;  // one record, which lists all partitions of a transaction
    /// Approximate. A new id is rejected once all ids and their partitions use this much. A
    /// partition is rejected only if the partitions alone do, so that unused ids never block a
    /// running producer. Transactions that are ending may use as much again. One node may lead
    /// every partition of the topic.
    size_t memory_max_bytes = 128u << 20;
    /// Requests waiting for a new producer id. Further ones fail with
    /// `coordinator_load_in_progress`.
    size_t waiting_max = 10'000;

    /// How long a request waits for the load, for a busy id, and for its write. It then fails with
    /// `coordinator_load_in_progress`, `concurrent_transactions` and `coordinator_not_available`
    /// respectively.
    int32_t load_timeout_ms = 500;
    int32_t busy_timeout_ms = 1'000;
    int32_t write_timeout_ms = 5'000;
    /// The limit on requests waiting for the load, and separately on all other waiting requests.
    /// Further ones fail with `coordinator_load_in_progress` and `concurrent_transactions`
    /// respectively.
    size_t requests_max = 20'000;
    /// transaction.remove.expired.transaction.cleanup.interval.ms
    int64_t expiration_check_ms = 3600'000;
    int32_t load_buffer_bytes = 256 << 10;  // one read while loading
};

}  // namespace transactions
