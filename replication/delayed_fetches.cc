#include "replication/delayed_fetches.h"

#include <utility>

namespace replication {

uint64_t DelayedFetches::add(base::Offset offset, base::Function<void()> wake, bool committed) {
    const uint64_t key = ++last_key_;
    auto& in = committed ? committed_ : uncommitted_;
    positions_.emplace(key, Position{&in, in.emplace(offset, Fetch{key, std::move(wake)})});
    return key;
}

void DelayedFetches::cancel(uint64_t key) {
    const auto found = positions_.find(key);
    if (found == positions_.end()) return;
    found->second.in->erase(found->second.at);
    positions_.erase(found);
}

void DelayedFetches::wake_below(base::Offset end, Fetches& in, Woken& out) {
    while (!in.empty() && in.begin()->first < end) {
        positions_.erase(in.begin()->second.key);
        out.fetches_.insert(out.fetches_.end(), in.extract(in.begin()));
    }
}

void DelayedFetches::wake_all(Woken& out) {
    positions_.clear();
    out.fetches_.merge(uncommitted_);
    out.fetches_.merge(committed_);
}

void DelayedFetches::Woken::run() {
    for (auto& [offset, fetch] : fetches_) fetch.wake();
}

}  // namespace replication
