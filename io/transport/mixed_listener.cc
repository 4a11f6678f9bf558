#include "io/transport/mixed_listener.h"

#include <sys/socket.h>

#include <utility>

#include "absl/strings/numbers.h"
#include "io/host.h"
#include "io/run_on.h"
#include "io/tcp_stream.h"
#include "spdlog/spdlog.h"

namespace transport {

namespace {

/// The content type of a TLS handshake record. HTTP/2 begins with a letter.
constexpr char kTlsHandshakeRecord = 0x16;
constexpr size_t kMaxSilentConnections = 1024;
constexpr std::chrono::minutes kWarnEvery{10};

}  // namespace

struct MixedListener::PendingConnection {
    /// Ends the wait for the first byte.
    void close() {
        boost::system::error_code ignored;
        socket.close(ignored);
    }

    Socket socket;
    std::unique_ptr<io::Timer> timeout;
};

base::Result<std::unique_ptr<MixedListener>> MixedListener::start(Options options) {
    const std::string& address = options.address;
    uint32_t port = 0;
    if (!absl::SimpleAtoi(address.substr(address.rfind(':') + 1), &port) || port > UINT16_MAX)
        return base::precondition(address + " is not HOST:PORT");
    const std::string host = io::host_of(address);
    std::unique_ptr<MixedListener> out(new MixedListener(std::move(options)));
    // "::" means all addresses, including IPv4, even on a host without IPv6.
    ASSIGN_OR_RETURN(out->listener_, io::listen(*out->shards_, host == "::" ? "" : host,
                                                static_cast<uint16_t>(port),
                                                [self = out.get()](io::Shard&, Socket socket) {
                                                    self->wait_for_first_byte(std::move(socket));
                                                }));
    out->shards_->at(0).post([self = out.get()] { self->warn(); });
    return out;
}

MixedListener::~MixedListener() {
    listener_.reset();
    io::run_on(shards_->at(0), [this] { next_warning_.reset(); });
    shards_->stop();
}

void MixedListener::wait_for_first_byte(Socket socket) {
    // Evict the oldest connection, so that many silent connections can't lock out new ones.
    if (silent_.size() >= kMaxSilentConnections) {
        silent_.front()->close();
        silent_.pop_front();
    }
    const auto pending =
        std::make_shared<PendingConnection>(PendingConnection{std::move(socket), nullptr});
    silent_.push_back(pending);
    pending->timeout =
        shards_->at(0).after(options_.timeout, [pending = pending.get()] { pending->close(); });
    pending->socket.async_wait(Socket::wait_read, [this, pending](const auto& error) {
        std::erase(silent_, pending);
        pending->timeout.reset();
        if (!error) hand_over(pending->socket);
    });
}

void MixedListener::hand_over(Socket& socket) {
    char first = 0;
    if (::recv(socket.native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT) != 1) return;
    boost::system::error_code ignored;  // a broken socket fails at its first read
    const bool by_tls = first == kTlsHandshakeRecord;
    if (!by_tls) {
        ++plaintext_connections_;
        last_plaintext_peer_ = io::text_of(socket.remote_endpoint(ignored));
    }
    socket.native_non_blocking(true, ignored);
    socket.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    const int released = socket.release(ignored);
    if (released >= 0) (by_tls ? options_.with_tls : options_.without_tls)(released);
}

void MixedListener::warn() {
    spdlog::warn(
        "anybody can do everything at the controller listener without TLS, as long as "
        "controller.listener.ssl.migration.enable=true{}",
        plaintext_connections_ == 0
            ? ""
            : fmt::format(": {} connections came so since the last warning, the last one from {}",
                          std::exchange(plaintext_connections_, 0), last_plaintext_peer_));
    next_warning_ = shards_->at(0).after(kWarnEvery, [this] { warn(); });
}

}  // namespace transport
