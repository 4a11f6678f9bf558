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

void Connection::send_away() {
    if (open_ && leader_view_->forwards()) close_in_pause(io::monotonic_clock());
    else redirect_and_close(GracefulClose::produce_silence_ms);
}

void Connection::close_in_pause(base::InstantMs waiting_since) {
    const auto now = io::monotonic_clock();
    const bool idle = pipeline_.size() == 0 && writing_.empty() && !frames_.inside_frame();
    const auto left =
        GracefulClose::pause_left_ms(now - waiting_since, idle ? now - last_active_ : 0);
    if (!left) return redirect_and_close(GracefulClose::produce_silence_ms);
    if (*left == 0) return redirect_and_close(0);
    silence_timer_ = local_.shard.after(std::chrono::milliseconds(*left), [this, waiting_since] {
        const auto fired = std::move(silence_timer_);
        close_in_pause(waiting_since);
    });
}

void Connection::redirect_and_close(base::InstantMs delay_ms) {
    end_forwarding();
    leader_view_->mark_stale();
    if (leader_view_->stale()) begin_close(delay_ms);
}

bool Connection::served_after(base::InstantMs at) const {
    return silence_timer_ || closing_.is_draining() || (!closing_.has_begun() && last_active_ > at);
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
