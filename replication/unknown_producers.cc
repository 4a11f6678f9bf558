#include "replication/unknown_producers.h"

#include "storage/producers.h"

namespace replication {

void UnknownProducers::watch(base::InstantMs now) {
    *this = {};
    watching_since_ = now;
}

void UnknownProducers::look(base::InstantMs now) {
    if (watching_since_ && now - *watching_since_ >= watched_ms) *this = {};
}

bool UnknownProducers::must_wait(const Batch& batch, base::InstantMs now) {
    look(now);
    if (!watching_since_ || batch.first_sequence == 0) return false;
    const auto found = waiting_.find(batch.producer);
    if (found == waiting_.end()) {
        if (make_room(now)) waiting_.emplace(batch.producer, Waiting{batch, now});
        return true;
    }
    auto& [first, since] = found->second;
    // A new epoch begins with sequence 0, which may be on its way again.
    if (batch.epoch > first.epoch) found->second = {batch, now};
    const bool later = batch.epoch < first.epoch ||
                       storage::is_later_sequence(batch.first_sequence, first.first_sequence);
    if (!later) first = batch;
    // The first one has as long again to come once more. Its producer may have given it up.
    return now - since < (later ? 2 * wait_ms : wait_ms);
}

bool UnknownProducers::first_heard(base::ProducerId producer, base::InstantMs now) {
    look(now);
    return watching_since_ && heard_.size() < most && heard_.insert(producer).second;
}

/// Who has had its time is kept as long as there is room: a client may pause for longer than that.
bool UnknownProducers::make_room(base::InstantMs now) {
    if (waiting_.size() < most) return true;
    std::erase_if(waiting_, [&](const auto& row) { return now - row.second.since >= 2 * wait_ms; });
    return waiting_.size() < most;
}

}  // namespace replication
