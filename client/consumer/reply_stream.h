#pragma once
#include <memory>
#include <optional>
#include <vector>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/status.h"
#include "client/cluster/buffers.h"
#include "client/cluster/links.h"
#include "client/cluster/notifier.h"

namespace client {

/// The delay before a consumer reopens a call that has failed.
inline constexpr base::Backoff reopen_backoff{.initial_ms = 10, .max_ms = 1000};

/// A server-streaming call that prefetches two replies. Thread-safe.
class ReplyStream {
  public:
    virtual ~ReplyStream() = default;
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

    std::shared_ptr<ReplyStream> open(const Link&, const char* method, const base::Bytes& request);
    /// Closes the stream and resets the pointer.
    void close(std::shared_ptr<ReplyStream>&);

  private:
    bool all_ended();

    const std::shared_ptr<Notifier> notifier_;
    std::vector<std::shared_ptr<ReplyStream>> closed_;
};

}  // namespace client
