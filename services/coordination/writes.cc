// The writes and the timer of a serving coordinator.
#include <algorithm>
#include <utility>

#include "services/coordination/partition_coordinator.h"
#include "spdlog/spdlog.h"

namespace coordination {

using kafka::ErrorCode;

namespace {

/// A single advance of the high watermark may commit any number of writes.
constexpr size_t max_outcomes_per_step = 250;

/// Whether the error guarantees that nothing was written. After any other error the records may
/// still become durable, and only a replay of the log shows whether they did.
bool is_certainly_not_written(ErrorCode error) {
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
    log_->append(batch, append_callback(std::move(writes)));
}

void PartitionCoordinator::append_marker(const kafka::TransactionMarker& marker,
                                         int16_t transaction_version, WriteId write) {
    log_->append_marker(marker, transaction_version, append_callback({write}));
}

CoordinatorLog::AppendDone PartitionCoordinator::append_callback(std::vector<WriteId> writes) {
    return [self = weak_from_this(), started_in = incarnation_,
            writes = std::move(writes)](const kafka::Outcome<storage::Appended>& outcome) {
        if (auto c = self.lock())
            c->on_appended(started_in, writes, outcome ? ErrorCode::none : outcome.error().code);
    };
}

void PartitionCoordinator::on_appended(uint64_t started_in, const std::vector<WriteId>& writes,
                                       ErrorCode error) {
    if (started_in != incarnation_ || stage_ != Stage::serving) return;
    if (error == ErrorCode::not_leader_or_follower) return step_down();
    if (error != ErrorCode::none && !is_certainly_not_written(error)) {
        spdlog::warn("{} append failed with {}, reloading the {}", label(), kafka::name(error),
                     kind_.contents);
        // The outcome of pending writes is unknown, so their requests get a retriable error.
        return reload(ErrorCode::coordinator_not_available);
    }
    for (const auto write : writes) serving_.outcomes.emplace_back(write, error);
    report_outcomes();
}

void PartitionCoordinator::report_outcomes() {
    const auto started_in = incarnation_;
    while (!serving_.outcomes.empty() && serving_.reported < max_outcomes_per_step) {
        const auto [write, error] = serving_.outcomes.front();
        serving_.outcomes.pop_front();
        ++serving_.reported;
        if (write == serving_.sweep.last_write) continue_sweep();
        persisted(write, error);
        if (started_in != incarnation_) return;
    }
    if (serving_.outcomes.empty() || std::exchange(serving_.reports_paused, true)) return;
    defer([](PartitionCoordinator& c) {
        c.serving_.reported = 0;
        c.serving_.reports_paused = false;
        c.report_outcomes();
    });
}

void PartitionCoordinator::set_timer(base::InstantMs at, base::InstantMs now) {
    if (stage_ != Stage::serving || serving_.resuming || (timer_ && timer_at_ <= at)) return;
    timer_at_ = at;
    const auto delay = std::max<base::InstantMs>(at - now, 0);
    timer_ = shard_.after(std::chrono::milliseconds(delay), [self = weak_from_this()] {
        auto c = self.lock();
        if (!c) return;
        c->timer_at_ = std::numeric_limits<base::InstantMs>::max();
        if (c->stage_ == Stage::serving) c->on_timer();
    });
}

}  // namespace coordination
