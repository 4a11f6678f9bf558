#pragma once
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "base/function.h"
#include "base/status.h"
#include "io/shard.h"
#include "io/socket.h"

namespace transport {

/// Accepts connections both with and without TLS while a cluster migrates between the two, and
/// distinguishes them by their first byte. Logs a periodic warning for as long as it exists.
class MixedListener {
  public:
    /// Takes ownership of a connected, non-blocking socket from which nothing has been read.
    using SocketHandler = base::Function<void(int socket)>;
    struct Options {
        std::string address;                // HOST:PORT; port 0: the system chooses
        std::chrono::milliseconds timeout;  // for the first byte
        SocketHandler with_tls;             // both run on the listener's thread
        SocketHandler without_tls;
    };

    /// kFailedPrecondition if the address can't be listened on.
    static base::Result<std::unique_ptr<MixedListener>> start(Options);
    /// Stops accepting and handing over sockets. Blocks.
    ~MixedListener();

    uint16_t port() const { return listener_->port(); }

  private:
    using Socket = boost::asio::ip::tcp::socket;
    struct PendingConnection;

    explicit MixedListener(Options options) : options_(std::move(options)) {}
    void wait_for_first_byte(Socket);
    void hand_over(Socket&);
    void warn();

    Options options_;
    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    std::unique_ptr<io::Listener> listener_;
    std::unique_ptr<io::Timer> next_warning_;
    std::deque<std::shared_ptr<PendingConnection>> silent_;  // no first byte yet; the oldest first
    size_t plaintext_connections_ = 0;                       // since the last warning
    std::string last_plaintext_peer_;                        // ADDRESS:PORT
};

}  // namespace transport
