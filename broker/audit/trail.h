#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>

#include "broker/audit/queue.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/metadata/image.h"

namespace broker::audit {

/// One broker's queues of events that wait to be written to the audit topic. Thread-safe: all
/// shards and the HTTP thread record events, and a post per event would be an unbounded queue.
/// Produce and Fetch take the lock only when they are denied.
class Trail {
  public:
    /// How long a response waits for the record of its change.
    static constexpr base::InstantMs kMaxWaitMs = 1000;

    Trail(int32_t broker, base::TimestampMs started, Queue::Limits limits = {});
    /// Logs the records that were not written.
    ~Trail();

    /// Does nothing unless the image's metadata.version enables the audit trail.
    void record(const metadata::Image&, Event, base::InstantMs now);
    /// Calls `done` once the changes recorded so far are written, after kMaxWaitMs at the latest,
    /// and immediately while writes are stalled. `done` runs on any thread and under the lock, so
    /// it should only post.
    void after_changes_written(base::InstantMs now, base::Function<void()> done);
    /// Indexed by Category.
    std::array<Counts, kCategories> counts() const;

    // For the writer.

    /// `wake` is called, like `done` above, when an empty queue gets a record. Null: no writer.
    void set_writer(base::Function<void()> wake);
    struct Batch {
        base::Bytes bytes;
        size_t records = 0;
    };
    /// The oldest records. They stay queued until written() is called.
    std::optional<Batch> next_batch(Category) const;
    void written(Category, size_t records);
    void tick(base::InstantMs now);
    void end_windows();
    bool empty() const;

  private:
    struct Waiter {
        uint64_t written = 0;  // done once this many changes are written
        base::InstantMs deadline = 0;
        base::Function<void()> done;
    };

    Queue& queue(Category category) { return queues_[static_cast<size_t>(category)]; }
    void release_waiters(uint64_t written);

    mutable std::mutex mutex_;
    std::deque<Queue> queues_;  // by Category
    base::Function<void()> wake_;
    std::deque<Waiter> waiters_;  // each holds a request, which bounds them
    bool stalled_ = false;        // a wait timed out, and no change was written since
};

}  // namespace broker::audit
