#include "broker/replicas/awaited_elections.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace broker {

namespace {

/// Longer than it takes to elect an active controller and for it to fence the broker.
constexpr std::chrono::milliseconds kElectionWaitTimeout{500};

}  // namespace

void AwaitedElections::lost(base::BrokerId id) {
    if (stopped_ || timed_out_ || !image_->active(id)) return;
    lost_.insert(id);
    any_ = true;
    // Don't restart the timer: a flapping broker would hold up the requests forever.
    if (timer_) return;
    timer_ = home_.after(kElectionWaitTimeout, [this] {
        timed_out_ = true;
        lost_.clear();
        release_waiters();
    });
}

void AwaitedElections::found(base::BrokerId id) {
    if (lost_.erase(id) > 0) release_waiters();
}

void AwaitedElections::changed(metadata::ImagePtr image) {
    image_ = std::move(image);
    timed_out_ = false;
    if (std::erase_if(lost_, [this](base::BrokerId id) { return !image_->active(id); }) > 0)
        release_waiters();
}

void AwaitedElections::stop() {
    stopped_ = true;
    lost_.clear();
    release_waiters();
}

void AwaitedElections::release_waiters() {
    any_ = !lost_.empty();
    if (lost_.empty()) timer_.reset();
    for (auto& waiter : std::exchange(waiting_, {})) wait(std::move(waiter));
}

void AwaitedElections::wait(Waiter waiter) {
    const bool awaited = std::ranges::any_of(
        waiter.leaders, [this](base::BrokerId leader) { return lost_.contains(leader); });
    if (awaited && waiting_.size() < kMaxWaiting) waiting_.push_back(std::move(waiter));
    else waiter.on->run(std::move(waiter.done));
}

void AwaitedElections::when_over(std::set<base::BrokerId> leaders, io::Shard& here,
                                 base::Function<void()> done) {
    home_.run([this, waiter = Waiter{std::move(leaders), &here, std::move(done)}]() mutable {
        wait(std::move(waiter));
    });
}

bool has_successor(const metadata::Partition& p) { return p.isr.size() + p.elr.size() > 1; }

}  // namespace broker
