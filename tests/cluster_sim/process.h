#pragma once
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "common/base/sim/world.h"
#include "common/io/shard.h"
#include "tests/cluster_sim/fiber.h"

namespace cluster_sim {

using base::InstantMs;
using base::sim::World;

/// The threads of one simulated process. Computing takes no time; only sleep() does. A thread that
/// sleeps holds up what is queued for it, like one that waits for a disk.
class Process {
  public:
    explicit Process(World& world) : world_(world) {}

    /// One event loop and a pool. They must be destroyed after kill().
    std::unique_ptr<io::Shards> start_threads(size_t pool_size);
    /// Blocks the calling thread. Returns at once outside of threads, and after kill().
    void sleep(InstantMs);
    /// Lets the other threads run for a moment, as the calling one needs a mutex that they hold.
    static void wait_for_mutex();
    /// While it is paused, none of its threads runs.
    void set_paused(bool);
    bool is_paused() const { return paused_; }
    /// Lets the sleeping threads finish their tasks, and discards all other work, also later.
    void kill();
    bool is_killed() const { return killed_; }

  private:
    class Threads;
    class Loop;
    class LoopAndPool;

    /// Runs `then` outside of threads, once the delay is over and the process is not paused.
    void after(InstantMs delay_ms, base::Function<void()> then);
    void suspend(InstantMs);

    World& world_;
    bool paused_ = false;
    bool killed_ = false;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
    std::vector<base::Function<void()>> held_;  // became due during the pause
    std::map<uint64_t, Fiber*> sleepers_;
    uint64_t sleeps_ = 0;
    static inline Threads* running_ = nullptr;  // of all processes
};

}  // namespace cluster_sim
