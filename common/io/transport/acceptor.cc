#include "common/io/transport/acceptor.h"

#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <system_error>
#include <utility>

#include "common/base/contains.h"
#include "common/io/event_loop.h"
#include "common/io/host.h"
#include "common/io/run_on.h"
#include "common/io/tcp_stream.h"
#include "common/io/transport/direct/shard_hint.h"
#include "spdlog/spdlog.h"

namespace transport {

namespace {

/// Enough for a TLS ClientHello.
constexpr size_t kPreviewBytes = 2048;
constexpr size_t kMaxSilentConnections = 1024;
constexpr std::chrono::minutes kWarnEvery{10};

/// Both wildcards mean all addresses of both families, as far as this machine has them.
base::Result<std::vector<std::string>> hosts_to_listen_on(const std::string& host) {
    if (host.empty() || host == "::" || host == "0.0.0.0") return std::vector<std::string>{""};
    ASSIGN_OR_RETURN(const auto endpoints, io::resolve(host, 0));
    std::vector<std::string> out;
    for (const auto& endpoint : endpoints)
        if (auto text = endpoint.address().to_string(); !base::contains(out, text))
            out.push_back(std::move(text));
    return out;
}

}  // namespace

struct Acceptor::PendingConnection {
    PendingConnection(io::Shard& shard, io::Descriptor accepted)
        : socket(std::move(accepted)), watch(shard.loop()) {}

    /// Ends the wait for the first byte.
    void close() {
        watch.stop();
        const io::Descriptor closed = std::move(socket);
    }

    io::Descriptor socket;
    io::Watch watch;
    std::unique_ptr<io::Timer> timeout;
};

base::Result<std::unique_ptr<Acceptor>> Acceptor::start(Options options) {
    const auto port = io::port_of(options.address);
    if (!port) return base::precondition(options.address + " is not HOST:PORT");
    ASSIGN_OR_RETURN(const auto hosts, hosts_to_listen_on(io::host_of(options.address)));
    std::unique_ptr<Acceptor> out(new Acceptor(std::move(options)));
    RETURN_IF_ERROR(out->listen(hosts, *port));
    if (out->options_.warns_of_plaintext)
        out->shards_->at(0).post([self = out.get()] { self->warn(); });
    return out;
}

base::Status Acceptor::listen(const std::vector<std::string>& hosts, uint16_t wanted_port) {
    base::Status failure = base::precondition("the host has no address");
    for (const std::string& host : hosts) {
        auto listener = io::listen(
            *shards_, host, listeners_.empty() ? wanted_port : port(),
            [this](io::Shard&, io::Descriptor socket) { wait_for_first_byte(std::move(socket)); });
        if (listener.ok()) {
            listeners_.push_back(*std::move(listener));
            continue;
        }
        failure = listener.status();
        const bool in_use =
            base::message(failure).ends_with(std::generic_category().message(EADDRINUSE));
        if (in_use && wanted_port != 0) return failure;
    }
    return listeners_.empty() ? failure : base::ok();
}

Acceptor::~Acceptor() {
    listeners_.clear();
    io::run_on(shards_->at(0), [this] { next_warning_.reset(); });
    shards_->stop();
}

void Acceptor::wait_for_first_byte(io::Descriptor socket) {
    // Evict the oldest connection, so that many silent connections can't lock out new ones.
    if (silent_.size() >= kMaxSilentConnections) {
        silent_.front()->close();
        silent_.pop_front();
    }
    const auto pending = std::make_shared<PendingConnection>(shards_->at(0), std::move(socket));
    if (!pending->watch.start(pending->socket.get()).ok()) return;
    silent_.push_back(pending);
    pending->timeout =
        shards_->at(0).after(options_.timeout, [pending = pending.get()] { pending->close(); });
    pending->watch.when_readable([this, pending] {
        std::erase(silent_, pending);
        pending->timeout.reset();
        pending->watch.stop();
        if (pending->socket.is_open()) hand_over(std::move(pending->socket));
    });
}

void Acceptor::hand_over(io::Descriptor socket) {
    std::array<std::byte, kPreviewBytes> preview{};
    const ssize_t size =
        ::recv(socket.get(), preview.data(), preview.size(), MSG_PEEK | MSG_DONTWAIT);
    if (size <= 0) return;
    const auto first_bytes = base::View(preview).first(static_cast<size_t>(size));
    if (!is_tls(first_bytes)) {
        ++plaintext_connections_;
        last_plaintext_peer_ = io::peer_of(socket.get());
    }
    // A broken socket fails at its first read.
    io::set_socket_option(socket.get(), IPPROTO_TCP, TCP_NODELAY, 1);
    options_.handler(std::move(socket), first_bytes);
}

void Acceptor::warn() {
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
