#include "broker/audit/trail.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/kafka/records/builder.h"
#include "common/metadata/features.h"
#include "spdlog/spdlog.h"

namespace broker::audit {

namespace {

/// Leaves space for one more record of maximum size below the topic's max.message.bytes.
constexpr size_t kFullBatchBytes = 256 << 10;
constexpr uint64_t kAllWaiters = std::numeric_limits<uint64_t>::max();

void log_unwritten(Queue& queue) {
    for (const auto& record : queue.records())
        spdlog::info("audit record not written before shutdown: {}", record.value);
    queue.pop(queue.records().size());
}

}  // namespace

Trail::Trail(int32_t broker, base::TimestampMs started, Queue::Limits limits) {
    for (size_t i = 0; i < kCategories; ++i)
        queues_.emplace_back(static_cast<Category>(i), broker, started, limits);
}

Trail::~Trail() {
    for (Queue& queue : queues_) {
        log_unwritten(queue);  // frees space for the window's summary records
        queue.end_window();
        log_unwritten(queue);
    }
}

void Trail::record(const metadata::Image& image, Event event, base::InstantMs now) {
    if (!metadata::audit_served(image)) return;
    clip(event);
    const std::lock_guard lock(mutex_);
    Queue& to = queue(category_of(event));
    const bool was_empty = to.records().empty();
    to.add(std::move(event), now);
    if (was_empty && !to.records().empty() && wake_) wake_();
}

void Trail::after_changes_written(base::InstantMs now, base::Function<void()> done) {
    const std::lock_guard lock(mutex_);
    const Queue& changes = queue(Category::changes);
    if (!wake_ || stalled_ || changes.records().empty()) return done();
    waiters_.push_back(
        {changes.written() + changes.records().size(), now + kMaxWaitMs, std::move(done)});
}

void Trail::release_waiters(uint64_t written) {
    for (; !waiters_.empty() && waiters_.front().written <= written; waiters_.pop_front())
        waiters_.front().done();
}

std::array<Counts, kCategories> Trail::counts() const {
    const std::lock_guard lock(mutex_);
    std::array<Counts, kCategories> out;
    std::ranges::transform(queues_, out.begin(), &Queue::counts);
    return out;
}

void Trail::set_writer(base::Function<void()> wake) {
    const std::lock_guard lock(mutex_);
    wake_ = std::move(wake);
    if (!wake_) release_waiters(kAllWaiters);
}

std::optional<Trail::Batch> Trail::next_batch(Category category) const {
    const std::lock_guard lock(mutex_);
    const auto& records = queues_[static_cast<size_t>(category)].records();
    if (records.empty()) return std::nullopt;
    kafka::BatchBuilder builder;
    for (const auto& record : records) {
        kafka::NewRecord added;
        added.timestamp = record.time;
        added.value = base::as_bytes(record.value);
        builder.add(added);
        if (builder.size() >= kFullBatchBytes) break;
    }
    const auto count = static_cast<size_t>(builder.count());
    return Batch{std::move(builder).build(), count};
}

void Trail::written(Category category, size_t records) {
    const std::lock_guard lock(mutex_);
    queue(category).pop(records);
    if (category != Category::changes) return;
    stalled_ = false;
    release_waiters(queue(category).written());
}

void Trail::tick(base::InstantMs now) {
    const std::lock_guard lock(mutex_);
    for (Queue& queue : queues_) queue.tick(now);
    if (waiters_.empty() || now < waiters_.front().deadline) return;
    stalled_ = true;
    release_waiters(kAllWaiters);
}

void Trail::end_windows() {
    const std::lock_guard lock(mutex_);
    for (Queue& queue : queues_) queue.end_window();
}

bool Trail::empty() const {
    const std::lock_guard lock(mutex_);
    return std::ranges::all_of(queues_, [](const Queue& queue) { return queue.records().empty(); });
}

}  // namespace broker::audit
