#include "replication/log_syncer.h"

#include <algorithm>
#include <utility>

#include "replication/sync_queue.h"

namespace replication {

namespace {

// With write.caching these two bound what a power loss may lose, and what recovery has to read.
constexpr std::chrono::milliseconds max_flush_interval{1000};
constexpr uint64_t max_unsynced_bytes = uint64_t{64} << 20;
constexpr std::chrono::milliseconds sync_again_after{100};

/// Differs by partition, so that their syncs drift apart. Together they would fill the disk's
/// queue, and an append would block its shard on a page that waits there.
std::chrono::milliseconds flush_interval_of(const base::TopicPartition& id) {
    constexpr uint64_t spread_ms = 250, step_ms = 97;
    const uint64_t early_ms = (id.topic.lo + static_cast<uint64_t>(id.index) * step_ms) % spread_ms;
    return max_flush_interval - std::chrono::milliseconds(early_ms);
}

}  // namespace

LogSyncer::LogSyncer(const base::TopicPartition& id, storage::Log& log, DelayedWrites& produces,
                     io::Shards& shards, io::Shard& shard, const std::shared_ptr<void>& lifetime,
                     OnSynced on_synced, base::Function<void()> on_start_synced)
    : log_(log),
      produces_(produces),
      shards_(shards),
      shard_(shard),
      self_(std::shared_ptr<LogSyncer>(lifetime, this)),
      on_synced_(std::move(on_synced)),
      on_start_synced_(std::move(on_start_synced)),
      flush_interval_(flush_interval_of(id)) {}

void LogSyncer::schedule() {
    if (syncing_ || unsynced_bytes_ == 0) return;
    if (!write_caching_ || unsynced_bytes_ >= max_unsynced_bytes) return start();
    if (!timer_) start_after(flush_interval_);
}

void LogSyncer::start_after(std::chrono::milliseconds delay) {
    timer_ = shard_.after(delay, [this] {
        const auto spent = std::move(timer_);
        start();
    });
}

void LogSyncer::start() {
    if (syncing_ || failed_) return;
    auto sync = log_.take_sync();
    if (!sync) return;
    syncing_ = true;
    const uint64_t bytes = std::exchange(unsynced_bytes_, 0);
    // A larger capture than one weak pointer would cost an allocation for each sync.
    auto done = [weak = std::weak_ptr(self_)](const storage::Sync& synced,
                                              const base::Status& status,
                                              std::chrono::microseconds took) {
        if (const auto self = weak.lock()) self->finish(synced, status, took);
    };
    const auto shared = dir_ ? dir_->syncs() : nullptr;
    if (shared && shared->accepts(*sync))
        return shared->add(shard_, *std::move(sync), std::move(done));
    if (shared) shared->record_unshared_sync(bytes, shard_.now());
    if (const auto first = dir_ ? dir_->new_log_syncs() : nullptr; first && first->accepts(*sync))
        return first->add(shard_, *std::move(sync), std::move(done));
    auto run = [sync = *std::move(sync), done = std::move(done), &shard = shard_, shared, bytes,
                queued_at = io::monotonic_clock()]() mutable {
        const base::InstantMs started_at = io::monotonic_clock();
        const auto began = std::chrono::steady_clock::now();
        const auto status = sync.run();
        const auto took = std::chrono::duration_cast<std::chrono::microseconds>(
            std::chrono::steady_clock::now() - began);
        shard.post([sync = std::move(sync), done = std::move(done), status, took] {
            done(sync, status, took);
        });
        if (shared) shared->record_unshared_wait(bytes, started_at - queued_at, started_at);
    };
    if (dir_) dir_->run_sync(std::move(run));
    else shards_.block(std::move(run));
}

void LogSyncer::sync_start() {
    if (syncing_start_ || failed_) return;
    auto sync = log_.take_start_sync();
    if (!sync) return;
    syncing_start_ = true;
    auto run = [sync = *std::move(sync), weak = self_, &shard = shard_] {
        shard.post([sync, weak, status = sync.run()] {
            if (const auto self = weak.lock()) self->finish_start(sync, status);
        });
    };
    if (dir_) dir_->run_start_sync(std::move(run));
    else shards_.block(std::move(run));
}

/// After an error, the next round of maintenance tries again.
void LogSyncer::finish_start(const storage::StartSync& sync, const base::Status& status) {
    syncing_start_ = false;
    log_.start_synced(sync, status);
    if (status.ok() || !log_.health().ok()) on_start_synced_();
}

void LogSyncer::finish(const storage::Sync& sync, const base::Status& status,
                       std::chrono::microseconds took) {
    syncing_ = false;
    if (dir_) dir_->sync_times(shard_).add(static_cast<uint64_t>(took.count()));
    const base::Offset was_synced = log_.synced();
    log_.synced(sync, status);
    if (!write_caching_ && !produces_.empty())
        produces_.mark_synced(was_synced, log_.synced(), std::chrono::steady_clock::now());
    if (after_sync_) std::exchange(after_sync_, nullptr)();
    if (log_.health().ok() && absl::IsResourceExhausted(status)) {
        unsynced_bytes_ = std::max<uint64_t>(unsynced_bytes_, 1);
        return start_after(sync_again_after);
    }
    if (status.ok()) {
        // A truncation voids the sync in flight, and no append may follow to start another.
        if (log_.synced() < log_.end()) unsynced_bytes_ = std::max<uint64_t>(unsynced_bytes_, 1);
        schedule();  // the next sync runs while the responses are sent
    }
    on_synced_(status);
}

void LogSyncer::after_sync(base::Function<void()> then) {
    start();  // with write.caching there may be much to write
    if (syncing_) after_sync_ = std::move(then);
    else then();
}

void LogSyncer::close() {
    timer_.reset();
    if (after_sync_) shard_.post(std::exchange(after_sync_, nullptr));
}

}  // namespace replication
