// What a coordinator that serves has written, and its timer.
#include <algorithm>
#include <utility>

#include "coordination/partition_coordinator.h"
#include "spdlog/spdlog.h"

namespace coordination {

using kafka::ErrorCode;

namespace {

/// One move of the high watermark may commit any number of writes.
constexpr size_t max_outcomes_in_a_turn = 250;

/// Whether the log says for certain that nothing was written. In all other cases the records may
/// still become durable, and only the log itself can tell.
bool certainly_not_written(ErrorCode error) {
    switch (error) {
        case ErrorCode::not_enough_replicas:
        case ErrorCode::message_too_large:
        case ErrorCode::record_list_too_large:
        case ErrorCode::invalid_record:
        case ErrorCode::corrupt_message:
        case ErrorCode::invalid_timestamp:
        case ErrorCode::invalid_producer_epoch:
        case ErrorCode::invalid_txn_state:
        case ErrorCode::transaction_coordinator_fenced:
            return true;
        default:
            return false;
    }
}

}  // namespace

void PartitionCoordinator::flush_soon() {
    if (std::exchange(flush_posted_, true)) return;
    shard_.post([self = weak_from_this()] {
        auto c = self.lock();
        if (!c) return;
        c->flush_posted_ = false;
        if (c->stage_ == Stage::serving) c->flush();
    });
}

void PartitionCoordinator::append(base::Bytes batch, std::vector<WriteId> writes) {
    journal_->append(batch, reporting(std::move(writes)));
}

void PartitionCoordinator::append_marker(const kafka::TransactionMarker& marker,
                                         int16_t transaction_version, WriteId write) {
    journal_->append_marker(marker, transaction_version, reporting({write}));
}

Journal::AppendDone PartitionCoordinator::reporting(std::vector<WriteId> writes) {
    return [self = weak_from_this(), life = life_,
            writes = std::move(writes)](kafka::Outcome<storage::Appended> outcome) {
        if (auto c = self.lock())
            c->appended(life, writes, outcome ? ErrorCode::none : outcome.error().code);
    };
}

void PartitionCoordinator::appended(uint64_t life, const std::vector<WriteId>& writes,
                                    ErrorCode error) {
    if (life != life_ || stage_ != Stage::serving) return;
    if (error == ErrorCode::not_leader_or_follower) return step_down();
    if (error != ErrorCode::none && !certainly_not_written(error)) {
        spdlog::warn("{} append failed with {}, reloading the {}", label(), kafka::name(error),
                     kind_.holds);
        // What waits can't know whether its records are in the log: retriable, to be asked anew.
        return begin_anew(ErrorCode::coordinator_not_available);
    }
    for (const auto write : writes) service_.outcomes.emplace_back(write, error);
    report_outcomes();
}

void PartitionCoordinator::report_outcomes() {
    const auto life = life_;
    while (!service_.outcomes.empty() && service_.reported < max_outcomes_in_a_turn) {
        const auto [write, error] = service_.outcomes.front();
        service_.outcomes.pop_front();
        ++service_.reported;
        if (write == service_.sweep.last_write) continue_sweep();
        persisted(write, error);
        if (life != life_) return;
    }
    if (service_.outcomes.empty() || std::exchange(service_.reports_paused, true)) return;
    soon([](PartitionCoordinator& c) {
        c.service_.reported = 0;
        c.service_.reports_paused = false;
        c.report_outcomes();
    });
}

void PartitionCoordinator::ring_at(base::InstantMs at, base::InstantMs now) {
    if (stage_ != Stage::serving || service_.resuming || (timer_ && timer_at_ <= at)) return;
    timer_at_ = at;
    const auto delay = std::max<base::InstantMs>(at - now, 0);
    timer_ = shard_.after(std::chrono::milliseconds(delay), [self = weak_from_this()] {
        auto c = self.lock();
        if (!c) return;
        c->timer_at_ = std::numeric_limits<base::InstantMs>::max();
        if (c->stage_ == Stage::serving) c->ring();
    });
}

}  // namespace coordination
