#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace grpc {
class Server;
class Service;
}  // namespace grpc

namespace transport {

class Acceptor;
class Security;

inline constexpr size_t max_request_bytes = 20 << 20;

/// The gRPC listener of a node.
class Server {
  public:
    struct Options {
        std::string address;  // HOST:PORT to listen on; port 0: the system chooses
        /// RESOURCE_EXHAUSTED for a message that is larger.
        size_t most_message_bytes = max_request_bytes;
        /// A connection must begin to speak HTTP/2 within this.
        std::chrono::milliseconds handshake_timeout{3000};
        /// A connection that is silent for so long is probed, and given up when the probe is.
        std::chrono::milliseconds keepalive_time{2000};
        std::chrono::milliseconds keepalive_timeout{2000};
        /// A connection without a call is closed.
        std::chrono::milliseconds most_idle{60'000};
        std::shared_ptr<const Security> security = nullptr;  // null: open to everybody
    };

    /// Serves. The services outlive the server, which is stopped before what they post to.
    /// kFailedPrecondition if the address can't be listened on, or the keys don't do for a server.
    /// Where the security is mixed, it serves connections with TLS and without.
    static base::Result<std::unique_ptr<Server>> start(const Options&,
                                                       const std::vector<grpc::Service*>&);
    ~Server();

    uint16_t port() const { return port_; }
    /// What grpc.health.v1 answers for the server as a whole. False from the start.
    void set_serving(bool);
    /// Accepts nothing more, ends the calls and waits for their end. Not from a shard.
    void stop();

  private:
    explicit Server(std::unique_ptr<grpc::Server>);

    std::unique_ptr<grpc::Server> server_;
    std::unique_ptr<Acceptor> acceptor_;
    uint16_t port_ = 0;
};

}  // namespace transport
