#pragma once
#include <cstdint>
#include <functional>

#include "services/groups/effects.h"

namespace groups::sim {

/// A client's view of the network: each call delivers at most one reply (nothing: timed out).
class Network {
  public:
    virtual ~Network() = default;
    using Reply = std::function<void(const Answer::Body*)>;
    virtual void send(kafka::JoinGroupRequest, int16_t version, int64_t timeout, Reply) = 0;
    virtual void send(kafka::SyncGroupRequest, int16_t version, int64_t timeout, Reply) = 0;
    virtual void send(kafka::HeartbeatRequest, int64_t timeout, Reply) = 0;
    virtual void send(kafka::LeaveGroupRequest, int16_t version, int64_t timeout, Reply) = 0;
    virtual void send(kafka::OffsetCommitRequest, int16_t version, int64_t timeout, Reply) = 0;
    virtual void send(kafka::ConsumerGroupHeartbeatRequest, int16_t version, int64_t timeout,
                      Reply) = 0;
};

}  // namespace groups::sim
