#include "broker/shard/topic_waits.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace broker {

namespace {

/// The metadata of healthy nodes rarely lags by this much.
constexpr base::InstantMs kMaxTopicWaitMs = 500;

}  // namespace

bool TopicWaits::may_wait(Since since) const {
    return !stopped_ && (!since || shard_.now() - *since < kMaxTopicWaitMs);
}

void TopicWaits::wait(Since since, base::Function<void(Since)> retry) {
    waiting_.push_back({since.value_or(shard_.now()), std::move(retry)});
    if (!timer_) arm();
}

void TopicWaits::on_new_image() {
    if (!waiting_.empty()) run_all();
}

void TopicWaits::stop() {
    stopped_ = true;
    run_all();
}

/// Requests that must keep waiting enqueue themselves again, in the same order.
void TopicWaits::run_all() {
    timer_.reset();
    for (auto& waiting : std::exchange(waiting_, {})) waiting.retry(waiting.since);
}

void TopicWaits::arm() {
    const auto due = waiting_.front().since + kMaxTopicWaitMs;
    const std::chrono::milliseconds left(std::max<base::InstantMs>(due - shard_.now(), 0));
    timer_ = shard_.after(left, [this] {
        const auto fired = std::move(timer_);
        run_all();
    });
}

}  // namespace broker
