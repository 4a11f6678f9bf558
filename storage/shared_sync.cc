#include "storage/shared_sync.h"

#include <mutex>

#include "storage/log.h"

namespace storage {

size_t SharedSync::group_size(std::span<const Sync> syncs) const { return syncs.size(); }

/// A volume reports a failure only once, so calls are serialized, and none follows a failed one.
class VolumeSync final : public SharedSync {
  public:
    explicit VolumeSync(std::unique_ptr<io::Volume> volume) : volume_(std::move(volume)) {}

    bool accepts(const Sync& sync) const override { return !sync.foreign_volume_; }

    base::Status run(std::span<Sync> syncs) override {
        {
            const std::lock_guard lock(mutex_);
            if (health_.ok()) health_ = volume_->sync();
            RETURN_IF_ERROR(health_);
        }
        // The rows that mark new logs as existing are synced after the data, in one write.
        return Sync::sync_rows(syncs);
    }

  private:
    const std::unique_ptr<io::Volume> volume_;
    std::mutex mutex_;
    base::Status health_;
};

class NewLogsSync final : public SharedSync {
  public:
    NewLogsSync(std::unique_ptr<io::Volume> volume, base::Function<bool() const> is_disk_slow)
        : volume_(std::move(volume)), is_disk_slow_(std::move(is_disk_slow)) {}

    bool accepts(const Sync& sync) const override {
        const bool is_new = sync.store_ != nullptr;
        const bool has_rolled = !sync.directories_.empty();
        return (is_new || (has_rolled && is_disk_slow_())) && volume_.accepts(sync);
    }
    base::Status run(std::span<Sync> syncs) override {
        const bool uses_syncfs = syncs.size() >= min_logs_for_syncfs || is_disk_slow_();
        return uses_syncfs ? volume_.run(syncs) : Sync::run_all(syncs);
    }

  private:
    VolumeSync volume_;
    const base::Function<bool() const> is_disk_slow_;
};

base::Result<std::unique_ptr<SharedSync>> sync_new_logs(io::Disk& disk,
                                                        const std::string& directory,
                                                        base::Function<bool() const> is_disk_slow) {
    ASSIGN_OR_RETURN(auto volume, disk.volume(directory));
    return std::make_unique<NewLogsSync>(std::move(volume), std::move(is_disk_slow));
}

base::Result<std::unique_ptr<SharedSync>> sync_by_volume(io::Disk& disk,
                                                         const std::string& directory) {
    ASSIGN_OR_RETURN(auto volume, disk.volume(directory));
    return std::make_unique<VolumeSync>(std::move(volume));
}

}  // namespace storage
