// When and how a connection closes gracefully. GracefulClose has the state.
#include <chrono>
#include <utility>

#include "broker/network/connection.h"
#include "broker/requests/relay.h"
#include "common/io/shard.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using config::Difference;

/// librdkafka's metadata.max.age.ms: how long it caches a coordinator.
constexpr base::InstantMs coordinator_cache_ms = 900'000;

}  // namespace

void Connection::leader_lost(const LostLeader& lost) {
    // The relaying broker handles this for its own clients.
    if (!open_ || closing_.has_begun() || client_.origin == Origin::broker) return;
    // With single.endpoint any broker accepts the client's requests, so the connection can stay.
    if (relay_) return relay_->give_up(lost.id);
    if (!differs(Difference::refresh_on_lost_leader)) return;
    leader_view_->on_leader_lost(lost, io::monotonic_clock());
    if (!leader_view_->stale()) return;
    spdlog::debug("closing the connection from {}: it was told that broker {} leads", peer_,
                  lost.id.value);
    begin_close(GracefulClose::next_produce_wait_ms);
}

void Connection::close_if_stalled(base::InstantMs now) {
    if (!closing_.may_be_stalled(now - last_active_) || pipeline_.size() > 0) return;
    if (client_.origin == Origin::broker || !differs(Difference::close_stalled_transaction)) return;
    if (!local_.departures.any_since(now - coordinator_cache_ms)) return;
    spdlog::debug("closing the connection from {}: it may wait for a coordinator that is gone",
                  peer_);
    send_away();
}

void Connection::leaders_moved() {
    // With single.endpoint any broker accepts the client's requests.
    if (!open_ || relay_ || client_.origin == Origin::broker) return;
    const auto is_led_here = [this](const base::TopicPartition& id) {
        const auto* partition = local_.newest->partition(id);
        return partition != nullptr && partition->leader == services_.settings.id;
    };
    if (!leader_view_->on_leaders_moved(is_led_here)) return;
    // The delay also lets the new leaders take over before the client requests metadata.
    idle_check_ = local_.shard.after(std::chrono::milliseconds(GracefulClose::produce_silence_ms),
                                     [this] { close_if_idle(); });
}

void Connection::close_if_idle() {
    const auto fired = std::move(idle_check_);
    if (pipeline_.size() > 0 || !writing_.empty() || frames_.inside_frame()) return;
    // kafka-python discards a response that arrives together with the close.
    if (io::monotonic_clock() - last_active_ < GracefulClose::produce_silence_ms / 2) return;
    leader_view_->mark_stale();
    if (!leader_view_->stale()) return;
    spdlog::debug("closing the connection from {}: its partitions have moved", peer_);
    begin_close(0);
}

void Connection::send_away() {
    leader_view_->mark_stale();
    if (leader_view_->stale()) begin_close(GracefulClose::produce_silence_ms);
}

bool Connection::served_after(base::InstantMs at) const {
    return closing_.is_draining() || (!closing_.has_begun() && last_active_ > at);
}

void Connection::begin_close(base::InstantMs delay_ms) {
    if (!open_ || !closing_.begin(io::monotonic_clock())) return;
    delay_close(delay_ms);
    continue_close();
}

void Connection::delay_close(base::InstantMs delay_ms) {
    if (!closing_.start_delay(io::monotonic_clock())) return;
    close_delay_ = local_.shard.after(std::chrono::milliseconds(delay_ms), [this] {
        closing_.end_delay();
        close_delay_.reset();
        continue_close();
    });
}

void Connection::continue_close() {
    // A pending read means that every request received so far has begun.
    const bool drained = !pumping_ && reading_ && pipeline_.size() == 0 && writing_.empty();
    if (!open_ || !drained || !closing_.on_drained()) return;
    last_active_ = io::monotonic_clock();
    stream_->end_writing();
}

}  // namespace broker
