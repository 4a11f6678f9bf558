// What brings the records that were appended onto the disk.
#include <algorithm>
#include <chrono>
#include <utility>

#include "replication/partition.h"
#include "replication/sync_queue.h"
#include "spdlog/spdlog.h"

namespace replication {

namespace {

// With write.caching: what a power loss may take, and what recovery has to look through.
constexpr std::chrono::milliseconds max_flush_interval{1000};
constexpr std::chrono::milliseconds sync_again_after{100};
constexpr uint64_t unsynced_bytes_most = uint64_t{64} << 20;

/// Differs by partition, so that their syncs drift apart. Together they would fill the disk's
/// queue, and an append would block its shard on a page that waits there.
std::chrono::milliseconds flush_interval_of(const base::TopicPartition& id) {
    constexpr uint64_t spread_ms = 250, step_ms = 97;
    const uint64_t early_ms = (id.topic.lo + static_cast<uint64_t>(id.index) * step_ms) % spread_ms;
    return max_flush_interval - std::chrono::milliseconds(early_ms);
}

}  // namespace

/// This leader's log, by so many bytes. Followers are sent them while this disk syncs.
void Partition::grew(uint64_t bytes) {
    unsynced_bytes_ += bytes;
    schedule_sync();
    if (has_followers()) exchange_.grown(id_);
    carry_out(replica_.log_moved(shard_.now()));
}

void Partition::schedule_sync() {
    if (syncing_ || unsynced_bytes_ == 0) return;
    if (!options_.write_caching || unsynced_bytes_ >= unsynced_bytes_most) return start_sync();
    if (flush_timer_) return;
    flush_timer_ = shard_.after(flush_interval_of(id_), [this] {
        const auto spent = std::move(flush_timer_);
        start_sync();
    });
}

void Partition::start_sync() {
    if (syncing_ || !health().ok()) return;
    auto sync = log_->take_sync();
    if (!sync) return;
    syncing_ = true;
    const uint64_t bytes = std::exchange(unsynced_bytes_, 0);
    auto done = [weak = std::weak_ptr(alive_)](const storage::Sync& synced,
                                               const base::Status& status,
                                               std::chrono::microseconds took) {
        if (const auto alive = weak.lock()) (*alive)->finish_sync(synced, status, took);
    };
    const auto shared = dir_ ? dir_->syncs() : nullptr;
    if (shared && shared->accepts(*sync))
        return shared->add(shard_, *std::move(sync), std::move(done));
    if (shared) shared->record_unshared_sync(bytes, shard_.now());
    if (const auto first = dir_ ? dir_->new_log_syncs() : nullptr; first && first->accepts(*sync))
        return first->add(shard_, *std::move(sync), std::move(done));
    auto run = [sync = *std::move(sync), done = std::move(done), &shard = shard_]() mutable {
        const auto began = std::chrono::steady_clock::now();
        const auto status = sync.run();
        const auto took = std::chrono::duration_cast<std::chrono::microseconds>(
            std::chrono::steady_clock::now() - began);
        shard.post([sync = std::move(sync), done = std::move(done), status, took] {
            done(sync, status, took);
        });
    };
    if (dir_) dir_->run_sync(std::move(run));
    else shards_.block(std::move(run));
}

void Partition::finish_sync(const storage::Sync& sync, const base::Status& status,
                            std::chrono::microseconds took) {
    syncing_ = false;
    if (dir_) dir_->sync_times(shard_).add(static_cast<uint64_t>(took.count()));
    const base::Offset was_synced = log_->synced();
    log_->synced(sync, status);
    if (!options_.write_caching && !produces_.empty())
        produces_.mark_synced(was_synced, log_->synced(), std::chrono::steady_clock::now());
    if (after_sync_) std::exchange(after_sync_, nullptr)();
    if (log_->health().ok() && absl::IsResourceExhausted(status)) return sync_again_later();
    if (!status.ok()) return note(status);
    // It counts for nothing if the log was cut meanwhile, and nothing may come that begins another.
    if (log_->synced() < log_->end()) unsynced_bytes_ = std::max<uint64_t>(unsynced_bytes_, 1);
    schedule_sync();  // what came meanwhile goes together, while the answers leave
    carry_out(replica_.log_moved(shard_.now()));
}

/// It could not be begun for want of a descriptor. What waits for it waits on.
void Partition::sync_again_later() {
    unsynced_bytes_ = std::max<uint64_t>(unsynced_bytes_, 1);
    flush_timer_ = shard_.after(sync_again_after, [this] {
        const auto spent = std::move(flush_timer_);
        start_sync();
    });
}

}  // namespace replication
