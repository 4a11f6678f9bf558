#include "storage/tiering/cache.h"

#include <algorithm>
#include <vector>

#include "common/base/backoff.h"
#include "spdlog/spdlog.h"

namespace tiering {

namespace {

using std::chrono::milliseconds;

constexpr base::Backoff kDownloadBackoff{100, 5000};
/// How long a reader may take to return for the rest of a block.
constexpr base::InstantMs kKeepForReaderMs = 3000;
constexpr milliseconds kCacheExpiry{10'000};
constexpr base::InstantMs kLastingFailureMs = 10'000;
constexpr milliseconds kWaitForRoom{50};
/// Manifests are small, and always get room. This is what one counts as.
constexpr uint64_t kManifestBytes = 32 << 10;

}  // namespace

template <class T, class Start>
Lookup<T> Cache::look_up(const Key& key, uint64_t bytes, Need need, Start start) {
    lasting_failure_ = base::ok();
    auto found = downloads_.find(key);
    if (found == downloads_.end()) {
        const uint64_t limit = need == Need::now ? max_bytes_ : max_bytes_ - max_bytes_ / 4;
        if (!make_room(bytes, limit) && std::is_same_v<T, Block>) {
            lacked_room_ = lacked_room_ || need == Need::now;
            return nullptr;
        }
        found = downloads_.emplace(key, Download{.bytes = bytes}).first;
        used_bytes_ += bytes;
        schedule_expiry();
    }
    Download& download = found->second;
    download.needed_until = shard_.now() + kKeepForReaderMs;
    if (download.value) return std::static_pointer_cast<const T>(download.value);
    if (!download.is_running && shard_.now() >= download.retry_at && !stopped_) {
        download.is_running = true;
        start([this, key](const Lookup<T>& result) {
            downloaded(key, result.status(), result.value_or(nullptr));
        });
    }
    if (!download.error.ok() && !absl::IsUnavailable(download.error)) return download.error;
    if (shard_.now() - download.first_failed_at >= kLastingFailureMs)
        lasting_failure_ = download.error;
    return nullptr;
}

Lookup<Block> Cache::block(const std::string& key, const BlockRef& ref, Need need) {
    return look_up<Block>({key, ref.position}, ref.size, need,
                          [&](auto done) { bucket_.get_block(key, ref, std::move(done)); });
}

Lookup<Manifest> Cache::manifest(const std::string& key) {
    return look_up<Manifest>({key, 0}, std::min(kManifestBytes, max_bytes_ / 64), Need::now,
                             [&](auto done) { bucket_.get_manifest(key, std::move(done)); });
}

void Cache::finish(const std::string& key, const BlockRef& ref) {
    if (const auto found = downloads_.find({key, ref.position}); found != downloads_.end())
        found->second.needed_until = shard_.now();
}

void Cache::downloaded(const Key& key, const base::Status& status,
                       std::shared_ptr<const void> value) {
    if (stopped_) return;
    Download& download = downloads_.at(key);
    download.is_running = false;
    download.value = std::move(value);
    download.error = status;
    download.needed_until = shard_.now() + kKeepForReaderMs;
    if (status.ok()) {
        downloaded_bytes_ += download.bytes;
    } else {
        ++failed_downloads_;
        if (download.failures == 0) download.first_failed_at = shard_.now();
        if (download.failures == 0 && absl::IsUnavailable(status))
            spdlog::warn("download from the bucket failed, retrying: {}", base::message(status));
        download.retry_at = shard_.now() + kDownloadBackoff.delay_ms(download.failures++);
    }
    for (auto next = waiters_.begin(); next != waiters_.end();)
        if (const auto waiter = next++; waiter->is_ready()) release(waiter);
}

/// A block of more than half the limit counts as half, so that any block can be read.
bool Cache::make_room(uint64_t bytes, uint64_t limit) {
    const uint64_t target = limit - std::min(bytes, limit / 2);
    evict_unneeded(shard_.now(), target);
    return used_bytes_ <= target;
}

/// Evicts those first that have been unneeded for the longest.
void Cache::evict_unneeded(base::InstantMs since, uint64_t down_to_bytes) {
    if (used_bytes_ <= down_to_bytes) return;
    std::vector<decltype(downloads_)::iterator> unneeded;
    for (auto at = downloads_.begin(); at != downloads_.end(); ++at) {
        const Download& download = at->second;
        if (!download.is_running && download.needed_until <= since &&
            download.value.use_count() <= 1)
            unneeded.push_back(at);
    }
    std::ranges::stable_sort(unneeded, {}, [](auto at) { return at->second.needed_until; });
    for (const auto at : unneeded) {
        if (used_bytes_ <= down_to_bytes) break;
        used_bytes_ -= at->second.bytes;
        downloads_.erase(at);
    }
}

void Cache::schedule_expiry() {
    if (expiry_ || stopped_) return;
    expiry_ = shard_.after(kCacheExpiry, [this] {
        const auto spent = std::move(expiry_);
        evict_unneeded(shard_.now() - kCacheExpiry.count(), 0);
        if (!downloads_.empty()) schedule_expiry();
    });
}

void Cache::wait(base::Function<bool()> is_ready, milliseconds timeout,
                 base::Function<void()> done) {
    if (stopped_) return;
    lacked_room_ = false;
    if (is_ready()) return shard_.post(std::move(done));
    if (lacked_room_) timeout = std::min(timeout, kWaitForRoom);
    const auto waiter = waiters_.insert(waiters_.end(), {std::move(is_ready), std::move(done), {}});
    waiter->timer = shard_.after(timeout, [this, waiter] { release(waiter); });
}

void Cache::release(Waiters::iterator waiter) {
    shard_.post(std::move(waiter->done));
    waiters_.erase(waiter);
}

void Cache::stop() {
    stopped_ = true;
    expiry_.reset();
    waiters_.clear();
}

}  // namespace tiering
