#include "replication/log_dir.h"

#include <algorithm>
#include <limits>

#include "common/io/disk_view.h"
#include "common/io/limited_pool.h"
#include "spdlog/spdlog.h"

namespace replication {

namespace {

constexpr base::InstantMs look_every_ms = 1000;
constexpr base::InstantMs look_again_ms = 100;
constexpr base::InstantMs tell_refused_every_ms = 10'000;

/// A disk that is full takes more later; after any other failure the file may hold anything.
base::Status written(LogDir& dir, base::Status write) {
    if (!write.ok() && !absl::IsResourceExhausted(write)) dir.fence(write);
    return write;
}

/// Other failures of a sync say that there is nothing to sync, or no descriptor to do it with.
base::Status watched(LogDir& dir, base::Status sync) {
    if (absl::IsUnavailable(sync)) dir.fence(sync);
    if (absl::IsResourceExhausted(sync)) dir.tell_refused(sync);
    return sync;
}

class WatchedFile final : public io::FileView {
  public:
    WatchedFile(std::unique_ptr<io::File> file, std::shared_ptr<LogDir> dir)
        : FileView(std::move(file)), dir_(std::move(dir)) {}

    base::Status append(std::span<const base::View> pieces) override {
        return written(*dir_, FileView::append(pieces));
    }
    base::Status write_at(uint64_t position, base::View bytes) override {
        return written(*dir_, FileView::write_at(position, bytes));
    }
    base::Status sync() override {
        const LogDir::Syncing syncing(*dir_);
        return watched(*dir_, FileView::sync());
    }
    base::Status write_back(uint64_t from, uint64_t bytes) override {
        return watched(*dir_, FileView::write_back(from, bytes));
    }
    base::Status truncate(uint64_t size) override {
        return written(*dir_, FileView::truncate(size));
    }

  private:
    const std::shared_ptr<LogDir> dir_;
};

/// Its sync may take long, and need not keep anybody waiting: a SyncQueue notes those that do.
class WatchedVolume final : public io::Volume {
  public:
    WatchedVolume(std::unique_ptr<io::Volume> volume, std::shared_ptr<LogDir> dir)
        : volume_(std::move(volume)), dir_(std::move(dir)) {}

    base::Status sync() override { return watched(*dir_, volume_->sync()); }

  private:
    const std::unique_ptr<io::Volume> volume_;
    const std::shared_ptr<LogDir> dir_;
};

class WatchedDisk final : public io::DiskView {
  public:
    WatchedDisk(io::Disk& disk, LogDir& dir) : DiskView(disk), dir_(dir) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        auto file = DiskView::open(path, how);
        if (absl::IsResourceExhausted(file.status())) dir_.tell_refused(file.status());
        RETURN_IF_ERROR(file.status());
        return std::make_unique<WatchedFile>(*std::move(file), dir_.shared_from_this());
    }
    base::Result<std::unique_ptr<io::Volume>> volume(const std::string& path) override {
        ASSIGN_OR_RETURN(auto volume, DiskView::volume(path));
        return std::make_unique<WatchedVolume>(std::move(volume), dir_.shared_from_this());
    }
    base::Status sync_directory(const std::string& path) override {
        const LogDir::Syncing syncing(dir_);
        return watched(dir_, DiskView::sync_directory(path));
    }

  private:
    LogDir& dir_;  // which holds this
};

}  // namespace

LogDir::LogDir(io::Shards& shards, io::Disk& disk, std::string path, uint64_t reserve_bytes)
    : shards_(shards),
      disk_(disk),
      path_(std::move(path)),
      reserve_bytes_(reserve_bytes),
      watched_(std::make_unique<WatchedDisk>(disk, *this)),
      reads_(std::make_shared<io::LimitedPool>(shards, kReadThreads)),
      start_syncs_(std::make_shared<io::LimitedPool>(shards, kStartSyncThreads)),
      sync_times_(shards.count(), base::Histogram(3)) {
    if (disk_.exists(path_ + kMetaProperties)) marker_ = path_ + kMetaProperties;
    look();
}

LogDir::~LogDir() = default;

void LogDir::fence(const base::Status& why) {
    if (fenced_.exchange(true)) return;
    spdlog::critical(
        "log directory {} failed and is read-only until this node restarts: {}. Check the disk "
        "first",
        path_, base::message(why));
}

void LogDir::tell_refused(const base::Status& why) {
    const auto now = std::max<base::InstantMs>(io::monotonic_clock(), 1);
    auto told = told_refused_at_.load(std::memory_order_relaxed);
    if (told != 0 && now - told < tell_refused_every_ms) return;
    if (told_refused_at_.compare_exchange_strong(told, now, std::memory_order_relaxed))
        spdlog::error("log directory {}: write refused, retrying: {}", path_, base::message(why));
}

base::Status LogDir::health() const {
    return fenced() ? base::unavailable("a write or sync failed in log directory " + path_)
                    : base::ok();
}

base::Status LogDir::why_unusable() const {
    return fenced() ? health() : base::unavailable("log directory " + path_ + " has stalled");
}

LogDir::Syncing::Syncing(LogDir& dir)
    : dir_(dir), began_(std::max<base::InstantMs>(io::monotonic_clock(), 1)) {
    for (auto& since : dir.syncs_) {
        base::InstantMs free = 0;
        if (!since.compare_exchange_strong(free, began_, std::memory_order_relaxed)) continue;
        since_ = &since;
        return;
    }
}

LogDir::Syncing::~Syncing() {
    const auto now = io::monotonic_clock();
    const auto ms = std::max<base::InstantMs>(now - began_, 0);
    auto longest = dir_.longest_sync_ms_.load(std::memory_order_relaxed);
    while (longest < ms && !dir_.longest_sync_ms_.compare_exchange_weak(longest, ms)) {
    }
    dir_.record_sync(ms, now);
    if (since_ != nullptr) since_->store(0, std::memory_order_relaxed);
}

void LogDir::record_sync(base::InstantMs ms, base::InstantMs now) {
    const bool is_slow = ms >= kSlowSyncMs;
    if (is_slow != has_slow_syncs())
        slow_since_.store(is_slow ? now : -1, std::memory_order_relaxed);
}

bool LogDir::postpones_compaction(base::InstantMs now) const {
    const auto since = slow_since_.load(std::memory_order_relaxed);
    return since >= 0 && now - since < kMaxCompactionDelayMs && !full();
}

std::optional<base::InstantMs> LogDir::take_longest_sync_ms() {
    const auto ms = longest_sync_ms_.exchange(-1, std::memory_order_relaxed);
    return ms < 0 ? std::nullopt : std::optional(ms);
}

void LogDir::run_sync(base::Function<void()> sync) {
    if (limited_syncs_) limited_syncs_->run(std::move(sync));
    else shards_.block(std::move(sync));
}

void LogDir::limit_syncs(size_t max_running) {
    limited_syncs_ = std::make_shared<io::LimitedPool>(shards_, max_running);
}

void LogDir::run_start_sync(base::Function<void()> sync) { start_syncs_->run(std::move(sync)); }

void LogDir::run_read(base::Function<void()> read) { reads_->run(std::move(read)); }

std::optional<base::InstantMs> LogDir::oldest_sync() const {
    std::optional<base::InstantMs> oldest;
    for (const auto& since : syncs_)
        if (const auto at = since.load(std::memory_order_relaxed); at != 0)
            oldest = oldest ? std::min(*oldest, at) : at;
    return oldest;
}

bool LogDir::take(uint64_t bytes, base::InstantMs now, uint64_t overdraft) {
    const auto wanted = static_cast<int64_t>(bytes);
    const auto needed = wanted - static_cast<int64_t>(overdraft);
    auto room = room_.load(std::memory_order_relaxed);
    bool enough = room >= needed;
    while (enough && !room_.compare_exchange_weak(room, room - wanted, std::memory_order_relaxed))
        enough = room >= needed;
    if (!enough) {
        auto missed = missed_.load(std::memory_order_relaxed);
        while (missed < wanted && !missed_.compare_exchange_weak(missed, wanted)) {
        }
    }
    const auto pause = enough ? look_every_ms : look_again_ms;
    if (now - looked_at_.load(std::memory_order_relaxed) >= pause) look_later(now);
    return enough;
}

void LogDir::recheck(base::InstantMs now) {
    if (full() || !marker_.empty()) look_later(now);
}

void LogDir::look_later(base::InstantMs now) {
    if (looking_.exchange(true)) return;
    looked_at_.store(now, std::memory_order_relaxed);
    shards_.block([self = shared_from_this()] {
        self->look();
        self->looking_.store(false);
    });
}

void LogDir::look() {
    // Writes to open files still succeed after their directory has been removed or emptied.
    if (!marker_.empty() && !disk_.exists(marker_))
        fence(base::not_found(marker_ + " is gone, so the directory was removed or emptied"));
    const auto free = disk_.free_bytes(path_);
    constexpr auto most = uint64_t{std::numeric_limits<int64_t>::max()};
    // A disk that can't say how full it is gives its word on each write.
    if (!free.ok()) return room_.store(most, std::memory_order_relaxed);
    const auto room = static_cast<int64_t>(std::min(*free, most)) -
                      static_cast<int64_t>(std::min(reserve_bytes_, most));
    room_.store(room, std::memory_order_relaxed);
    const bool full = room <= missed_.load(std::memory_order_relaxed);
    if (!full) missed_.store(0, std::memory_order_relaxed);
    if (full_.exchange(full) == full) return;
    if (full)
        spdlog::error(
            "log directory {} is full: {} bytes free, storage.reserve.bytes={}. Produce is refused "
            "until there is more space, and other in-sync replicas are elected where there are "
            "enough",
            path_, *free, reserve_bytes_);
    else spdlog::info("log directory {} has space again, accepting produce", path_);
}

}  // namespace replication
