#include "client/cluster/request.h"

#include <algorithm>

#include "client/cluster/errors.h"
#include "common/base/backoff.h"
#include "common/io/transport/connection.h"

namespace client {

using std::chrono::milliseconds;

namespace {

/// After this, the request goes to another broker.
constexpr milliseconds kAttemptTimeout{10'000};
constexpr base::Backoff request_backoff{.initial_ms = 10, .max_ms = 500};
/// A broker that is down or shutting down fails a call faster than this.
constexpr base::InstantMs kFastFailureMs = 100;
/// Only a safety net: every response triggers a notification.
constexpr base::InstantMs kMaxWaitMs = 1000;

}  // namespace

RetryingCall::RetryingCall(std::shared_ptr<Links> links, std::shared_ptr<Notifier> notifier,
                           Request request, Parser parse, base::InstantMs deadline)
    : links_(std::move(links)),
      notifier_(std::move(notifier)),
      request_(std::move(request)),
      parse_(std::move(parse)),
      started_at_(monotonic_ms()),
      deadline_(deadline),
      probe_at_(started_at_ + Liveness::overdue_ms),
      watchdog_(links_, [notifier = notifier_] { notifier->notify(); }) {}

RetryingCall::~RetryingCall() {
    if (!reply_.valid()) return;
    call_->cancel();
    reply_.wait();
}

void RetryingCall::send(base::InstantMs now) {
    const auto reply = std::make_shared<std::promise<base::Result<base::Bytes>>>();
    auto future = reply->get_future();
    const auto timeout =
        std::clamp(milliseconds(deadline_ - now), milliseconds(0), kAttemptTimeout);
    call_ = links_->send(request_.method, request_.body, timeout,
                         [reply, notifier = notifier_](base::Result<base::Bytes> result) {
                             reply->set_value(std::move(result));
                             notifier->notify();
                         });
    reply_ = std::move(future);
    sent_at_ = now;
}

/// Cancels an overdue attempt at an isolated broker, which would hold it until its timeout.
void RetryingCall::cancel_if_isolated(base::InstantMs now) {
    if (now - started_at_ < Liveness::overdue_ms) return;
    probe_at_ = watchdog_.probe(Liveness::urgent_interval_ms, now);
    watchdog_.refresh();
    if (reply_.valid() && now - sent_at_ >= Liveness::overdue_ms &&
        watchdog_.is_isolated(call_->address()))
        call_->cancel();
}

bool RetryingCall::poll(base::InstantMs now) {
    cancel_if_isolated(now);
    if (!reply_.valid()) {
        if (now >= retry_at_) send(now);
        return false;
    }
    if (reply_.wait_for(milliseconds(0)) != std::future_status::ready) return false;
    const auto result = reply_.get();
    // The last attempt's deadline may be shorter than kFastFailureMs.
    const bool silent =
        absl::IsDeadlineExceeded(result.status()) || now - sent_at_ > kFastFailureMs;
    if (!result.ok() && !transport::never_sent(result.status()) && silent) may_apply_late_ = true;
    const auto cause = result.ok() ? parse_(*result) : error_of(result.status());
    if (cause.code == kafka::ErrorCode::none) return true;
    // An earlier error is more informative than a timeout.
    if (!last_error_ || !absl::IsDeadlineExceeded(result.status())) last_error_ = cause;
    schedule_retry(cause, now);
    return false;
}

void RetryingCall::schedule_retry(const kafka::Error& cause, base::InstantMs now) {
    const bool unknown = cause.code == kafka::ErrorCode::unknown_topic_or_partition;
    const auto deadline =
        unknown ? std::min(deadline_, started_at_ + request_.new_topic_timeout.count()) : deadline_;
    retry_at_ = now + request_backoff.delay_ms(retries_++);
    if (!kafka::retriable(cause.code) || retry_at_ >= deadline)
        throw error(request_.operation, *last_error_);
    links_->rotate();
}

base::InstantMs RetryingCall::next_poll_at(base::InstantMs now) const {
    return std::min(probe_at_, reply_.valid() ? now + kMaxWaitMs : retry_at_);
}

void RetryingCall::wait() {
    while (true) {
        const auto seen = notifier_->count();
        const auto now = monotonic_ms();
        if (poll(now)) return;
        notifier_->wait(seen, next_poll_at(now));
    }
}

}  // namespace client
