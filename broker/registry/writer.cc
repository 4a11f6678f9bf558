#include "broker/registry/writer.h"

#include <utility>

#include "common/base/contains.h"
#include "common/kafka/records/builder.h"

namespace broker::schemas {

namespace {

constexpr std::chrono::milliseconds kResendPause{20};
constexpr std::chrono::milliseconds kGiveWayPause{25};
constexpr base::Offset kGiveWayEvery = 32;
constexpr base::InstantMs kStarvingMs = 100;

base::Bytes batch_after(const View& view, const std::vector<registry::Record>& records,
                        base::TimestampMs now) {
    kafka::BatchBuilder builder({.base_offset = view.end, .leader_epoch = view.generation});
    for (const registry::Record& record : records) {
        std::optional<base::View> value;
        if (record.value) value = base::as_bytes(*record.value);
        builder.add({.timestamp = now, .key = base::as_bytes(record.key), .value = value});
    }
    return std::move(builder).build();
}

base::Status unknown_outcome(const std::string& cause) {
    return absl::DeadlineExceededError("the change may or may not have been applied: " + cause);
}

}  // namespace

Writer::Writer(io::Shard& shard, Log& log, const View& view,
               std::function<base::TimestampMs()> clock)
    : shard_(shard), log_(log), view_(view), clock_(std::move(clock)) {}

void Writer::write(const std::string& user, Decide decide, Done done) {
    if (stopped_) return done(base::unavailable("the broker is stopping"));
    if (!waiting_.has_room(user, kMaxWaiting))
        return done(base::unavailable("too many changes are waiting; try again"));
    waiting_.push(user, {std::move(decide), std::move(done), shard_.now() + kTimeoutMs});
    if (current_) return;
    begin_next();
    advance();
}

void Writer::begin_next() {
    current_ = waiting_.pop();
    current_since_ = shard_.now();
    if (stopped_) return;
    const std::chrono::milliseconds left(current_->deadline - shard_.now());
    deadline_timer_ = shard_.after(left, [this] { expire(); });
}

void Writer::stop() {
    stopped_ = true;
    pause_.reset();
    if (proposal_) finish(unknown_outcome("the broker is stopping"));
    while (current_) finish(base::unavailable("the broker is stopping"));
}

void Writer::advance() {
    if (stopped_ || !current_ || deciding_ || sending_ || pause_) return;
    if (proposal_) return send();
    if (!view_.loaded || view_.end < committed_end_ || gives_way()) return;
    deciding_ = true;
    current_->decide(view_.state, [this, change = finished_,
                                   view = view_](base::Result<registry::api::Outcome> outcome) {
        deciding_ = false;
        if (change == finished_) {
            if (outcome.ok() && !outcome->records.empty()) propose(*std::move(outcome), view);
            else finish(std::move(outcome));
        }
        advance();
    });
}

/// The broker that leads the partition sees each commit first, and would win every race. So at
/// offsets that all brokers agree on, they pause for the changes that have been losing.
bool Writer::gives_way() {
    if ((view_.end + 1) % kGiveWayEvery != 0 || view_.end == gave_way_at_ ||
        shard_.now() - current_since_ >= kStarvingMs)
        return false;
    gave_way_at_ = view_.end;
    pause_ = shard_.after(kGiveWayPause, [this] {
        pause_.reset();
        advance();
    });
    return true;
}

void Writer::propose(registry::api::Outcome outcome, const View& decided_on) {
    if (decided_on.end != view_.end || decided_on.resets != view_.resets) {
        ++conflicts_;
        return;
    }
    base::Bytes batch = batch_after(view_, outcome.records, clock_());
    const BatchId id{view_.end, kafka::BatchView(batch).crc()};
    proposal_ = {std::move(outcome), std::move(batch), id};
}

/// Repeating it is safe: only one batch can ever be committed at its offset.
void Writer::send() {
    if (!proposal_) return;
    sending_ = true;
    log_.append(proposal_->batch, [this, id = proposal_->id](const base::Status& status) {
        sending_ = false;
        if (proposal_ && proposal_->id == id) on_appended(status);
        advance();
    });
}

void Writer::on_appended(const base::Status& status) {
    if (status.ok() && proposal_) {
        committed_end_ = kafka::BatchView(proposal_->batch).next_offset();
        return finish(std::move(proposal_->outcome));
    }
    if (absl::IsFailedPrecondition(status) || absl::IsPermissionDenied(status))
        return finish(status);
    // Even after a conflict, the batch at that offset may be an earlier attempt. Replay will tell.
    last_error_ = status;
    pause_ = shard_.after(kResendPause, [this] {
        pause_.reset();
        advance();
    });
}

void Writer::on_replayed(const std::vector<BatchId>& batches) {
    if (std::exchange(resets_, view_.resets) != view_.resets) {
        committed_end_ = 0;
        if (proposal_) finish(unknown_outcome("the registry's topic may have lost records"));
    } else if (proposal_ && view_.end > proposal_->id.offset) {
        pause_.reset();
        if (base::contains(batches, proposal_->id)) {
            finish(std::move(proposal_->outcome));
        } else {
            ++conflicts_;
            proposal_.reset();
        }
    }
    advance();
}

void Writer::finish(base::Result<registry::api::Outcome> result) {
    Done done = std::move(current_->done);
    current_.reset();
    waiting_.charge(static_cast<double>(1 + shard_.now() - current_since_));
    proposal_.reset();
    last_error_ = base::ok();
    ++finished_;
    deadline_timer_.reset();
    if (!waiting_.empty()) begin_next();
    done(std::move(result));
}

void Writer::expire() {
    const std::string cause = last_error_.ok() ? "it timed out" : base::message(last_error_);
    finish(proposal_ ? unknown_outcome(cause)
                     : base::unavailable("the change was not applied: " + cause));
    advance();
}

}  // namespace broker::schemas
