#include "services/transactions/sim/partition.h"

#include <limits>
#include <utility>

namespace transactions::sim {

using kafka::ErrorCode;

ErrorCode DataPartition::append(const Produce& record, uint64_t guard) {
    auto& producer = producers_[record.producer.id];
    if (has(record.value)) return ErrorCode::none;
    if (record.producer.epoch < producer.epoch) return ErrorCode::invalid_producer_epoch;
    if (!has_open(record.producer) && (guard == 0 || guard != producer.guard))
        return ErrorCode::invalid_txn_state;
    producer.epoch = record.producer.epoch;
    producer.open.push_back(record.transaction);
    values_.insert(record.value);
    return ErrorCode::none;
}

DataPartition::Marked DataPartition::mark(const Markers& marker) {
    auto& producer = producers_[marker.producer.id];
    const auto epoch = marker.producer.epoch;
    if (marker.id.coordinator_epoch < producer.coordinator_epoch)
        return {ErrorCode::transaction_coordinator_fenced, {}};
    // With KIP-890 a marker's epoch is above that of the records, unless it is a duplicate.
    const bool repeated = epoch == producer.epoch && producer.open.empty();
    const bool last = epoch == std::numeric_limits<int16_t>::max();
    if (epoch < producer.epoch ||
        (marker.client_version >= 2 && epoch == producer.epoch && !repeated && !last))
        return {ErrorCode::invalid_producer_epoch, {}};
    producer.epoch = epoch;
    producer.coordinator_epoch = marker.id.coordinator_epoch;
    producer.guard = 0;
    return {ErrorCode::none, std::exchange(producer.open, {})};
}

std::set<uint64_t> DataPartition::open() const {
    std::set<uint64_t> all;
    for (const auto& [id, producer] : producers_)
        all.insert(producer.open.begin(), producer.open.end());
    return all;
}

}  // namespace transactions::sim
