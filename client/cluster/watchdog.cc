#include "client/cluster/watchdog.h"

#include <algorithm>
#include <utility>

#include "client/cluster/clock.h"

namespace client {

Watchdog::Watchdog(std::shared_ptr<Links> links, std::function<void()> wake)
    : links_(std::move(links)), wake_(std::move(wake)) {}

Watchdog::~Watchdog() {
    for (const auto& probe : probes_)
        if (const auto call = probe.lock()) call->cancel();
    while (finished_->count() < started_) finished_->wait(started_ - 1, monotonic_ms() + 1000);
}

base::InstantMs Watchdog::probe(base::InstantMs interval_ms, base::InstantMs now) {
    const auto [address, next_at] = links_->next_probe(interval_ms, now);
    if (!address) return next_at;
    std::erase_if(probes_, [](const auto& probe) { return probe.expired(); });
    probes_.push_back(
        links_->probe(*address, [wake = wake_, finished = finished_](bool any_isolated) {
            if (any_isolated) wake();
            finished->notify();
        }));
    ++started_;
    return next_at;
}

bool Watchdog::refresh() {
    const auto before = std::exchange(isolated_, links_->isolated());
    return !std::ranges::includes(before, isolated_);
}

}  // namespace client
