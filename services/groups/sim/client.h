#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/groups/cluster.h"
#include "services/groups/sim/consumer.h"
#include "services/groups/sim/network.h"
#include "services/groups/sim/world.h"

namespace groups::sim {

/// A classic consumer: joins, computes assignments when it leads, syncs, heartbeats, commits,
/// leaves, crashes, returns. Models the assignors that clients have, eager and cooperative
/// (KIP-429).
class Client final : public Consumer {
  public:
    struct Traits {
        int index = 0;
        std::string group;
        std::optional<std::string> instance_id;
        int16_t join_version = 9;
        bool cooperative = false;
        std::vector<std::string> protocols;
        int32_t session_timeout_ms = 10'000;
        int32_t rebalance_timeout_ms = 20'000;
    };
    enum class State : uint8_t { down, joining, syncing, stable, fenced };

    Client(World& world, Network& network, const Cluster& cluster, Traits traits,
           int64_t& next_offset)
        : world_(world),
          network_(network),
          cluster_(cluster),
          traits_(std::move(traits)),
          next_offset_(next_offset) {}

    void start() override;
    void crash() override;
    void leave() override;
    void subscribe(const Subscription&) override;
    void pause(int64_t ms) override { paused_until_ = world_.now() + ms; }
    void hang() override { hung_ = true; }
    void refresh() override { rejoin(false); }
    /// Joins again with metadata changed, or just so.
    void rejoin(bool changed);
    /// Commits in the topic "t", or in one that doesn't exist.
    void commit();
    /// Commits with a member id and generation of the past.
    void commit_as_zombie();

    const Traits& traits() const { return traits_; }
    State state() const { return state_; }
    bool up() const override { return state_ != State::down && state_ != State::fenced; }
    bool settled() const override { return state_ == State::stable; }
    const std::string& member_id() const override { return member_id_; }
    int32_t epoch() const override { return generation_; }
    PartitionSet owned() const override;
    bool subscribes_to(const std::string& topic) const override;

  private:
    /// The classic protocol knows topics by name only.
    using Partitions = std::set<std::pair<std::string, base::PartitionIndex>>;
    struct Claim {
        Partitions owned;
        int32_t generation = -1;
    };

    void join();
    void on_join(const kafka::JoinGroupResponse&);
    void sync(std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment>);
    void on_sync(const kafka::SyncGroupResponse&);
    void heartbeat(uint64_t generation_of_loop);
    void send_commit(const std::string& member_id, int32_t generation);
    void lose_membership();
    void retry(kafka::ErrorCode);
    void join_later(int64_t delay);
    base::Bytes metadata() const;
    static Claim claim_of(const base::Bytes& metadata);
    std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> assign(
        const kafka::JoinGroupResponse&) const;
    std::map<std::string, Partitions> round_robin(const kafka::JoinGroupResponse&) const;
    /// A reply reaches the client only in the life and step that asked for it.
    template <class Response>
    Network::Reply expect(void (Client::*on)(const Response&));

    World& world_;
    Network& network_;
    const Cluster& cluster_;
    Traits traits_;
    int64_t& next_offset_;
    State state_ = State::down;
    uint64_t step_ = 0;
    std::string member_id_;
    int32_t generation_ = -1;
    std::string protocol_;
    std::vector<std::string> topics_{"t"};
    std::vector<std::string> joined_topics_;  // as of the last JoinGroup
    Partitions owned_;                        // since its last successful sync
    bool hung_ = false;
    int nonce_ = 0;
    base::InstantMs paused_until_ = 0;
    std::optional<std::pair<std::string, int32_t>> past_;
};

}  // namespace groups::sim
