#pragma once
#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"
#include "services/share/leader/moves.h"

namespace broker {

/// Holds back an image with planned moves of leaders until the previous leaders have drained their
/// share partitions. Every broker waits, because a share consumer drops its acknowledgements as
/// soon as any of them names the new leader. Images keep their order. Used only on its shard.
class ShareDrainGate {
  public:
    using DeltaPtr = std::shared_ptr<const metadata::Delta>;
    /// Runs share::Leaders::drain() on `leader`. `done` runs on the gate's shard, also on failure.
    using Drain = base::Function<void(base::BrokerId leader, const share::Moves&,
                                      base::Function<void()> done)>;
    /// Other brokers may hold the image for up to `peer_delay` longer.
    using Deliver =
        base::Function<void(metadata::ImagePtr, DeltaPtr, std::chrono::milliseconds peer_delay)>;

    /// From an image's arrival. With the handover that follows, it is less than a controlled
    /// shutdown waits.
    static constexpr std::chrono::milliseconds timeout{2000};

    ShareDrainGate(base::BrokerId self, io::Shard& home, Drain, Deliver);

    void submit(metadata::ImagePtr, DeltaPtr);
    /// Delivers the images that it holds. Later ones don't wait.
    void stop();

  private:
    struct Held {
        metadata::ImagePtr image;
        DeltaPtr delta;
        size_t draining_leaders = 0;   // 0 once it has timed out
        base::InstantMs deadline = 0;  // 0: no broker holds it
        std::unique_ptr<io::Timer> timer = nullptr;
    };

    bool awaits_drains(const metadata::Image& before) const;
    void deliver_ready();
    void deliver_all();

    const base::BrokerId self_;
    io::Shard& home_;
    Drain drain_;
    Deliver deliver_;
    std::deque<std::shared_ptr<Held>> held_;  // oldest first
    bool stopped_ = false;
};

}  // namespace broker
