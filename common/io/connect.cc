#include "common/io/connect.h"

#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <limits>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "common/io/event_loop.h"
#include "common/io/host.h"
#include "common/io/resolver.h"
#include "common/io/tcp_stream.h"

namespace io {

namespace {

using boost::asio::ip::tcp;

/// Ranks the errors of a host's addresses; the highest is reported. A refusal is taken as proof
/// that the peer is gone, so it must not hide an address at which the peer may be alive.
int rank_of(int error) {
    switch (error) {
        case 0:
            return 0;
        case EADDRNOTAVAIL:
        case EAFNOSUPPORT:
        case ENETUNREACH:
            return 1;
        case ECONNREFUSED:
            return 2;
        default:
            return 3;
    }
}

/// The state that outstanding operations keep alive.
class Dialer : public std::enable_shared_from_this<Dialer> {
  public:
    Dialer(Shard& shard, uint16_t port, std::chrono::milliseconds timeout, ConnectCallback done)
        : shard_(shard),
          port_(port),
          timeout_(timeout),
          watch_(shard.loop()),
          done_(std::move(done)) {}

    /// Only the first call has an effect.
    void try_addresses(const base::Result<Resolver::Addresses>& addresses) {
        if (!done_ || !endpoints_.empty()) return;
        if (addresses.ok()) return try_all(*addresses);
        if (absl::IsUnavailable(addresses.status()) && !previous_.empty())
            return try_previous_addresses();
        finish(base::unavailable(base::message(addresses.status())));
    }
    void set_previous_addresses(Resolver::Addresses addresses) { previous_ = std::move(addresses); }
    /// For want of a current result. The peer may have moved, so a refusal proves nothing.
    void try_previous_addresses() {
        if (!done_ || !endpoints_.empty()) return;
        failure_ = "DNS is slow or down, and the previous address accepts no connection";
        rank_ = std::numeric_limits<int>::max();
        try_all(previous_);
    }
    void cancel() {
        done_ = nullptr;
        close();
    }

  private:
    void try_all(const Resolver::Addresses& addresses) {
        for (const auto& ip : addresses) endpoints_.emplace_back(ip, port_);
        try_next();
    }
    void try_next() {
        if (next_ == endpoints_.size()) return finish(base::unavailable(failure_));
        const tcp::endpoint endpoint = endpoints_[next_++];
        const int socket = socket_.emplace(open_socket(endpoint)).get();
        // So that a listener can bind the port that the system picks for this connection.
        if (socket < 0 || !set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1))
            return on_failure(endpoint, errno);
        set_tcp_timeout(socket, timeout_);
        if (::connect(socket, endpoint.data(), static_cast<socklen_t>(endpoint.size())) != 0 &&
            errno != EINPROGRESS)
            return on_failure(endpoint, errno);
        if (const auto status = watch_.start(socket); !status.ok())
            return finish(base::unavailable(base::message(status)));
        watch_.when_writable(
            [self = shared_from_this(), endpoint] { self->on_attempt_ended(endpoint); });
    }
    void on_attempt_ended(const tcp::endpoint& endpoint) {
        if (!done_) return;
        int error = 0;
        socklen_t size = sizeof error;
        if (::getsockopt(socket_->get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
        if (error != 0) return on_failure(endpoint, error);
        watch_.stop();
        finish(adopt(shard_, *std::move(socket_)));
    }
    void on_failure(const tcp::endpoint& endpoint, int error) {
        if (rank_of(error) > rank_) {
            rank_ = rank_of(error);
            failure_ = text_of(endpoint) + ": " + std::generic_category().message(error);
        }
        close();
        try_next();
    }
    void finish(base::Result<std::unique_ptr<Stream>> result) {
        std::exchange(done_, nullptr)(std::move(result));
    }
    void close() {
        watch_.stop();
        socket_.reset();
    }

    Shard& shard_;
    const uint16_t port_;
    const std::chrono::milliseconds timeout_;
    std::optional<Descriptor> socket_;
    Watch watch_;
    ConnectCallback done_;  // null once finished or cancelled
    Resolver::Addresses previous_;
    std::vector<tcp::endpoint> endpoints_;
    size_t next_ = 0;
    std::string failure_ = "the host has no address";
    int rank_ = 0;
};

/// Passes a lookup's result to the shard, which may be gone by then.
class LookupResult final : public Resolver::Waiter {
  public:
    LookupResult(Shard& shard, std::weak_ptr<Dialer> dialer)
        : shard_(&shard), dialer_(std::move(dialer)) {}

    void on_resolved(base::Result<Resolver::Addresses> addresses) override {
        const std::scoped_lock lock(mutex_);
        if (shard_ == nullptr) return;
        shard_->post([weak = dialer_, addresses = std::move(addresses)] {
            if (const auto dialer = weak.lock()) dialer->try_addresses(addresses);
        });
    }
    void cancel() {
        const std::scoped_lock lock(mutex_);
        shard_ = nullptr;
    }

  private:
    std::mutex mutex_;
    Shard* shard_;
    const std::weak_ptr<Dialer> dialer_;
};

class TcpConnecting final : public Connecting {
  public:
    TcpConnecting(Shard& shard, const std::string& address, std::chrono::milliseconds timeout,
                  ConnectCallback done)
        : dialer_(std::make_shared<Dialer>(shard, port_of(address).value_or(0), timeout,
                                           std::move(done))),
          result_(std::make_shared<LookupResult>(shard, dialer_)) {
        const std::string host = host_of(address);
        if (!port_of(address)) result_->on_resolved(base::invalid(address + " is not HOST:PORT"));
        else if (const auto ip = parse_ip(host)) result_->on_resolved(Resolver::Addresses{*ip});
        else look_up(shard, host);
    }
    ~TcpConnecting() override {
        result_->cancel();
        dialer_->cancel();
    }

  private:
    void look_up(Shard& shard, const std::string& host) {
        auto previous = shared_resolver().resolve(host, result_);
        if (previous.addresses.empty()) return;
        dialer_->set_previous_addresses(std::move(previous.addresses));
        slow_lookup_ =
            shard.after(previous.slow_in, [dialer = dialer_] { dialer->try_previous_addresses(); });
    }

    const std::shared_ptr<Dialer> dialer_;
    const std::shared_ptr<LookupResult> result_;
    std::unique_ptr<Timer> slow_lookup_;
};

}  // namespace

std::unique_ptr<Connecting> connect(Shard& shard, const std::string& address,
                                    std::chrono::milliseconds timeout, ConnectCallback done) {
    return std::make_unique<TcpConnecting>(shard, address, timeout, std::move(done));
}

void set_tcp_timeout(int socket, std::chrono::milliseconds timeout) {
    const auto ms = static_cast<unsigned>(timeout.count());
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof ms);
}

}  // namespace io
