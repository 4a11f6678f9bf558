#include "services/backup/open_transactions.h"

#include <algorithm>
#include <utility>

#include "common/kafka/records/markers.h"

namespace backup {

OpenTransactions::OpenTransactions(const Partition& copy) {
    if (copy.chunks().empty()) return;
    const Chunk& last = *copy.chunks().rbegin();
    epoch_ = last.last_epoch();
    for (const auto& open : last.open_transactions())
        if (open.last_offset() >= copy.start())
            last_offsets_[{open.producer_id()}] = open.last_offset();
    for (const auto& [producer, last_offset] : last_offsets_) carried_.insert(producer);
}

void OpenTransactions::end(base::ProducerId producer, base::Offset offset, bool is_aborted) {
    if (carried_.erase(producer) == 0) return;
    Chunk::Ending& ending = endings_.emplace_back();
    ending.set_producer_id(producer.value);
    ending.set_offset(offset);
    ending.set_is_aborted(is_aborted);
}

void OpenTransactions::add(const kafka::BatchView& batch, const Partition& copy) {
    epoch_ = batch.leader_epoch();
    const Outcome* outcome = find_outcome(copy, batch.last_offset());
    if (const auto marker = kafka::parse_marker(batch))
        end(batch.producer_id(), batch.last_offset(), !marker->committed);
    else if (outcome != nullptr)
        end(batch.producer_id(), batch.last_offset(), outcome->is_aborted());
    if (batch.control() || outcome != nullptr) last_offsets_.erase(batch.producer_id());
    else if (batch.transactional()) last_offsets_[batch.producer_id()] = batch.last_offset();
}

void OpenTransactions::write_to(Chunk& chunk) {
    for (auto& ending : std::exchange(endings_, {})) *chunk.add_endings() = std::move(ending);
    carried_.clear();
    for (const auto& [producer, last_offset] : last_offsets_) {
        carried_.insert(producer);
        auto& open = *chunk.add_open_transactions();
        open.set_producer_id(producer.value);
        open.set_last_offset(last_offset);
    }
}

base::Status OpenTransactions::resolve_tiered(base::Offset local_start, const IsAborted& is_aborted,
                                              Partition& copy) {
    auto& outcomes = *copy.mutable_outcomes();
    for (const auto& [producer, last_offset] : last_offsets_) {
        if (last_offset >= local_start || find_outcome(copy, last_offset) != nullptr) continue;
        ASSIGN_OR_RETURN(const bool aborted, is_aborted(producer, last_offset));
        end(producer, last_offset, aborted);
        Outcome& outcome = *outcomes.Add();
        outcome.set_last_offset(last_offset);
        outcome.set_is_aborted(aborted);
        for (int i = outcomes.size() - 1; i > 0 && outcomes[i - 1].last_offset() > last_offset; --i)
            outcomes.SwapElements(i - 1, i);
    }
    std::erase_if(last_offsets_, [&](const auto& open) { return open.second < local_start; });
    return base::ok();
}

const Outcome* find_outcome(const Partition& partition, base::Offset last_offset) {
    const auto& outcomes = partition.outcomes();
    const auto found = std::ranges::lower_bound(outcomes, last_offset, {}, &Outcome::last_offset);
    return found != outcomes.end() && found->last_offset() == last_offset ? &*found : nullptr;
}

}  // namespace backup
