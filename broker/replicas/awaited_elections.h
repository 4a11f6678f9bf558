#pragma once
#include <atomic>
#include <cstddef>
#include <memory>
#include <set>
#include <vector>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/metadata/image.h"

namespace broker {

/// When a broker's process ends, its clients immediately request metadata from the others, but the
/// controller elects new leaders only a moment later. A client that is sent back to the dead broker
/// fails again and doubles its backoff. So a response that would name that broker as a leader waits
/// for the elections, for at most half a second, since there may be no controller.
///
/// All methods but any() and when_over() run on the home shard.
class AwaitedElections {
  public:
    /// Once this many requests wait, further ones proceed immediately.
    static constexpr size_t kMaxWaiting = 10'000;

    explicit AwaitedElections(io::Shard& home) : home_(home) {}

    /// The connection to the broker's node broke, although the broker is active in the metadata.
    void lost(base::BrokerId);
    /// The broker is reachable again.
    void found(base::BrokerId);
    /// Delivers an image that all shards have applied.
    void changed(metadata::ImagePtr);
    /// Releases all waiters. Later requests don't wait.
    void stop();

    /// Whether any election is awaited. If not, callers need not collect a response's leaders.
    bool any() const { return any_; }
    /// Runs `done` on `here`, the caller's shard, once none of `leaders` is about to be replaced.
    void when_over(std::set<base::BrokerId> leaders, io::Shard& here, base::Function<void()> done);

  private:
    struct Waiter {
        std::set<base::BrokerId> leaders;
        io::Shard* on;
        base::Function<void()> done;
    };

    void release_waiters();
    void wait(Waiter);

    io::Shard& home_;
    metadata::ImagePtr image_ = metadata::Image::empty();
    std::set<base::BrokerId> lost_;
    std::atomic<bool> any_ = false;     // whether lost_ is non-empty
    std::unique_ptr<io::Timer> timer_;  // started by the first lost broker
    /// The wait expired without a decision. No request waits again until the metadata changes.
    bool timed_out_ = false;
    bool stopped_ = false;
    std::vector<Waiter> waiting_;
};

/// Whether another broker may lead the partition if its leader is lost.
bool has_successor(const metadata::Partition&);

}  // namespace broker
