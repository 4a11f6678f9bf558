#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <memory>
#include <mutex>

namespace storage {

class SegmentFile;

/// Bounds the descriptors of all segments and indexes. Of the files that may be closed, it keeps
/// those open that were used recently. Thread-safe.
class OpenFiles {
  public:
    /// There is one, because all logs share the descriptors of their process.
    static OpenFiles& of_process();

    struct Limits {
        size_t max_closable = 1024;
        /// From so many open files on, logs avoid leaving further ones unsynced.
        size_t scarce_from = std::numeric_limits<size_t>::max();
    };
    void set_limits(const Limits&);
    /// Sets the limits that fit this RLIMIT_NOFILE.
    void set_descriptor_limit(uint64_t);

    size_t count() const { return count_.load(std::memory_order_relaxed); }
    bool are_scarce() const { return count() >= scarce_from_.load(std::memory_order_relaxed); }
    /// Whether a removed file may be opened for a reader that still has it.
    bool has_room_for_removed() const { return !are_scarce() && count() < 2 * max_closable_; }

  private:
    friend class SegmentFile;

    /// Adds a file that may be closed, and closes others if there are too many.
    void add_closable(std::weak_ptr<SegmentFile>);
    /// Closes a few files, for one that has found no descriptor. Returns false if there are none.
    bool make_room();
    void close_down_to(size_t closable, std::unique_lock<std::mutex>&);

    std::atomic<size_t> max_closable_ = Limits().max_closable;
    std::atomic<size_t> scarce_from_ = Limits().scarce_from;
    std::atomic<size_t> count_ = 0;
    std::mutex mutex_;  // taken when a file is opened, not when it is used
    std::deque<std::weak_ptr<SegmentFile>> closable_;  // the oldest first
};

}  // namespace storage
