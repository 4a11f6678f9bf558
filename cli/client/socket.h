#pragma once
#include <chrono>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/caller_shard.h"
#include "common/io/socket.h"
#include "common/kafka_client/endpoint.h"

namespace cli {

using Deadline = std::chrono::steady_clock::time_point;
using kafka_client::Endpoint;
using kafka_client::parse_endpoints;

/// Whether both lead to the same port of the same machine, whatever name it has.
bool same_place(const Endpoint&, const Endpoint&);

/// While it lives, this thread's waits for the network also end once `has_come` returns true. It is
/// called many times a second until then.
class Interruption {
  public:
    explicit Interruption(base::Function<bool()> has_come);
    ~Interruption();
    Interruption(const Interruption&) = delete;
    Interruption& operator=(const Interruption&) = delete;

    bool has_come();

  private:
    base::Function<bool()> check_;
    bool came_ = false;
};

/// Creates the event loop of one connection.
base::Result<std::unique_ptr<io::CallerShard>> create_event_loop();
/// Runs the loop until `is_done` holds. Fails with kDeadlineExceeded, which names `peer`, or with
/// kCancelled after an Interruption.
base::Status wait_for_peer(io::CallerShard&, const base::Function<bool() const>& is_done,
                           const Endpoint& peer, Deadline);

/// A blocking connection for raw bytes. Besides the errors of wait_for_peer(), it fails with
/// kUnavailable if the connection is refused, broken or closed.
class Socket {
  public:
    static base::Result<Socket> connect(const Endpoint& to, Deadline deadline);
    /// `stream` belongs to `loop`.
    Socket(std::unique_ptr<io::CallerShard> loop, std::unique_ptr<io::Stream> stream,
           Endpoint peer);
    Socket(Socket&&) = default;

    base::Status write(base::View bytes, Deadline deadline);
    /// Fills all of `to`.
    base::Status read(base::MutableView to, Deadline deadline);

  private:
    /// A read or write stays outstanding after a timeout, so it can't use the caller's memory.
    struct Operations {
        base::Bytes buffer = base::Bytes(64 << 10);
        base::View unread;  // in `buffer`
        bool is_reading = false;
        bool is_writing = false;
        base::Status read_error;
        base::Status write_error;
    };

    void start_read();

    std::unique_ptr<Operations> operations_ = std::make_unique<Operations>();
    std::unique_ptr<io::CallerShard> loop_;
    std::unique_ptr<io::Stream> stream_;
    Endpoint peer_;
};

}  // namespace cli
