#pragma once
#include <cstdint>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/call_tracker.h"
#include "common/io/transport/direct/service.h"
#include "replication/streams/follower_stream.h"
#include "replication/streams/followers.h"

namespace replication::streams {

/// The leader's side of a Follow call, whichever transport carries it. Used on its shard only. A
/// subclass deletes itself in a task that it posts after finish().
class FollowerCall : public FollowerStream {
  public:
    struct Home {
        io::Shard& shard;
        Followers& followers;
        uint32_t shard_count = 0;
        transport::CallTracker::Token token;
    };

    void wake() final;
    void end(const base::Status&) final;

  protected:
    explicit FollowerCall(Home home) : FollowerStream({}), home_(std::move(home)) {}

    /// Admits the follower and sends the Welcome, or ends the call.
    void open(Hello);
    void receive(base::View message);
    /// Sends what the feed has, for as long as the transport takes it.
    void write();
    bool has_ended() const { return ended_; }

    /// If this returns false, the subclass calls write() once that has changed.
    virtual bool writable() = 0;
    virtual void send(std::vector<base::Slice> message) = 0;
    /// Called once.
    virtual void finish(const base::Status&) = 0;

    const Home home_;

  private:
    bool woken_ = false;
    bool ended_ = false;
};

/// Serves a follower's connection on the shard's own socket. Call it on that shard.
void serve_directly(FollowerCall::Home, transport::DirectSocket);

}  // namespace replication::streams
