#pragma once
#include <chrono>
#include <cstdint>
#include <string>

#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/reconnecting_stream.h"
#include "controller/quorum/peers.h"
#include "controller/quorum/send_queue.h"
#include "controller/raft/message.h"

namespace quorum {

/// This node's stream to one other member, which reconnects whenever it breaks. Used on the home
/// shard only. `options` and `events` outlive it; an event may destroy it.
class Outbound final : private transport::ReconnectingStream::Owner {
  public:
    Outbound(io::Shard& home, const PeerOptions& options, PeerEvents& events, raft::Member to,
             std::string address, bool cut);

    void send(raft::Message);
    /// The peer is known to be up: ends the current backoff, or skips the one after the current
    /// attempt or stream.
    void wake();
    /// Simulates a network partition: an open stream is lost when its keepalive would fail, and
    /// every attempt times out. Raises no event synchronously.
    void set_cut(bool cut);

    const std::string& address() const { return address_; }
    Peers::State state() const;

  private:
    void dial() override;
    void on_message(base::View) override;
    void write() override;
    void on_closed(const base::Status&) override;
    void fail(Trouble, const base::Status&);
    void fail_after(std::chrono::milliseconds, Trouble);
    std::chrono::milliseconds next_delay(Trouble);

    const PeerOptions& options_;
    PeerEvents& events_;
    const raft::Member to_;
    const std::string address_;

    SendQueue queue_;
    bool cut_;
    bool woken_ = false;     // since the last attempt began, which may have been too early
    bool was_open_ = false;  // whether the previous attempt succeeded
    uint64_t dropped_ = 0;   // messages sent between attempts
    transport::ReconnectingStream stream_;
};

}  // namespace quorum
