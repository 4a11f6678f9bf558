#include "broker/audit/queue.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "spdlog/fmt/fmt.h"

namespace broker::audit {

namespace {

std::string source_key(const Client& client) { return client.address + " " + client.principal; }

/// Equal for events that differ only in time and details. Client-chosen text is length-prefixed.
std::string fold_key(const Event& event) {
    const Client& client = event.client;
    return fmt::format("{} {} {} {} {} {} {}:{}{}:{}{}", name(event.outcome),
                       static_cast<int>(event.error), event.operation, event.resource_type,
                       client.address, client.listener, client.principal.size(), client.principal,
                       client.client_id.size(), client.client_id, event.resource);
}

}  // namespace

Queue::Queue(Category category, int32_t broker, base::TimestampMs started, Limits limits)
    : category_(category),
      broker_(broker),
      id_prefix_(fmt::format("{}-{}-{}-", broker, started, static_cast<int>(category))),
      limits_(limits),
      dropped_{.outcome = Outcome::dropped,
               .count = 0,
               .details = {{"category", std::string(name(category))}}} {}

void Queue::add(Event event, base::InstantMs now) {
    tick(now);
    if (!window_end_) window_end_ = now + kWindowMs;
    if (category_ != Category::changes) return fold(std::move(event));
    if (push(event)) ++counts_.recorded;
    else drop(event);
}

void Queue::fold(Event event) {
    std::string key = fold_key(event);
    const size_t bytes = size_bytes(event);
    if (const auto known = seen_.find(key); known != seen_.end()) {
        Repeats& repeats = known->second;
        if (bytes > repeats.charged_bytes && !charge(event.client, bytes - repeats.charged_bytes))
            return drop(event);
        repeats.charged_bytes = std::max(repeats.charged_bytes, bytes);
        event.count = repeats.last.count + 1;
        repeats.last = std::move(event);
        ++counts_.folded;
        return;
    }
    if (!charge(event.client, bytes) || !push(event)) return drop(event);
    ++counts_.recorded;
    event.count = 0;
    seen_.emplace(std::move(key), Repeats{std::move(event), bytes});
}

bool Queue::charge(const Client& client, size_t bytes) {
    if (window_bytes_ + bytes > limits_.window_bytes) return false;
    std::string source = source_key(client);
    const auto known = source_bytes_.find(source);
    const size_t total = bytes + (known == source_bytes_.end() ? 0 : known->second);
    if (total > limits_.source_bytes) return false;
    source_bytes_[std::move(source)] = total;
    window_bytes_ += bytes;
    return true;
}

bool Queue::push(const Event& event) {
    if (counts_.queued_bytes >= limits_.queued_bytes) return false;
    const std::string id = id_prefix_ + std::to_string(written_ + records_.size());
    records_.push_back({event.time, to_json(event, broker_, id)});
    counts_.queued_bytes += records_.back().value.size();
    return true;
}

void Queue::drop(const Event& event) {
    counts_.dropped += event.count;
    dropped_.count += event.count;
    dropped_.time = std::max(dropped_.time, event.time);
}

void Queue::tick(base::InstantMs now) {
    if (window_end_ && now >= *window_end_) end_window();
}

void Queue::end_window() {
    for (const auto& [key, repeats] : seen_)
        if (repeats.last.count > 0 && !push(repeats.last)) drop(repeats.last);
    const bool reported = dropped_.count == 0 || push(dropped_);
    seen_.clear();
    source_bytes_.clear();
    window_bytes_ = 0;
    if (!reported) return;  // the window stays due, so that the next tick tries again
    dropped_.count = 0;
    window_end_.reset();
}

void Queue::pop(size_t count) {
    CHECK(count <= records_.size());
    for (size_t i = 0; i < count; ++i) {
        counts_.queued_bytes -= records_.front().value.size();
        records_.pop_front();
    }
    written_ += count;
}

}  // namespace broker::audit
