#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <utility>

#include "common/base/time.h"

namespace io {

/// Memory reserved in a budget, in KiB.
struct MemoryUse {
    uint32_t small = 0;
    uint32_t large = 0;

    uint64_t all() const { return uint64_t{small} + large; }
};

/// Decides which reservations fit a budget. Pure.
///
/// An eighth of the budget is kept from large reservations, so small ones always make progress. A
/// reservation larger than the rest is granted when no other large one is held. The total is thus
/// bounded by the budget, or by the largest single reservation plus an eighth of the budget.
class MemoryRules {
  public:
    explicit MemoryRules(size_t bytes)
        : limit_(kib(bytes)), small_reserve_(std::max(1u, limit_ / 8)), max_small_(limit_ / 32) {}

    static uint32_t kib(size_t bytes) {
        constexpr size_t max_kib = std::numeric_limits<uint32_t>::max() / 2;
        return static_cast<uint32_t>(std::min((bytes + 1023) / 1024, max_kib));
    }
    size_t size() const { return size_t{limit_} << 10; }
    bool small(uint32_t kib) const { return kib <= max_small_; }
    MemoryUse with(MemoryUse use, uint32_t kib) const {
        (small(kib) ? use.small : use.large) += kib;
        return use;
    }
    MemoryUse without(MemoryUse use, uint32_t kib) const {
        (small(kib) ? use.small : use.large) -= kib;
        return use;
    }

    /// Whether the reservation at the head of the queue fits.
    bool fits(MemoryUse use, uint32_t kib) const {
        const bool fits_total = use.all() + kib <= limit_;
        if (small(kib)) return fits_total;
        const bool fits_large = use.large == 0 || use.large + kib <= limit_ - small_reserve_;
        return fits_large && (fits_total || use.small <= small_reserve_);
    }
    /// Whether a small reservation may overtake large ones that have waited longer.
    bool fits_beside_large(MemoryUse use, uint32_t kib) const {
        return use.small + kib <= small_reserve_;
    }

  private:
    const uint32_t limit_;
    const uint32_t small_reserve_;
    const uint32_t max_small_;
};

/// Reservations that wait for a budget. Each is granted whole, so none holds a part while it waits
/// for the rest. Pure.
///
/// Priority is waiting time divided by size: equal sizes are granted in arrival order, and a small
/// reservation soon overtakes larger ones. After overdue_ms a reservation can no longer be
/// overtaken, so none starves.
template <class Waiter>
class MemoryQueue {
  public:
    using Ticket = uint64_t;
    struct Entry {
        Ticket ticket;
        uint32_t kib = 0;
        base::InstantMs since = 0;
        Waiter waiter;
    };

    explicit MemoryQueue(const MemoryRules& rules) : rules_(rules) {}

    Ticket add(Waiter waiter, uint32_t kib, base::InstantMs now) {
        ++last_;
        waiting_.emplace(last_, Entry{last_, std::max(kib, 1u), now, std::move(waiter)});
        return last_;
    }
    /// Returns whether the entry was still queued.
    bool remove(Ticket ticket) { return waiting_.erase(ticket) > 0; }
    /// The reservation to grant now, or null. It stays queued until remove().
    const Entry* next(MemoryUse use, base::InstantMs now) const {
        const Entry *first = nullptr, *first_small = nullptr;
        const auto prefer = [now](const Entry*& to, const Entry& entry) {
            if (to == nullptr || before(entry, *to, now)) to = &entry;
        };
        for (const auto& [ticket, entry] : waiting_) {
            prefer(first, entry);
            if (rules_.small(entry.kib)) prefer(first_small, entry);
        }
        if (first_small != nullptr && rules_.fits_beside_large(use, first_small->kib))
            return first_small;
        return first != nullptr && rules_.fits(use, first->kib) ? first : nullptr;
    }

  private:
    static constexpr base::InstantMs overdue_ms = 15'000;

    static bool before(const Entry& a, const Entry& b, base::InstantMs now) {
        const auto waited_a = now - a.since, waited_b = now - b.since;
        if (std::max(waited_a, waited_b) >= overdue_ms) return a.ticket < b.ticket;
        return (waited_a + 1) * b.kib > (waited_b + 1) * a.kib;
    }

    const MemoryRules rules_;
    std::map<Ticket, Entry> waiting_;
    Ticket last_ = 0;
};

}  // namespace io
