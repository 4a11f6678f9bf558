#include "cli/client/socket.h"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/io/descriptors.h"
#include "common/kafka_client/transport.h"

namespace cli {
namespace {

using Addresses = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

/// Null if the host is unknown.
Addresses resolve(const Endpoint& endpoint) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const std::string port = std::to_string(endpoint.port);
    const int failed = getaddrinfo(endpoint.host.c_str(), port.c_str(), &hints, &found);
    return {failed == 0 ? found : nullptr, &freeaddrinfo};
}

/// This thread's interruption is null if it has none.
thread_local Interruption* interruption_here = nullptr;

}  // namespace

Interruption::Interruption(base::Function<bool()> has_come) : check_(std::move(has_come)) {
    CHECK(interruption_here == nullptr);
    interruption_here = this;
}

Interruption::~Interruption() { interruption_here = nullptr; }

bool Interruption::has_come() { return came_ = came_ || check_(); }

bool same_place(const Endpoint& a, const Endpoint& b) {
    if (a.port != b.port || a.host == b.host) return a == b;
    const auto of_a = resolve(a), of_b = resolve(b);
    for (const addrinfo* x = of_a.get(); x != nullptr; x = x->ai_next)
        for (const addrinfo* y = of_b.get(); y != nullptr; y = y->ai_next)
            if (x->ai_addrlen == y->ai_addrlen &&
                std::memcmp(x->ai_addr, y->ai_addr, x->ai_addrlen) == 0)
                return true;
    return false;
}

base::Result<std::unique_ptr<io::CallerShard>> create_event_loop() {
    // A command may connect to every broker of a large cluster at once.
    [[maybe_unused]] static const uint64_t limit = io::raise_descriptor_limit();
    return io::CallerShard::create();
}

base::Status wait_for_peer(io::CallerShard& loop, const base::Function<bool() const>& is_done,
                           const Endpoint& peer, Deadline deadline) {
    using std::chrono::milliseconds;
    constexpr milliseconds interruption_check_interval{50};
    while (!is_done()) {
        if (interruption_here != nullptr && interruption_here->has_come())
            return absl::CancelledError("interrupted");
        const auto left =
            std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now());
        const auto timeout =
            interruption_here == nullptr ? left : std::min(left, interruption_check_interval);
        if (!loop.wait(is_done, timeout) && timeout == left)
            return kafka_client::timeout_error(peer);
    }
    return base::ok();
}

base::Result<Socket> Socket::connect(const Endpoint& to, Deadline deadline) {
    ASSIGN_OR_RETURN(auto loop, create_event_loop());
    std::optional<base::Result<std::unique_ptr<io::Stream>>> stream;
    std::unique_ptr<io::Connecting> connecting;
    loop->execute([&] {
        connecting = kafka_client::open_stream(*loop, to, {.connect_timeout = {}},
                                               [&](auto result) { stream = std::move(result); });
    });
    RETURN_IF_ERROR(wait_for_peer(
        *loop, [&] { return stream.has_value(); }, to, deadline));
    connecting.reset();
    RETURN_IF_ERROR(stream->status());
    return Socket(std::move(loop), **std::move(stream), to);
}

Socket::Socket(std::unique_ptr<io::CallerShard> loop, std::unique_ptr<io::Stream> stream,
               Endpoint peer)
    : loop_(std::move(loop)), stream_(std::move(stream)), peer_(std::move(peer)) {}

base::Status Socket::write(base::View bytes, Deadline deadline) {
    Operations& operations = *operations_;
    const auto is_written = [&] { return !operations.is_writing; };
    RETURN_IF_ERROR(wait_for_peer(*loop_, is_written, peer_, deadline));
    operations.is_writing = true;
    loop_->execute([&] {
        stream_->write({base::Slice(base::Bytes(bytes.begin(), bytes.end()))},
                       [&operations](const base::Status& status) {
                           operations.is_writing = false;
                           operations.write_error = status;
                       });
    });
    RETURN_IF_ERROR(wait_for_peer(*loop_, is_written, peer_, deadline));
    if (operations.write_error.ok()) return base::ok();
    return kafka_client::broken_error(peer_, operations.write_error);
}

base::Status Socket::read(base::MutableView to, Deadline deadline) {
    Operations& operations = *operations_;
    while (!to.empty()) {
        if (operations.unread.empty()) {
            RETURN_IF_ERROR(operations.read_error);
            if (!operations.is_reading) loop_->execute([this] { start_read(); });
            RETURN_IF_ERROR(wait_for_peer(
                *loop_, [&] { return !operations.is_reading; }, peer_, deadline));
        }
        const size_t size = std::min(to.size(), operations.unread.size());
        std::copy_n(operations.unread.begin(), size, to.begin());
        operations.unread = operations.unread.subspan(size);
        to = to.subspan(size);
    }
    return base::ok();
}

void Socket::start_read() {
    Operations& operations = *operations_;
    operations.is_reading = true;
    stream_->read_some(
        operations.buffer, [&operations, peer = peer_](const base::Result<size_t>& bytes) {
            operations.is_reading = false;
            if (!bytes.ok())
                operations.read_error = kafka_client::broken_error(peer, bytes.status());
            else if (*bytes == 0) operations.read_error = kafka_client::closed_error(peer);
            else operations.unread = base::View(operations.buffer).first(*bytes);
        });
}

}  // namespace cli
