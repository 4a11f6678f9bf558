#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "common/base/function.h"
#include "common/io/memory_queue.h"
#include "common/io/shard.h"

namespace io {

class MemoryBudget;

/// Memory reserved in a budget, released on destruction. Usable on any thread.
class MemoryHold {
  public:
    MemoryHold() = default;
    MemoryHold(MemoryHold&& o) noexcept
        : budget_(std::exchange(o.budget_, nullptr)), kib_(std::exchange(o.kib_, 0)) {}
    MemoryHold& operator=(MemoryHold&& o) noexcept {
        std::swap(budget_, o.budget_);
        std::swap(kib_, o.kib_);
        return *this;
    }
    ~MemoryHold();

    /// Releases the excess over `bytes`.
    void shrink(size_t bytes);

    explicit operator bool() const { return budget_ != nullptr; }

  private:
    friend class MemoryBudget;
    MemoryHold(MemoryBudget& budget, uint32_t kib) : budget_(&budget), kib_(kib) {}

    MemoryBudget* budget_ = nullptr;
    uint32_t kib_ = 0;
};

/// A limit on bytes in memory, shared by all shards. MemoryRules and MemoryQueue decide which
/// reservations are granted. The mutex is used only while reservations are waiting.
class MemoryBudget {
    struct Waiter;
    using Queue = MemoryQueue<std::shared_ptr<Waiter>>;

  public:
    /// A pending reservation, cancelled on destruction.
    class Wait {
      public:
        Wait(MemoryBudget& budget, std::shared_ptr<Waiter> waiter, Queue::Ticket ticket)
            : budget_(budget), waiter_(std::move(waiter)), ticket_(ticket) {}
        Wait(const Wait&) = delete;
        ~Wait() { budget_.cancel(*waiter_, ticket_); }

      private:
        MemoryBudget& budget_;
        const std::shared_ptr<Waiter> waiter_;
        const Queue::Ticket ticket_;
    };
    using Granted = base::Function<void(MemoryHold)>;

    explicit MemoryBudget(size_t bytes) : rules_(bytes), queue_(rules_) {}
    MemoryBudget(const MemoryBudget&) = delete;

    /// Returns an empty hold if the bytes don't fit or others are waiting. Never blocks.
    MemoryHold reserve(size_t bytes);
    /// Counts memory that is in use already, whether or not it fits.
    MemoryHold charge(size_t bytes);
    /// Later calls `granted` on `shard`, unless the Wait is destroyed first. Call it on `shard`.
    [[nodiscard]] std::unique_ptr<Wait> wait(size_t bytes, Shard& shard, Granted granted);

    bool contended() const { return waiting_ > 0; }
    bool is_full() const { return used() >= size(); }
    size_t size() const { return rules_.size(); }
    size_t used() const { return used_.load().all() << 10; }
    /// The sum of all reservations ever granted.
    uint64_t reserved_in_total() const { return total_kib_.load(std::memory_order_relaxed) << 10; }

  private:
    friend class MemoryHold;
    struct Waiter {
        Shard& shard;
        Granted granted;
        bool cancelled = false;  // accessed only on `shard`
    };

    /// A `to_kib` of 0 releases the whole reservation.
    void shrink(uint32_t from_kib, uint32_t to_kib);
    void cancel(Waiter&, Queue::Ticket);
    void grant();
    std::pair<std::shared_ptr<Waiter>, MemoryHold> take_next();

    const MemoryRules rules_;
    std::atomic<MemoryUse> used_{MemoryUse{}};
    static_assert(std::atomic<MemoryUse>::is_always_lock_free);
    std::atomic<uint64_t> total_kib_{0};
    // Incremented before a waiter checks for space, and read after space is released, so at least
    // one side sees the other.
    std::atomic<size_t> waiting_{0};
    std::mutex mutex_;
    Queue queue_;  // guarded by mutex_
};

inline MemoryHold::~MemoryHold() {
    if (budget_ != nullptr) budget_->shrink(kib_, 0);
}

}  // namespace io
