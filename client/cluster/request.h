#pragma once
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "client/cluster/clock.h"
#include "client/cluster/links.h"
#include "client/cluster/notifier.h"
#include "client/cluster/watchdog.h"
#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"

namespace client {

struct Request {
    std::string operation;  // names the request in error messages
    const char* method;
    base::Bytes body;
    /// Other brokers may not know a newly created topic for this long.
    std::chrono::milliseconds new_topic_timeout{2000};
};

/// Sends a request to one broker after another until it succeeds, fails with an error that is not
/// retriable, or reaches its deadline. Owned by one thread, which calls poll() after each
/// notification and at next_poll_at().
class RetryingCall {
  public:
    /// Parses and stores a response, or returns its error.
    using Parser = std::function<kafka::Error(base::View)>;
    RetryingCall(std::shared_ptr<Links>, std::shared_ptr<Notifier> notifier, Request, Parser,
                 base::InstantMs deadline);
    /// Cancels the call and waits briefly for gRPC to release it.
    ~RetryingCall();
    RetryingCall(const RetryingCall&) = delete;

    /// Returns whether the request has succeeded. Throws moldau::Error, with the operation and the
    /// cause, if it was rejected or timed out.
    bool poll(base::InstantMs now);
    base::InstantMs next_poll_at(base::InstantMs now) const;
    /// Whether a hung broker may still hold an attempt and apply it much later.
    bool may_apply_late() const { return may_apply_late_; }
    /// Blocks until the request succeeds, or throws.
    void wait();

  private:
    void send(base::InstantMs now);
    void cancel_if_isolated(base::InstantMs now);
    void schedule_retry(const kafka::Error& cause, base::InstantMs now);

    const std::shared_ptr<Links> links_;
    const std::shared_ptr<Notifier> notifier_;
    const Request request_;
    const Parser parse_;
    const base::InstantMs started_at_;
    const base::InstantMs deadline_;
    std::future<base::Result<base::Bytes>> reply_;  // valid while an attempt is in flight
    std::shared_ptr<Call> call_;
    base::InstantMs sent_at_ = 0;
    base::InstantMs retry_at_ = 0;
    base::InstantMs probe_at_;
    Watchdog watchdog_;
    int64_t retries_ = 0;
    std::optional<kafka::Error> last_error_;
    bool may_apply_late_ = false;
};

/// A Parser that stores the response in `out`, which must outlive the call.
template <class Response>
RetryingCall::Parser parse_into(Response& out, base::Result<Response> (*parse)(base::View)) {
    return [&out, parse](base::View reply) -> kafka::Error {
        auto result = parse(reply);
        if (!result.ok()) return error_of(result.status());
        auto cause = first_error(*result);
        if (cause.code == kafka::ErrorCode::none) out = *std::move(result);
        return cause;
    };
}

/// Sends a request and blocks for its response. Throws as RetryingCall does.
template <class Response>
Response call_and_wait(std::shared_ptr<Links> links, Request request,
                       base::Result<Response> (*parse)(base::View), base::InstantMs deadline) {
    Response out;
    RetryingCall(std::move(links), std::make_shared<Notifier>(), std::move(request),
                 parse_into(out, parse), deadline)
        .wait();
    return out;
}

}  // namespace client
