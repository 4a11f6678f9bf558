#include "replication/unknown_producers.h"

#include "storage/producers.h"

namespace replication {

void UnknownProducers::watch(base::InstantMs now) {
    *this = {};
    watching_since_ = now;
}

void UnknownProducers::expire(base::InstantMs now) {
    if (watching_since_ && now - *watching_since_ >= watched_ms) *this = {};
}

bool UnknownProducers::must_wait(const Batch& batch, base::InstantMs now) {
    expire(now);
    if (!watching_since_ || batch.first_sequence == 0) return false;
    const auto found = waiting_.find(batch.producer);
    if (found == waiting_.end()) {
        if (make_room(now)) waiting_.emplace(batch.producer, Waiting{batch, now});
        return true;
    }
    auto& [first, since] = found->second;
    // A new epoch starts at sequence 0, and that batch may be in flight again.
    if (batch.epoch > first.epoch) found->second = {batch, now};
    const bool later = batch.epoch < first.epoch ||
                       storage::is_later_sequence(batch.first_sequence, first.first_sequence);
    if (!later) first = batch;
    // Later batches wait twice as long for the lowest to be resent; it may have been abandoned.
    return now - since < (later ? 2 * wait_ms : wait_ms);
}

bool UnknownProducers::is_first_contact(base::ProducerId producer, base::InstantMs now) {
    expire(now);
    return watching_since_ && contacted_.size() < max_producers &&
           contacted_.insert(producer).second;
}

/// Expired entries are kept while there is space, as a client may back off for longer.
bool UnknownProducers::make_room(base::InstantMs now) {
    if (waiting_.size() < max_producers) return true;
    std::erase_if(waiting_, [&](const auto& row) { return now - row.second.since >= 2 * wait_ms; });
    return waiting_.size() < max_producers;
}

}  // namespace replication
