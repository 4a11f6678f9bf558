#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "services/groups/sim/claims.h"
#include "services/groups/sim/client.h"
#include "services/groups/sim/member.h"
#include "services/groups/sim/membership_harness.h"

namespace groups::sim {

/// One group whose consumers use KIP-848's protocol or the classic one, and change between them,
/// while clients, topics and the coordinator fail and change. In the end, with the faults over, the
/// group must be stable and balanced.
class ConsumerSimulation final : public MembershipHarness {
  public:
    ConsumerSimulation(uint64_t seed, bool trace);
    /// The first invariant that broke, or nothing.
    std::optional<std::string> run();

  private:
    /// An application, of whose two consumers one runs at a time.
    struct Slot {
        std::unique_ptr<Client> classic;
        std::unique_ptr<Member> member;
        bool uses_classic = false;
        bool retired = false;

        Consumer& consumer() const {
            return uses_classic ? static_cast<Consumer&>(*classic) : *member;
        }
    };
    /// A position that a consumer once had the right to commit.
    struct Position {
        std::string member_id;
        int32_t epoch = 0;
        std::string topic;
        base::PartitionIndex partition = 0;
    };

    // consumer_simulation.cc
    void configure();
    void add_slot(int index, const std::optional<std::string>& instance_id);
    Subscription draw_subscription();
    void chaos();
    void disturb(Slot&);
    void restart(Slot&);
    void commit(const Slot&);
    void maintain();
    void calm_down();
    void supervise();

    // consumer_checks.cc
    void arrived(RequestId, const Call&) override;
    void decided(const Effects&) override;
    void check_answer(const Answer&, const Call&) override;
    void check_sync(RequestId, const Call&, const kafka::SyncGroupResponse&);
    void check_given(const std::string& member, RequestId, int32_t epoch, const PartitionSet&);
    PartitionSet by_id(const base::Bytes& classic_assignment) const;
    kafka::ErrorCode expected_commit(const kafka::OffsetCommitRequest&, int16_t version) override;
    kafka::ErrorCode expected_commit(const kafka::TxnOffsetCommitRequest&) override;
    kafka::ErrorCode expected_commit(const consumer::Group&, const std::string& member,
                                     int32_t epoch, const base::TopicPartition&);

    // consumer_end.cc
    void check_settled();
    void check_balanced(const std::vector<const Consumer*>&);

    const config::ConsumerGroupSettings& settings() const {
        return cluster_.consumer_settings(group_id);
    }

    std::vector<Slot> slots_;
    int64_t classic_percent_ = 0;
    bool varied_subscriptions_ = false;
    Subscription common_subscription_;
    std::vector<Position> positions_;

    Claims claims_;

    bool is_consumer_group_ = false;                          // after the last event
    std::map<std::string, base::Bytes> classic_assignments_;  // before a heartbeat that may upgrade
    int32_t classic_generation_ = 0;                          // likewise
};

}  // namespace groups::sim
