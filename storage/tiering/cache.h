#pragma once
#include <chrono>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "storage/tiering/bucket.h"

namespace tiering {

/// Null while it is being downloaded, or while the store is unavailable.
template <class T>
using Lookup = base::Result<std::shared_ptr<const T>>;

/// One shard's downloads. A lookup starts the download that it needs, which all readers share, and
/// which continues if they give up. Blocks count against the limit from the start of their download
/// until their last reader has let go. It must outlive the shard's work.
class Cache {
  public:
    enum class Need : uint8_t {
        now,
        soon,  // read-ahead: it leaves a quarter of the cache to the others
    };

    Cache(Bucket& bucket, io::Shard& shard, uint64_t max_bytes)
        : bucket_(bucket), shard_(shard), max_bytes_(max_bytes) {}

    Lookup<Block> block(const std::string& key, const BlockRef&, Need = Need::now);
    Lookup<Manifest> manifest(const std::string& key);
    /// A reader has reached the block's end, so it may be evicted at once.
    void finish(const std::string& key, const BlockRef&);

    /// Calls `done` later: once `is_ready`, which repeats a lookup, returns true, or after the
    /// timeout. That is cut short if the lookup finds no room, as other partitions of the same
    /// request may have to be read to make some.
    void wait(base::Function<bool()> is_ready, std::chrono::milliseconds timeout,
              base::Function<void()> done);
    /// Drops the waiters without calling them.
    void stop();

    /// Why the last lookup has returned null, if its download has failed for ten seconds.
    base::Status take_lasting_failure() { return std::exchange(lasting_failure_, base::ok()); }

    uint64_t max_bytes() const { return max_bytes_; }
    uint64_t used_bytes() const { return used_bytes_; }
    uint64_t downloaded_bytes() const { return downloaded_bytes_; }
    uint64_t failed_downloads() const { return failed_downloads_; }

  private:
    using Key = std::pair<std::string, uint64_t>;  // the object's, and the position in it
    struct Download {
        std::shared_ptr<const void> value;
        base::Status error;  // of the last attempt
        uint64_t bytes = 0;
        bool is_running = false;
        int failures = 0;
        base::InstantMs first_failed_at = 0;
        base::InstantMs retry_at = 0;
        base::InstantMs needed_until = 0;  // not evicted for another before then
    };
    struct Waiter {
        base::Function<bool()> is_ready;
        base::Function<void()> done;
        std::unique_ptr<io::Timer> timer;
    };
    using Waiters = std::list<Waiter>;

    /// `start` begins the download, and gets its callback.
    template <class T, class Start>
    Lookup<T> look_up(const Key&, uint64_t bytes, Need, Start start);
    void downloaded(const Key&, const base::Status&, std::shared_ptr<const void> value);
    bool make_room(uint64_t bytes, uint64_t limit);
    void evict_unneeded(base::InstantMs since, uint64_t down_to_bytes);
    void schedule_expiry();
    void release(Waiters::iterator);

    Bucket& bucket_;
    io::Shard& shard_;
    const uint64_t max_bytes_;
    std::map<Key, Download> downloads_;
    uint64_t used_bytes_ = 0;
    bool lacked_room_ = false;  // at the last lookup of a block that is needed now
    base::Status lasting_failure_;
    Waiters waiters_;
    std::unique_ptr<io::Timer> expiry_;
    bool stopped_ = false;
    uint64_t downloaded_bytes_ = 0;
    uint64_t failed_downloads_ = 0;
};

}  // namespace tiering
