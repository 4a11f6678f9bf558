#include "tests/cluster_sim/network.h"

namespace cluster_sim {

namespace {
constexpr size_t kSmallPacketBytes = 1400;
constexpr InstantMs kRetransmitMs = 200;
constexpr InstantMs kKeepaliveMs = 4000;
constexpr InstantMs kPingIntervalMs = 1000;
}  // namespace

std::shared_ptr<Connection> Connection::open(Network& network, int a, int b,
                                             base::Function<void()> on_closed) {
    std::shared_ptr<Connection> connection(new Connection(network, a, b));
    connection->on_closed_ = std::move(on_closed);
    connection->keep_alive(network.world().now());
    return connection;
}

void Connection::after(InstantMs delay_ms, base::Function<void()> then) {
    network_.world().after(delay_ms, [weak = weak_from_this(), then = std::move(then)]() mutable {
        if (const auto self = weak.lock(); self && !self->closed_) then();
    });
}

void Connection::send(int from, size_t bytes, base::Function<void()> on_arrived,
                      base::Function<void()> on_sent) {
    if (closed_) return;
    Direction& direction = directions_[from == a_ ? 0 : 1];
    direction.queue.push_back({bytes, std::move(on_arrived), std::move(on_sent)});
    if (direction.queue.size() == 1) transmit(direction);
}

void Connection::transmit(Direction& direction) {
    const Link& link = network_.link(a_, b_);
    const size_t bytes = direction.queue.front().bytes;
    const bool is_lost = link.is_down || (link.drops_large_packets && bytes > kSmallPacketBytes) ||
                         (link.loss_percent > 0 && network_.world().chance(link.loss_percent));
    if (!is_lost) {
        if (link.bytes_per_s == 0) return finish_transmission(direction);
        // In parts, because the link may heal meanwhile.
        const auto part = std::min(bytes, static_cast<size_t>(link.bytes_per_s));
        const InstantMs part_ms = static_cast<int64_t>(part) * 1000 / link.bytes_per_s;
        direction.queue.front().bytes -= part;
        if (part < bytes) return after(part_ms, [this, &direction] { transmit(direction); });
        return after(part_ms, [this, &direction] { finish_transmission(direction); });
    }
    const InstantMs timeout_ms = direction.blocked_ms + kRetransmitMs;
    if (direction.blocked_ms + timeout_ms > kKeepaliveMs)
        return after(kKeepaliveMs - direction.blocked_ms, [this] { close(); });
    direction.blocked_ms += timeout_ms;
    after(timeout_ms, [this, &direction] { transmit(direction); });
}

void Connection::finish_transmission(Direction& direction) {
    Message message = std::move(direction.queue.front());
    direction.queue.pop_front();
    direction.blocked_ms = 0;
    const InstantMs now = network_.world().now();
    direction.last_arrival = std::max(direction.last_arrival, now + network_.link(a_, b_).delay_ms);
    after(direction.last_arrival - now, std::move(message.on_arrived));
    if (!direction.queue.empty()) transmit(direction);
    if (message.on_sent) message.on_sent();
}

void Connection::keep_alive(InstantMs replied_at) {
    const InstantMs now = network_.world().now();
    if (!network_.link(a_, b_).is_down && network_.responds(a_) && network_.responds(b_))
        replied_at = now;
    if (now - replied_at >= kKeepaliveMs) return close();
    after(kPingIntervalMs, [this, replied_at] { keep_alive(replied_at); });
}

void Connection::close() {
    if (std::exchange(closed_, true)) return;
    directions_ = {};
    if (on_closed_) std::exchange(on_closed_, nullptr)();
}

}  // namespace cluster_sim
