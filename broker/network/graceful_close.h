#pragma once
#include <cstdint>

#include "common/base/time.h"
#include "common/kafka/api.h"

namespace broker {

/// The state of closing a connection without losing a response, so that its client refreshes its
/// metadata. The connection first drains: it responds to all requests received. Then it shuts down
/// its sending side but keeps reading, because acks=0 records must be stored, and closing a socket
/// with unread input would make TCP discard responses that the client has not read yet. Pure.
class GracefulClose {
  public:
    /// How long to wait for a producer's next request, in order to reject it. After a closed
    /// connection librdkafka requests metadata only once, possibly from the frozen broker; after
    /// NOT_LEADER_OR_FOLLOWER it retries until it succeeds.
    static constexpr base::InstantMs next_produce_wait_ms = 100;
    /// A rejected producer backs off. Closing in that pause leaves no request without a response.
    static constexpr base::InstantMs produce_silence_ms = 20;
    /// No delay starts after the connection has drained for this long.
    static constexpr base::InstantMs max_delay_ms = 200;
    /// How long the client has to close its side too.
    static constexpr base::InstantMs half_closed_timeout_ms = 10'000;
    /// A client that is silent for this long after AddOffsetsToTxn may be stalled.
    static constexpr base::InstantMs stalled_after_ms = 500;

    bool has_begun() const { return state_ != State::open; }
    bool is_draining() const { return state_ == State::draining; }
    bool is_half_closed() const { return state_ == State::half_closed; }
    base::InstantMs begun_at() const { return begun_at_; }

    void on_request(kafka::ApiKey key) {
        if (key == kafka::ApiKey::produce) produces_ = true;
        if (key == kafka::ApiKey::add_offsets_to_txn) offsets_added_ = true;
        if (key == kafka::ApiKey::end_txn) offsets_added_ = false;
    }
    /// After a group's coordinator is lost, librdkafka may wait for it until one of its connections
    /// opens or closes (librdkafka issue 5511). Its transaction then stalls after AddOffsetsToTxn.
    bool may_be_stalled(base::InstantMs silent_ms) const {
        return !has_begun() && offsets_added_ && silent_ms >= stalled_after_ms;
    }

    /// Starts draining. Returns false if the close has already begun.
    bool begin(base::InstantMs now) {
        if (has_begun()) return false;
        state_ = State::draining;
        begun_at_ = now;
        return true;
    }
    /// Holds back the close of a producer's connection. If this returns true, the caller restarts
    /// its timer, which calls end_delay().
    bool start_delay(base::InstantMs now) {
        if (!is_draining() || !produces_ || now - begun_at_ >= max_delay_ms) return false;
        delayed_ = true;
        return true;
    }
    void end_delay() { delayed_ = false; }
    /// All responses have been sent. Returns true, once, when the sending side is to be shut down.
    bool on_drained() {
        if (!is_draining() || delayed_) return false;
        state_ = State::half_closed;
        return true;
    }
    /// Whether the client has run out of time to close its side.
    bool is_overdue(base::InstantMs waited_ms) const {
        return is_half_closed() && waited_ms > half_closed_timeout_ms;
    }

  private:
    enum class State : uint8_t { open, draining, half_closed };

    base::InstantMs begun_at_ = 0;
    State state_ = State::open;
    bool delayed_ = false;
    bool produces_ = false;
    bool offsets_added_ = false;  // to a transaction that is still open
};

}  // namespace broker
