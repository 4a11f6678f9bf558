#include "broker/registry/replayer.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/backoff.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"
#include "spdlog/spdlog.h"

namespace broker::schemas {

namespace {

constexpr base::Backoff kReadBackoff{.initial_ms = 5, .max_ms = 1000};
constexpr std::chrono::milliseconds kQueryRetryPause{20};
constexpr size_t kMaxSchemaBatchBytes = size_t{64} << 20;
constexpr base::InstantMs kWarnAfterMs = 30'000;
constexpr base::InstantMs kAllWaiters = std::numeric_limits<base::InstantMs>::max();

/// A record that the state rejects is skipped, as it is on every other broker.
base::Status apply_batch(const kafka::BatchView& batch, registry::State& state) {
    const auto codec = batch.codec();
    if (!batch.crc_ok() || !codec)
        return base::data_loss(
            fmt::format("the batch at offset {} is corrupt", batch.base_offset()));
    // A link copies the batches of another registry, which may have compressed them.
    if (batch.control() || batch.count() == 0) return base::ok();
    kafka::Decompressed plain;
    if (batch.compressed()) {
        ASSIGN_OR_RETURN(plain, kafka::decompress(*codec, batch.records(), kMaxSchemaBatchBytes));
    }
    kafka::RecordReader reader(batch, batch.compressed() ? plain.bytes() : batch.records());
    while (reader.next()) {
        const kafka::Record& record = reader.record();
        std::optional<std::string_view> value;
        if (record.value) value = base::as_text(*record.value);
        const auto status = state.apply(base::as_text(record.key.value_or(base::View())), value);
        if (!status.ok())
            spdlog::warn("[schema registry] skipped the record at offset {}: {}", record.offset,
                         base::message(status));
    }
    return base::ok();
}

}  // namespace

Replayer::Replayer(io::Shard& shard, Log& log, Offload offload, Observer observer)
    : shard_(shard),
      log_(log),
      offload_(std::move(offload)),
      observer_(std::move(observer)),
      view_{.state = state_.snapshot()} {}

void Replayer::start() { read(); }

void Replayer::stop() {
    stopped_ = true;
    read_timer_.reset();
    query_timer_.reset();
    deadline_timer_.reset();
    fail_waiters(base::unavailable("the broker is stopping"), kAllWaiters);
}

void Replayer::read() {
    read_timer_.reset();
    log_.read(view_.end, view_.generation,
              [this](base::Result<Log::Chunk> chunk) { on_read(std::move(chunk)); });
}

void Replayer::on_read(base::Result<Log::Chunk> chunk) {
    if (absl::IsOutOfRange(chunk.status()) && view_.end > 0) {
        reset();
        return read();
    }
    if (!chunk.ok()) return read_later(chunk.status());
    view_.generation = chunk->generation;
    if (chunk->batches.empty()) return on_replayed({view_.state, view_.end}, chunk->high_watermark);
    offload_([this, chunk = *std::move(chunk), from = view_.end] {
        shard_.post([this, replayed = replay(chunk.batches, from),
                     high_watermark = chunk.high_watermark]() mutable {
            if (!stopped_) on_replayed(std::move(replayed), high_watermark);
        });
    });
}

void Replayer::read_later(const base::Status& cause) {
    last_error_ = cause;
    const base::InstantMs since = failing_since_.value_or(shard_.now());
    failing_since_ = since;
    if (shard_.now() - since >= kWarnAfterMs && !std::exchange(warned_, true))
        spdlog::warn("[schema registry] its topic can't be read, only known schemas are served: {}",
                     base::message(cause));
    read_timer_ = shard_.after(std::chrono::milliseconds(kReadBackoff.delay_ms(read_failures_++)),
                               [this] { read(); });
}

Replayer::Replayed Replayer::replay(base::View batches, base::Offset from) {
    Replayed out{.state = nullptr, .end = from};
    while (const auto batch = kafka::take_batch(batches)) {
        if (batch->next_offset() <= out.end) continue;
        out.status = apply_batch(*batch, state_);
        if (!out.status.ok()) break;
        out.end = batch->next_offset();
        out.batches.push_back({batch->base_offset(), batch->crc()});
    }
    out.state = state_.snapshot();
    return out;
}

void Replayer::on_replayed(Replayed replayed, base::Offset high_watermark) {
    const bool loads = !view_.loaded && replayed.end >= high_watermark;
    if (loads || replayed.end > view_.end) {
        view_.state = std::move(replayed.state);
        view_.end = replayed.end;
        view_.loaded = view_.loaded || loads;
        if (loads)
            spdlog::info("[schema registry] loaded {} schemas up to offset {}",
                         view_.state->counts().schemas, view_.end);
        observer_(view_, replayed.batches);
        release_waiters();
    }
    if (!replayed.status.ok()) return read_later(replayed.status);
    if (std::exchange(warned_, false)) spdlog::info("[schema registry] its topic is read again");
    read_failures_ = 0;
    failing_since_.reset();
    read();
}

void Replayer::reset() {
    spdlog::warn("[schema registry] its topic may have lost records below offset {}: reloading",
                 view_.end);
    state_ = registry::State();
    view_ = {.state = state_.snapshot(), .resets = view_.resets + 1};
    observer_(view_, {});
}

void Replayer::catch_up(Done done, Fallback without_leader) {
    if (stopped_) return done(base::unavailable("the broker is stopping"));
    waiters_.push_back({std::move(done), shard_.now() + kCatchUpTimeoutMs, queries_ + 1});
    if (without_leader) {
        const auto waiter = std::prev(waiters_.end());
        waiter->without_leader = std::move(without_leader);
        waiter->leader_timer = shard_.after(std::chrono::milliseconds(kLeaderTimeoutMs),
                                            [this, waiter] { fall_back(waiter); });
    }
    if (waiters_.size() == 1) watch_deadlines();
    query_end();
}

void Replayer::query_end() {
    if (querying_ || waiters_.empty() || waiters_.back().end) return;
    querying_ = true;
    ++queries_;
    log_.find_end([this](const base::Result<base::Offset>& end) { on_end(end); });
}

void Replayer::on_end(const base::Result<base::Offset>& end) {
    if (!end.ok()) {
        last_error_ = end.status();
        query_timer_ = shard_.after(kQueryRetryPause, [this] {
            querying_ = false;
            query_end();
        });
        if (absl::IsFailedPrecondition(end.status())) fail_waiters(end.status(), kAllWaiters);
        return;
    }
    querying_ = false;
    last_error_ = base::ok();
    for (Waiter& waiter : waiters_)
        if (!waiter.end && waiter.query <= queries_) waiter.end = *end;
    if (!view_.loaded && view_.end >= *end) {
        view_.loaded = true;
        observer_(view_, {});
    }
    // The leader is back, so the backoff must not delay the waiters.
    if (read_timer_ && view_.end < *end) read();
    release_waiters();
    query_end();
}

void Replayer::fall_back(std::list<Waiter>::iterator waiter) {
    if (waiter->end || !view_.loaded) return;
    Fallback without_leader = std::move(waiter->without_leader);
    waiters_.erase(waiter);
    without_leader(view_.state);
}

void Replayer::release_waiters() {
    while (!waiters_.empty()) {
        const std::optional<base::Offset> end = waiters_.front().end;
        if (!end || *end > view_.end) return;
        Done done = std::move(waiters_.front().done);
        waiters_.pop_front();
        done(view_.state);
    }
}

void Replayer::fail_waiters(const base::Status& error, base::InstantMs due_by) {
    std::vector<Done> due;
    for (; !waiters_.empty() && waiters_.front().deadline <= due_by; waiters_.pop_front())
        due.push_back(std::move(waiters_.front().done));
    for (Done& done : due) done(error);
}

void Replayer::watch_deadlines() {
    if (waiters_.empty()) return;
    const std::chrono::milliseconds left(waiters_.front().deadline - shard_.now());
    deadline_timer_ = shard_.after(left, [this] {
        const std::string cause = last_error_.ok() ? "" : ": " + base::message(last_error_);
        fail_waiters(absl::DeadlineExceededError(
                         "this broker could not catch up with the leader of its topic" + cause),
                     shard_.now());
        watch_deadlines();
    });
}

}  // namespace broker::schemas
