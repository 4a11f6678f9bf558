#pragma once
#include <memory>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/status.h"
#include "client/cluster/buffers.h"
#include "client/cluster/links.h"
#include "client/cluster/notifier.h"

namespace client {

/// The replies of a call that has many, of which two are read ahead. From any thread.
class ReplyStream {
  public:
    virtual ~ReplyStream() = default;
    /// The next reply; nothing: none has come yet.
    virtual std::optional<Received> take() = 0;
    /// How it has ended; nothing: it goes on, or there are replies left to take.
    virtual std::optional<base::Status> ended() const = 0;
    /// Ends it soon. Replies that have come are forgotten.
    virtual void close() = 0;
};

/// Opens such calls, and keeps those that were closed until they have ended: gRPC is not to call
/// while the program ends. For one thread.
class ReplyStreams {
  public:
    /// `bell` rings whenever something has come.
    explicit ReplyStreams(std::shared_ptr<Bell> bell) : bell_(std::move(bell)) {}
    /// Waits until all have ended, which is soon. None may be open.
    ~ReplyStreams();
    ReplyStreams(const ReplyStreams&) = delete;

    std::shared_ptr<ReplyStream> open(const Link&, const char* method, const base::Bytes& request);
    /// Null from then on.
    void close(std::shared_ptr<ReplyStream>&);

  private:
    bool all_ended();

    const std::shared_ptr<Bell> bell_;
    std::vector<std::shared_ptr<ReplyStream>> closed_;
};

}  // namespace client
