#include "broker/replicas/awaited_elections.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace broker {

namespace {

/// Longer than it takes to elect an active controller and for it to fence the broker.
constexpr std::chrono::milliseconds kLongestElection{500};

}  // namespace

void AwaitedElections::lost(base::BrokerId id) {
    if (stopped_ || in_vain_ || !image_->active(id)) return;
    lost_.insert(id);
    any_ = true;
    // Don't restart the timer: a flapping broker would hold up the requests forever.
    if (patience_) return;
    patience_ = home_.after(kLongestElection, [this] {
        in_vain_ = true;
        lost_.clear();
        look();
    });
}

void AwaitedElections::found(base::BrokerId id) {
    if (lost_.erase(id) > 0) look();
}

void AwaitedElections::changed(metadata::ImagePtr image) {
    image_ = std::move(image);
    in_vain_ = false;
    if (std::erase_if(lost_, [this](base::BrokerId id) { return !image_->active(id); }) > 0) look();
}

void AwaitedElections::stop() {
    stopped_ = true;
    lost_.clear();
    look();
}

void AwaitedElections::look() {
    any_ = !lost_.empty();
    if (lost_.empty()) patience_.reset();
    for (auto& one : std::exchange(waiting_, {})) wait(std::move(one));
}

void AwaitedElections::wait(Waiting one) {
    const bool awaited = std::ranges::any_of(
        one.leaders, [this](base::BrokerId leader) { return lost_.contains(leader); });
    if (awaited && waiting_.size() < kMostWaiting) waiting_.push_back(std::move(one));
    else one.on->run(std::move(one.done));
}

void AwaitedElections::when_over(std::set<base::BrokerId> leaders, io::Shard& here,
                                 base::Function<void()> done) {
    home_.run([this, one = Waiting{std::move(leaders), &here, std::move(done)}]() mutable {
        wait(std::move(one));
    });
}

bool has_successor(const metadata::Partition& p) { return p.isr.size() + p.elr.size() > 1; }

}  // namespace broker
