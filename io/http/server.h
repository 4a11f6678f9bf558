#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/function.h"
#include "base/status.h"
#include "io/http/target.h"
#include "io/tls/context.h"

namespace io {
class Listener;
class Shards;
}  // namespace io

namespace http {

struct Response {
    int status = 200;
    std::string body;
    std::string type = "text/plain; charset=utf-8";
    std::string challenge = {};  // with 401: how to log in, as WWW-Authenticate has it
    std::vector<std::pair<std::string, std::string>> headers = {};  // more of them
};

struct Request {
    Target target;
    std::string authorization;          // as the header has it; empty: there is none
    const X509* certificate = nullptr;  // that the client has proved to own
    std::string peer;                   // ADDRESS:PORT
    // As the headers of these names have it; empty: there is none.
    std::string host;
    std::string origin;
    std::string requested_with;         // X-Requested-With
    std::optional<std::string> posted;  // the body of a POST
};

/// Answers GET and HEAD over HTTP/1.1, or HTTPS, for probes and whoever watches, and POST below
/// one path: little at a time. What is anything else is refused: 400, 405, 413, 431.
class Server {
  public:
    struct Options {
        /// When one more comes, the address with the most connections loses one: the one that has
        /// been idle for longest, or a busy one if it has more than the newcomer's address.
        size_t most_connections = 64;
        uint32_t most_header_bytes = 8 << 10;
        /// The prefix of the paths that take a POST, with a body of so many bytes; empty: none
        /// does.
        std::string posts_to = {};
        uint32_t most_body_bytes = 1 << 20;
        /// From an answer, or the connection's begin, until the next request is there.
        std::chrono::milliseconds idle_limit{60'000};
        /// From there until the client has taken the answer.
        std::chrono::milliseconds answer_limit{30'000};
        /// What each new connection begins with; not set: they are in the clear.
        std::function<std::shared_ptr<const io::tls::Context>()> tls = nullptr;
        /// Handshakes that last longer are ended. Beyond `most_handshakes`, so is the oldest one of
        /// the address that has the most.
        std::chrono::milliseconds handshake_limit{3000};
        size_t most_handshakes = 256;
    };
    using Reply = base::Function<void(Response)>;
    /// Runs on the shard, where the reply is to be called too, once, now or later.
    using Handler = base::Function<void(const Request&, Reply)>;

    /// Serves on the only one of these shards, which outlive this. `host` and errors are as in
    /// io::Listener::start.
    static base::Result<std::unique_ptr<Server>> start(io::Shards&, const std::string& host,
                                                       uint16_t port, const Options&, Handler);
    /// Ends all connections. Not from the shard.
    ~Server();

    uint16_t port() const;

  private:
    class Connection;
    class Connections;
    Server(io::Shards&, std::shared_ptr<Connections>, std::unique_ptr<io::Listener>);

    io::Shards& shards_;
    const std::shared_ptr<Connections> connections_;
    std::unique_ptr<io::Listener> listener_;
};

}  // namespace http
