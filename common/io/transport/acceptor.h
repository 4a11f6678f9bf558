#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/descriptor.h"
#include "common/io/shard.h"
#include "common/io/socket.h"

namespace transport {

/// Accepts a Server's connections, and passes each on with a preview of its first bytes, which
/// show who should serve it.
class Acceptor {
  public:
    /// Receives a non-blocking socket from which nothing has been read, on the acceptor's thread.
    using Handler = base::Function<void(io::Descriptor, base::View first_bytes)>;
    struct Options {
        std::string address;                // HOST:PORT; port 0: the system chooses
        std::chrono::milliseconds timeout;  // for the first byte
        /// Logs a periodic warning, for a listener that accepts plaintext besides TLS.
        bool warns_of_plaintext = false;
        Handler handler;
    };

    /// Listens on each address of the host that this machine has. kFailedPrecondition if there is
    /// none, or one is in use.
    static base::Result<std::unique_ptr<Acceptor>> start(Options);
    /// Stops accepting and handing over sockets. Blocks.
    ~Acceptor();

    uint16_t port() const { return listeners_.front()->port(); }

  private:
    struct PendingConnection;

    explicit Acceptor(Options options) : options_(std::move(options)) {}
    base::Status listen(const std::vector<std::string>& hosts, uint16_t wanted_port);
    void wait_for_first_byte(io::Descriptor socket);
    void hand_over(io::Descriptor socket);
    void warn();

    Options options_;
    const std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 0);
    std::vector<std::unique_ptr<io::Listener>> listeners_;
    std::unique_ptr<io::Timer> next_warning_;
    std::deque<std::shared_ptr<PendingConnection>> silent_;  // no first byte yet; the oldest first
    size_t plaintext_connections_ = 0;                       // since the last warning
    std::string last_plaintext_peer_;                        // ADDRESS:PORT
};

}  // namespace transport
