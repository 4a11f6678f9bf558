#include "broker/requests/refused_batches.h"

#include "storage/producers.h"

namespace broker {

using kafka::ErrorCode;

bool RefusedBatches::Batch::follows(const Batch& other) const {
    return partition == other.partition && producer == other.producer && epoch == other.epoch &&
           storage::is_later_sequence(first_sequence, other.first_sequence);
}

ErrorCode RefusedBatches::refused(const Batch& batch, ErrorCode why, base::InstantMs now) {
    const auto it = refused_.find(key(batch));
    const bool known = it != refused_.end() && now - it->second.at < kept_ms;
    const bool waits = known && batch.follows(it->second.first);
    if (why == ErrorCode::out_of_order_sequence_number) return waits ? it->second.why : why;
    // If several batches are rejected, the later ones wait for the first.
    if (!kafka::retriable(why) || waits) return why;
    if (it == refused_.end()) make_room(now);
    refused_[key(batch)] = {batch, why, now};
    newest_at_ = now;
    return why;
}

void RefusedBatches::look(base::InstantMs now) {
    if (now - newest_at_ >= kept_ms) refused_.clear();
}

void RefusedBatches::make_room(base::InstantMs now) {
    if (refused_.size() < RefusedBatches::most) return;
    absl::erase_if(refused_, [&](const auto& row) { return now - row.second.at >= kept_ms; });
    if (refused_.size() == RefusedBatches::most) refused_.clear();
}

void RefusedBatches::accepted(const Batch& batch) {
    if (refused_.empty()) return;
    const auto it = refused_.find(key(batch));
    if (it == refused_.end()) return;
    const Batch& first = it->second.first;
    if (first.epoch == batch.epoch && !first.follows(batch)) refused_.erase(it);
}

}  // namespace broker
