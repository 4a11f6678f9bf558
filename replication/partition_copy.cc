// A partition that a link copies from another cluster.
#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/io/trusted_clock.h"
#include "replication/partition.h"
#include "spdlog/spdlog.h"

namespace replication {

void Partition::assign_copy(const replica::Copy& copy) {
    copy_.assign(copy);
    set_aside_.assign(copy);
    if (!health().ok()) return;
    note(log_->copy().set_epochs({.promotion = copy.promotion_epoch,
                                  .reversal = copy.reversal_epoch,
                                  .reversal_offset = copy.reversal_offset}));
}

kafka::ReplicaReversal Partition::describe_reversal(base::Offset from) const {
    return set_aside_.describe_reversal(from, high_watermark(), is_copy());
}

std::optional<storage::CopyError> Partition::refuse_copy(uint64_t bytes) {
    CHECK(shard_.here());
    const auto unavailable = [this](std::string message) {
        return storage::CopyError{.offset = log_->end(), .message = std::move(message)};
    };
    if (!copy_.accepts_copies()) return unavailable("the topic is not being copied");
    if (auto refused = refuse(Acks::all, bytes)) return unavailable(std::move(refused->message));
    return std::nullopt;
}

storage::CopyResult Partition::copied(storage::CopyResult result) {
    note(log_->health());
    traffic_.bytes_in += result.bytes;
    if (result.bytes > 0 && health().ok()) grew(result.bytes);
    return result;
}

storage::CopyResult Partition::append_copied(base::MutableView batches, storage::Missed missed) {
    if (auto refused = refuse_copy(batches.size())) return {.error = std::move(refused)};
    return copied(log_->copy().append(batches, missed, leader_epoch(), io::wall_clock()));
}

storage::CopyResult Partition::extend_copy(base::Offset end, storage::Missed missed) {
    if (auto refused = refuse_copy(kafka::batch_header_size)) return {.error = std::move(refused)};
    return copied(log_->copy().extend(end, missed, leader_epoch(), io::wall_clock()));
}

bool Partition::follow_start(base::Offset offset) {
    CHECK(shard_.here());
    const base::Offset start = log_->start();
    const base::Offset to = std::min(offset, high_watermark());
    if (to > start && copy_.accepts_copies() && serving() && writable()) {
        note(log_->advance_start_unsynced(to));
        spdlog::debug("{} log start offset moved from {} to {}: link {}", label(), start, to,
                      copy_.link());
        start_moved();
    }
    return log_->start() >= offset;
}

void Partition::end_copy(std::chrono::milliseconds timeout, EndCopyDone done) {
    CHECK(shard_.here());
    if (!copy_.is_stopping())
        return done(kafka::Error{kafka::ErrorCode::invalid_request, "the copy is not stopping"});
    if (const auto refused = refuse(Acks::all, 0)) return done(*refused);
    // A follower that has not attached may have a longer log, and could be elected with it.
    const auto has_attached = [this](base::BrokerId id) {
        return id == replica_.row().leader || replica_.attached(id);
    };
    if (!std::ranges::all_of(replica_.maximal_isr(), has_attached))
        return done(kafka::Error{kafka::ErrorCode::not_enough_replicas,
                                 "an in-sync replica does not follow yet"});
    const base::Offset before = log_->end();
    auto end = log_->copy().finish(leader_epoch(), io::wall_clock());
    const base::Offset last = log_->end() - 1;
    copied({.bytes = static_cast<uint64_t>(log_->end() - before) * kafka::marker_batch_size});
    if (!end.ok())
        return done(
            kafka::Error{kafka::ErrorCode::kafka_storage_error, base::message(end.status())});
    for (const auto& aborted : end->aborted) {
        if (aborted.marker < before) continue;
        spdlog::warn("{} aborted open transaction of producer {}, offsets {} to {}: link {} ends",
                     label(), aborted.producer.value, aborted.first, aborted.marker, copy_.link());
    }
    if (last < high_watermark()) return done(*std::move(end));
    delayed_.produces.add(
        {.last = last}, shard_, timeout,
        [end = *std::move(end), done = std::move(done)](const auto& outcome) mutable {
            if (outcome.ok()) done(std::move(end));
            else done(outcome.error());
        });
}

}  // namespace replication
