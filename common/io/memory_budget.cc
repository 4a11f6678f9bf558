#include "common/io/memory_budget.h"

namespace io {

MemoryHold MemoryBudget::reserve(size_t bytes) {
    if (contended()) return {};
    const uint32_t kib = MemoryRules::kib(bytes);
    auto use = used_.load();
    do {
        if (!rules_.fits(use, kib)) return {};
    } while (!used_.compare_exchange_weak(use, rules_.with(use, kib)));
    total_kib_.fetch_add(kib, std::memory_order_relaxed);
    return {*this, kib};
}

MemoryHold MemoryBudget::charge(size_t bytes) {
    const uint32_t kib = MemoryRules::kib(bytes);
    auto use = used_.load();
    while (!used_.compare_exchange_weak(use, rules_.with(use, kib))) continue;
    return {*this, kib};
}

std::unique_ptr<MemoryBudget::Wait> MemoryBudget::wait(size_t bytes, Shard& shard,
                                                       Granted granted) {
    auto waiter = std::make_shared<Waiter>(Waiter{shard, std::move(granted)});
    Queue::Ticket ticket = 0;
    {
        const std::scoped_lock lock(mutex_);
        ++waiting_;
        ticket = queue_.add(waiter, MemoryRules::kib(bytes), monotonic_clock());
    }
    auto wait = std::make_unique<Wait>(*this, std::move(waiter), ticket);
    grant();
    return wait;
}

void MemoryBudget::shrink(uint32_t from_kib, uint32_t to_kib) {
    auto use = used_.load();
    while (!used_.compare_exchange_weak(use, rules_.with(rules_.without(use, from_kib), to_kib)))
        continue;
    if (contended()) grant();
}

void MemoryHold::shrink(size_t bytes) {
    const uint32_t kib = MemoryRules::kib(bytes);
    if (budget_ != nullptr && kib < kib_) budget_->shrink(std::exchange(kib_, kib), kib);
}

void MemoryBudget::cancel(Waiter& waiter, Queue::Ticket ticket) {
    waiter.cancelled = true;
    {
        const std::scoped_lock lock(mutex_);
        if (!queue_.remove(ticket)) return;
        --waiting_;
    }
    grant();  // later waiters may fit now
}

void MemoryBudget::grant() {
    for (;;) {
        auto [waiter, hold] = take_next();
        if (waiter == nullptr) return;
        auto& shard = waiter->shard;
        shard.post([waiter = std::move(waiter), hold = std::move(hold)]() mutable {
            if (!waiter->cancelled) waiter->granted(std::move(hold));
        });
    }
}

std::pair<std::shared_ptr<MemoryBudget::Waiter>, MemoryHold> MemoryBudget::take_next() {
    const std::scoped_lock lock(mutex_);
    const auto now = monotonic_clock();
    auto use = used_.load();
    const Queue::Entry* next = nullptr;
    do {
        next = queue_.next(use, now);
        if (next == nullptr) return {};
    } while (!used_.compare_exchange_weak(use, rules_.with(use, next->kib)));
    const uint32_t kib = next->kib;
    auto waiter = next->waiter;
    queue_.remove(next->ticket);
    --waiting_;
    total_kib_.fetch_add(kib, std::memory_order_relaxed);
    return {std::move(waiter), MemoryHold(*this, kib)};
}

}  // namespace io
