#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "services/groups/sim/consumer.h"
#include "services/groups/sim/network.h"
#include "services/groups/sim/world.h"

namespace groups::sim {

/// A consumer of KIP-848's protocol, modelled on Java's and librdkafka's: it has one heartbeat in
/// flight, sends only the fields that changed unless the last heartbeat failed, reports its
/// partitions as soon as it has reconciled them, and keeps its member id when it is fenced.
class Member final : public Consumer {
  public:
    struct Traits {
        int index = 0;
        std::string group;
        std::optional<std::string> instance_id;
        int16_t version =
            1;  // in 0 the coordinator chooses the member id, and there are no patterns
        int32_t rebalance_timeout_ms = 8'000;
        std::optional<std::string> assignor;
        bool always_reports_owned = false;
    };

    Member(World& world, Network& network, Traits traits)
        : world_(world), network_(network), traits_(std::move(traits)) {}

    void start() override;
    void crash() override;
    void leave() override;
    void subscribe(const Subscription&) override;
    void pause(int64_t ms) override { paused_until_ = world_.now() + ms; }
    void hang() override { hung_ = true; }
    void refresh() override { send_all_ = true; }

    bool up() const override { return up_; }
    bool settled() const override { return up_ && epoch_ > 0 && owned_ == assigned_; }
    const std::string& member_id() const override { return member_id_; }
    int32_t epoch() const override { return epoch_; }
    PartitionSet owned() const override { return owned_; }
    bool subscribes_to(const std::string& topic) const override;

  private:
    void join(int64_t delay_ms);
    /// Replaces the heartbeat that is scheduled.
    void heartbeat_in(int64_t ms);
    void heartbeat();
    kafka::ConsumerGroupHeartbeatRequest next_request();
    void on_response(const kafka::ConsumerGroupHeartbeatResponse&);
    void on_error(kafka::ErrorCode);
    void reconcile();
    void reconciled();

    World& world_;
    Network& network_;
    Traits traits_;
    Subscription subscription_;
    bool up_ = false;
    uint64_t membership_ = 0;  // counts joins and stops; a callback of an earlier one is ignored
    uint64_t timer_ = 0;
    int processes_ = 0;
    bool keeps_id_ = false;  // it has left, but its process lives
    std::string member_id_;
    int32_t epoch_ = 0;
    PartitionSet assigned_;  // as the coordinator last said
    PartitionSet owned_;     // these, and those that it has yet to revoke
    bool revoking_ = false;
    bool hung_ = false;
    bool in_flight_ = false;
    bool send_all_ = true;
    bool send_subscription_ = false;
    bool send_owned_ = false;
    bool had_pattern_ = false;
    base::InstantMs paused_until_ = 0;
};

}  // namespace groups::sim
