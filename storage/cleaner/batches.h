#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"

/// Batches for tests of compaction.
namespace storage::cleaner {

/// A key and its value, or nullopt for a tombstone.
struct Entry {
    std::string key;
    std::optional<std::string> value;
};

inline base::Bytes batch_of(const std::vector<Entry>& entries,
                            const kafka::BatchBuilder::Options& options = {},
                            base::TimestampMs timestamp = 1'000'000) {
    kafka::BatchBuilder builder(options);
    for (const Entry& e : entries) {
        kafka::NewRecord record{.timestamp = timestamp++, .key = base::as_bytes(e.key)};
        if (e.value) record.value = base::as_bytes(*e.value);
        builder.add(record);
    }
    return std::move(builder).build();
}

/// A transaction marker, with the producer and offset from `options`.
inline base::Bytes marker_of(bool commit, const kafka::BatchBuilder::Options& options) {
    base::Bytes bytes = kafka::build_marker({.producer = options.producer_id,
                                             .producer_epoch = options.producer_epoch,
                                             .coordinator_epoch = 0,
                                             .committed = commit},
                                            1'000'000);
    kafka::BatchEditor(bytes).set_base_offset(options.base_offset);
    return bytes;
}

}  // namespace storage::cleaner
