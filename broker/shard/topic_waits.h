#pragma once
#include <deque>
#include <memory>
#include <optional>

#include "common/base/function.h"
#include "common/base/time.h"
#include "common/io/shard.h"

namespace broker {

/// Holds appends to topics that this broker does not know yet. A client may learn of a new topic
/// from another broker and arrive before the metadata does; if rejected, it would back off and
/// refresh its metadata. So appends wait briefly for the next image, in order, because batches
/// carry sequence numbers. So do appends to a partition that this broker is about to lead. Used
/// only on its shard's thread.
class TopicWaits {
  public:
    explicit TopicWaits(io::Shard& shard) : shard_(shard) {}

    /// When a request started to wait; nullopt if it has not waited yet.
    using Since = std::optional<base::InstantMs>;
    /// Whether the request may wait any longer.
    bool may_wait(Since) const;
    /// `retry` runs within on_new_image(), or when the wait expires.
    void wait(Since, base::Function<void(Since)> retry);

    /// Called when the shard has applied a newer image.
    void on_new_image();
    /// Releases all waiters. Later requests don't wait.
    void stop();

  private:
    struct Waiter {
        base::InstantMs since = 0;
        base::Function<void(Since)> retry;
    };
    void run_all();
    void arm();

    io::Shard& shard_;
    std::deque<Waiter> waiting_;  // oldest first
    std::unique_ptr<io::Timer> timer_;
    bool stopped_ = false;
};

}  // namespace broker
