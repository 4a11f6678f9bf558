#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <cerrno>
#include <optional>

#include "common/base/check.h"
#include "common/io/connect.h"
#include "common/io/errno_status.h"
#include "common/io/event_loop.h"
#include "common/io/socket.h"
#include "common/io/tcp_stream.h"

namespace io {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

/// How long to wait after an accept failed for want of descriptors or memory.
constexpr auto kPause = std::chrono::milliseconds(50);

/// The part that outstanding operations keep alive. Works on the first shard.
class Acceptor : public std::enable_shared_from_this<Acceptor> {
  public:
    Acceptor(Shards& shards, std::shared_ptr<const TakeSocket> take)
        : shards_(shards), take_(std::move(take)), watch_(shards.at(0).loop()) {}

    base::Status listen(tcp::endpoint at) {
        const int socket = socket_.emplace(open_socket(at)).get();
        auto size = static_cast<socklen_t>(at.size());
        if (socket < 0 || !set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1) ||
            (at.address().is_v6() && !set_socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0)) ||
            ::bind(socket, at.data(), size) != 0 || ::listen(socket, SOMAXCONN) != 0 ||
            ::getsockname(socket, at.data(), &size) != 0) {
            const int error = errno;
            return errno_status(error, text_of(at) + ": listen");
        }
        port_ = at.port();
        return watch_.start(socket);
    }

    uint16_t port() const { return port_; }

    void begin() {
        shards_.at(0).post([self = shared_from_this()] { self->accept(); });
    }

    void close() {
        closed_ = true;
        shards_.at(0).run([self = shared_from_this()] {
            self->watch_.stop();
            self->socket_.reset();
            self->pause_.reset();
        });
    }

  private:
    /// Accepts one connection a turn.
    void accept() {
        if (closed_) return;
        Descriptor socket(
            ::accept4(socket_->get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
        if (socket.is_open()) hand_over(std::move(socket));
        else if (errno == EAGAIN) watch_.set_drained();
        // The peer gave up while it waited: its business. Anything else may go on failing.
        else if (errno != ECONNABORTED && errno != EPROTO) return pause();
        watch_.when_readable([self = shared_from_this()] { self->accept(); });
    }

    void hand_over(Descriptor socket) {
        Shard& shard = shards_.at(next_++ % shards_.count());
        shard.run([self = shared_from_this(), &shard, socket = std::move(socket)]() mutable {
            if (!self->closed_) (*self->take_)(shard, std::move(socket));
        });
    }

    void pause() {
        pause_ = shards_.at(0).after(kPause, [weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->accept();
        });
    }

    Shards& shards_;
    const std::shared_ptr<const TakeSocket> take_;
    std::optional<Descriptor> socket_;
    Watch watch_;
    std::unique_ptr<Timer> pause_;
    uint16_t port_ = 0;
    size_t next_ = 0;
    std::atomic<bool> closed_ = false;  // set by any thread
};

class TcpListener : public Listener {
  public:
    explicit TcpListener(std::shared_ptr<Acceptor> acceptor) : acceptor_(std::move(acceptor)) {}
    ~TcpListener() override { acceptor_->close(); }
    uint16_t port() const override { return acceptor_->port(); }

  private:
    std::shared_ptr<Acceptor> acceptor_;
};

/// The addresses to try: of the name, or all of this machine's, by IPv6 that takes IPv4 too if
/// there is IPv6 at all.
base::Result<std::vector<tcp::endpoint>> addresses(const std::string& host, uint16_t port) {
    if (host.empty()) return std::vector<tcp::endpoint>{{tcp::v6(), port}, {tcp::v4(), port}};
    return resolve(host, port);
}

}  // namespace

base::Result<std::vector<tcp::endpoint>> resolve(const std::string& host, uint16_t port) {
    boost::system::error_code error;
    asio::io_context context;
    tcp::resolver resolver(context);
    auto found = resolver.resolve(host, std::to_string(port),
                                  tcp::resolver::passive | tcp::resolver::numeric_service, error);
    if (error == asio::error::host_not_found_try_again)
        return base::unavailable(host + ": " + error.message());
    if (error) return base::precondition(host + ": " + error.message());
    std::vector<tcp::endpoint> endpoints;
    for (const auto& entry : found) endpoints.push_back(entry.endpoint());
    // A name often has both ("localhost"); clients of the Kafka world prefer IPv4.
    std::ranges::stable_partition(endpoints, [](const auto& e) { return e.address().is_v4(); });
    return endpoints;
}

namespace {

/// The kernel would queue megabytes for each client that does not read, and charge them to the
/// container. Bytes in flight are not limited, so a distant client is no slower.
void limit_unsent_bytes(int socket) {
    constexpr int max_unsent_bytes = 128 << 10;
    set_socket_option(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, max_unsent_bytes);
}

}  // namespace

base::Result<std::unique_ptr<Listener>> Listener::start(Shards& shards, const std::string& host,
                                                        uint16_t port, Accept accept) {
    return listen(shards, host, port,
                  [accept = std::move(accept)](Shard& shard, Descriptor socket) {
                      limit_unsent_bytes(socket.get());
                      if (auto stream = adopt(shard, std::move(socket)); stream.ok())
                          accept(*std::move(stream));
                  });
}

base::Result<std::unique_ptr<Listener>> listen(Shards& shards, const std::string& host,
                                               uint16_t port, TakeSocket take) {
    ASSIGN_OR_RETURN(auto endpoints, addresses(host, port));
    const auto shared = std::make_shared<const TakeSocket>(std::move(take));
    base::Status first;
    for (const tcp::endpoint& endpoint : endpoints) {
        auto acceptor = std::make_shared<Acceptor>(shards, shared);
        auto status = acceptor->listen(endpoint);
        if (status.ok()) {
            acceptor->begin();
            return std::make_unique<TcpListener>(std::move(acceptor));
        }
        if (first.ok()) first = status;
        // Not by another way round: it would get the port in part.
        if (absl::IsFailedPrecondition(status)) break;
    }
    return first;
}

}  // namespace io
