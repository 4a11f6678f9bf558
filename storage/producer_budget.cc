#include "storage/producer_budget.h"

#include <algorithm>

namespace storage {

ProducerBudget& ProducerBudget::of_process() {
    static constinit ProducerBudget budget;
    return budget;
}

void ProducerBudget::Usage::set(size_t producers) {
    if (producers == producers_) return;
    // A negative difference wraps around, and so does the sum.
    of_process().producers_.fetch_add(producers - producers_, std::memory_order_relaxed);
    producers_ = producers;
}

/// A partition may take four times what is still free. So one alone gets 80 % of the budget, and
/// the largest partitions are the first to forget producers.
bool ProducerBudget::Usage::is_excessive() const {
    constexpr uint64_t times_free = 4;
    if (producers_ <= min_per_partition) return false;
    const ProducerBudget& budget = of_process();
    const uint64_t size = budget.size();
    return producers_ * bytes_per_producer / times_free > size - std::min(budget.used(), size);
}

void ProducerBudget::reset(uint64_t bytes) {
    size_.store(bytes, std::memory_order_relaxed);
    newest_forgotten_.store(-1, std::memory_order_relaxed);
}

uint64_t ProducerBudget::used() const {
    return producers_.load(std::memory_order_relaxed) * bytes_per_producer;
}

void ProducerBudget::note_forgotten(base::TimestampMs seen) {
    base::TimestampMs newest = newest_forgotten();
    while (newest < seen && !newest_forgotten_.compare_exchange_weak(newest, seen)) {
    }
}

}  // namespace storage
