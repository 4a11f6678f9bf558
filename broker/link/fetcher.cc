#include "broker/link/fetcher.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/backoff.h"

namespace broker::linking {

namespace {

constexpr int32_t kFetchMaxWaitMs = 500;
/// Also bounds how long one response keeps the shard from its clients.
constexpr int64_t kFetchMaxBytes = 8 << 20;
/// Copying goes at the pace of the disk and the followers. Above the bound for all partitions, each
/// fetches again only when everything is committed.
constexpr uint64_t kMaxUncommittedBytes = 16 << 20;
constexpr uint64_t kMaxUncommittedBytesOfAll = 64 << 20;
constexpr base::Backoff kHeldBackWait{.initial_ms = 2, .max_ms = 50};
constexpr int64_t kProbeIntervalMs = 1000;
/// The debt that partitions that keep up may run up under a rate limit.
constexpr int64_t kRateCreditMs = 500;
constexpr int64_t kNoProgressDelayMs = 100;

}  // namespace

void Fetcher::assign(LedCopies copies) {
    copies_ = std::move(copies);
    if (!in_flight_ && !delay_) fetch();
}

bool Fetcher::is_overdue() const {
    return in_flight_ && deps_.shard.now() - sent_at_ > links::Lag::silence_ms;
}

void Fetcher::fetch() {
    const base::InstantMs now = deps_.shard.now();
    const int64_t debt_ms =
        deps_.rate_limits.spend(deps_.link_id, deps_.max_bytes_per_second, 0, now);
    if (const int64_t wait_ms = debt_ms - (lane_.catching_up ? 0 : kRateCreditMs); wait_ms > 0)
        return fetch_after(wait_ms);
    Request request = select();
    const int64_t held_back_ms = kHeldBackWait.delay_ms(held_back_rounds_);
    held_back_rounds_ = request.holds_back ? held_back_rounds_ + 1 : 0;
    if (request.copies.empty()) {
        if (request.holds_back) fetch_after(held_back_ms);
        return;
    }
    if (!request.has_starved || now - probed_at_ < kProbeIntervalMs) {
        const int32_t max_wait_ms =
            request.holds_back ? static_cast<int32_t>(held_back_ms) : kFetchMaxWaitMs;
        return send(std::move(request), session_, max_wait_ms);
    }
    probed_at_ = now;
    Request probe;
    for (size_t i = 0; i < request.copies.size(); ++i) {
        if (!request.copies[i]->copy.is_starved()) continue;
        probe.copies.push_back(request.copies[i]);
        probe.wanted.push_back(request.wanted[i]);
    }
    send(std::move(probe), probes_, 0);
}

Fetcher::Request Fetcher::select() {
    const base::InstantMs now = deps_.shard.now();
    const uint64_t max_uncommitted =
        std::exchange(uncommitted_bytes_, 0) > kMaxUncommittedBytesOfAll ? 0 : kMaxUncommittedBytes;
    Request request;
    request.copies.reserve(copies_.size());
    request.wanted.reserve(copies_.size());
    for (const auto& led : copies_) {
        auto* const partition = find_leader(deps_.partitions, *led);
        if (partition == nullptr) continue;
        const LeaderLog log(*partition);
        if (!is_ready(*led, log, now)) continue;
        const uint64_t uncommitted = led->copy.uncommitted_bytes(log);
        uncommitted_bytes_ += uncommitted;
        if (uncommitted > max_uncommitted) {
            request.holds_back = true;
            continue;
        }
        request.has_starved = request.has_starved || led->copy.is_starved();
        request.copies.push_back(led);
        request.wanted.push_back(
            {led->id, led->topic, led->copy.leader().topic_id, led->copy.fetch_from(log)});
    }
    return request;
}

bool Fetcher::is_ready(const LedCopy& led, const links::CopyLog& log, base::InstantMs now) const {
    return led.is_fetching() && led.copy.leader().broker == lane_.broker &&
           led.copy.need(log, now) == links::PartitionCopy::Need::records;
}

void Fetcher::send(Request request, links::FetchSession& session, int32_t max_wait_ms) {
    kafka::FetchRequest message = session.request(request.wanted);
    message.max_wait_ms = max_wait_ms;
    message.min_bytes = 1;
    const int64_t rate = deps_.max_bytes_per_second;
    message.max_bytes = static_cast<int32_t>(
        rate > 0 ? std::clamp<int64_t>(rate / 4, 1, kFetchMaxBytes) : kFetchMaxBytes);
    in_flight_ = true;
    sent_at_ = deps_.shard.now();
    deps_.client.call<kafka::FetchResponse>(
        lane_.broker, std::move(message),
        [this, &session, request = std::move(request)](const auto& reply) {
            in_flight_ = false;
            if (reply.ok()) return receive(request, session, *reply);
            session.reset();
            fail(request, reply.status());
        },
        {.versions = session.versions(),
         .wait = std::chrono::milliseconds(max_wait_ms),
         .lane = lane_.catching_up ? 2 : 1});
}

void Fetcher::receive(const Request& request, links::FetchSession& session,
                      const kafka_client::Reply<kafka::FetchResponse>& reply) {
    const auto results = session.receive(reply.response);
    const base::InstantMs now = deps_.shard.now();
    const base::TimestampMs wall = io::wall_clock();
    int64_t received_bytes = 0;
    bool moved = false;
    for (size_t i = 0; i < results.size(); ++i) {
        const auto& fetched = results[i];
        if (!fetched) continue;
        received_bytes += static_cast<int64_t>(fetched->records.size());
        LedCopy& led = *request.copies[i];
        auto* const partition = find_leader(deps_.partitions, led);
        if (partition == nullptr) continue;
        LeaderLog log(*partition, &reply.body);
        const auto is_current = [&, &wanted = request.wanted[i]] {
            return is_ready(led, log, now) && led.copy.fetch_from(log) == wanted.from &&
                   led.copy.leader().topic_id == wanted.source_topic_id;
        };
        if (is_current()) led.unreported_bytes += led.copy.on_fetched(*fetched, log, now, wall);
        moved = moved || (!fetched->records.empty() && !is_current());
    }
    deps_.rate_limits.spend(deps_.link_id, deps_.max_bytes_per_second, received_bytes, now);
    if (moved) held_back_rounds_ = 0;
    // The source would return the same useless bytes at once.
    if (received_bytes > 0 && !moved) return fetch_after(kNoProgressDelayMs);
    fetch();
}

void Fetcher::fail(const Request& request, const base::Status& status) {
    for (const auto& led : request.copies)
        if (led->copy.leader().broker == lane_.broker)
            led->copy.on_error(base::message(status), deps_.shard.now());
}

void Fetcher::fetch_after(int64_t delay_ms) {
    delay_ = deps_.shard.after(std::chrono::milliseconds(delay_ms), [this] {
        const auto spent = std::move(delay_);
        fetch();
    });
}

}  // namespace broker::linking
