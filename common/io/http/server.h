#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/http/router.h"
#include "common/io/http/target.h"
#include "common/io/tls/context.h"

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
    Method method = Method::get;
    Target target;
    std::string authorization;          // as the header has it; empty: there is none
    const X509* certificate = nullptr;  // that the client has proved to own
    std::string peer;                   // ADDRESS:PORT
    // As the headers of these names have it; empty: there is none.
    std::string host;
    std::string origin;
    std::string requested_with;   // X-Requested-With
    std::string body;             // of a POST, PUT or DELETE
    std::string raw_target = {};  // as in the request line, not decoded
};

/// A small HTTP/1.1 and HTTPS server. Passes GET and HEAD to its handler, and POST, PUT and DELETE
/// where `Options::has_route` accepts them. Rejects other requests with 400, 405, 413, 431 or 503.
class Server {
  public:
    struct Options {
        /// When one more comes, the address with the most connections loses one: the one that has
        /// been idle for longest, or a busy one if it has more than the newcomer's address.
        size_t most_connections = 64;
        uint32_t most_header_bytes = 8 << 10;
        /// Whether to accept a POST, PUT or DELETE and read its body. Runs on the shard, and
        /// receives the path before it is decoded. If unset, none is accepted.
        std::function<bool(Method, std::string_view path)> has_route = nullptr;
        uint32_t most_body_bytes = 1 << 20;
        /// Of all requests that are being read or handled. Beyond it, a request whose body is
        /// larger than 64 KiB gets 503. A chunked body counts as `most_body_bytes`.
        size_t max_total_body_bytes = size_t{64} << 20;
        /// Of all responses that clients have yet to read. Beyond it, a response to a GET that is
        /// larger than 64 KiB is replaced by 503.
        size_t max_total_response_bytes = SIZE_MAX;
        bool accepts_chunked_bodies = false;
        /// Changes the server's own rejections, whose body is a line of text.
        std::function<Response(Response)> format_rejection = nullptr;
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
