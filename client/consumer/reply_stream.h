#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <vector>

#include "client/cluster/buffers.h"
#include "client/cluster/links.h"
#include "client/cluster/notifier.h"
#include "common/base/backoff.h"
#include "common/base/bytes.h"
#include "common/base/status.h"

namespace client {

/// The delay before a consumer reopens a call that has failed.
inline constexpr base::Backoff reopen_backoff{.initial_ms = 10, .max_ms = 1000};
/// If no broker has responded to a member by then, it reports an error: the address may be wrong.
inline constexpr base::InstantMs first_response_timeout_ms = 30'000;
/// Short, because closing a consumer blocks on it.
inline constexpr std::chrono::seconds leave_timeout{3};

/// A streaming call that prefetches two replies. Thread-safe.
class ReplyStream {
  public:
    virtual ~ReplyStream() = default;
    /// Neither may follow end_requests().
    virtual void send(const base::Bytes& request) = 0;
    virtual void end_requests() = 0;
    /// The next reply, if one has arrived.
    virtual std::optional<Received> take() = 0;
    /// The final status, once the call has ended and all its replies were taken.
    virtual std::optional<base::Status> ended() const = 0;
    /// Cancels the call and discards buffered replies.
    virtual void close() = 0;
};

/// Opens reply streams, and keeps closed ones until they have ended: gRPC must not call back while
/// the program exits. Not thread-safe.
class ReplyStreams {
  public:
    /// `notifier` fires whenever a reply arrives or a stream ends.
    explicit ReplyStreams(std::shared_ptr<Notifier> notifier) : notifier_(std::move(notifier)) {}
    /// Waits briefly for all streams to end. All must have been closed.
    ~ReplyStreams();
    ReplyStreams(const ReplyStreams&) = delete;

    std::shared_ptr<ReplyStream> open(const Link&, const char* method);
    /// For a method that takes one request.
    std::shared_ptr<ReplyStream> open(const Link&, const char* method, const base::Bytes& request);
    /// Closes the stream and resets the pointer.
    void close(std::shared_ptr<ReplyStream>&);

  private:
    bool all_ended();

    const std::shared_ptr<Notifier> notifier_;
    std::vector<std::shared_ptr<ReplyStream>> closed_;
};

}  // namespace client
