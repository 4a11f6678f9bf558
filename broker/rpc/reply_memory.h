#pragma once
#include <memory>
#include <utility>

#include "broker/rpc/call_handle.h"
#include "broker/services.h"
#include "broker/shard/client_delay.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"

namespace broker::rpc {

/// Reserves memory for a reply. Used on one shard.
class ReplyReservation {
  public:
    ReplyReservation(Memory& memory, io::Shard& shard) : memory_(memory), shard_(shard) {}

    /// Calls `granted` now or later, unless cancel() is called first.
    void reserve(size_t bytes, io::MemoryBudget::Granted granted) {
        if (auto hold = memory_.responses.reserve(bytes)) return granted(std::move(hold));
        wait_ = memory_.responses.wait(
            bytes, shard_, [this, granted = std::move(granted)](io::MemoryHold hold) mutable {
                wait_.reset();
                granted(std::move(hold));
            });
    }
    /// Like reserve(), for a reply that is already in memory. Fails with kResourceExhausted if too
    /// many such replies are waiting.
    using Reserved = base::Function<void(base::Result<io::MemoryHold>)>;
    void reserve_or_reject(size_t bytes, Reserved done) {
        if (auto hold = memory_.responses.reserve(bytes)) return done(std::move(hold));
        auto received = memory_.received.reserve(bytes);
        if (!received)
            return done(
                base::exhausted("too many large replies wait for memory; call again "
                                "later"));
        reserve(bytes, [done = std::move(done), received = std::move(received)](
                           io::MemoryHold hold) mutable { done(std::move(hold)); });
    }
    void cancel() { wait_.reset(); }

  private:
    Memory& memory_;
    io::Shard& shard_;
    std::unique_ptr<io::MemoryBudget::Wait> wait_;
};

/// Holds a reply's memory until the client has read it. Aborts the call if the client reads too
/// slowly while others wait for memory. Used on the call's shard.
class ReplyMemory {
  public:
    ReplyMemory(io::MemoryBudget& budget, io::Shard& shard, const CallHandle& call)
        : budget_(budget), shard_(shard), call_(call) {}

    void sending(io::MemoryHold hold, size_t bytes) {
        hold_ = std::move(hold);
        bytes_ = bytes;
        delay_.reset();
        if (hold_ && !timer_) schedule_check();
    }
    void sent() { hold_ = {}; }

  private:
    static constexpr ClientDelay::Limit kLimit{5000, 1 << 20};

    void schedule_check() {
        timer_ = shard_.after(ClientDelay::interval, [this] { check(); });
    }
    void check() {
        timer_.reset();
        if (!hold_) return;
        delay_.tick();
        if (budget_.contended() && delay_.exceeds(kLimit, bytes_))
            return call_.abort(base::exhausted(
                "the reply was not read in time while others waited for memory; call again"));
        schedule_check();
    }

    io::MemoryBudget& budget_;
    io::Shard& shard_;
    const CallHandle& call_;
    io::MemoryHold hold_;
    size_t bytes_ = 0;
    ClientDelay delay_;
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker::rpc
