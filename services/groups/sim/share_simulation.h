#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/groups/sim/member.h"
#include "services/groups/sim/membership_harness.h"

namespace groups::sim {

/// The members of one share group, and the calls that initialize and delete the state of its
/// partitions, which fail, get lost or come late. Its members are those of a consumer group, whose
/// heartbeats are translated.
class ShareSimulation final : public MembershipHarness {
  public:
    ShareSimulation(uint64_t seed, bool trace);
    /// The first invariant that broke, or nothing.
    std::optional<std::string> run();

  private:
    void send(kafka::ConsumerGroupHeartbeatRequest, int16_t version, int64_t timeout,
              Reply) override;
    void subscribe(Member&);
    void restart(Member&);
    void chaos();
    void maintain();
    void administer();
    void supervise();

    void decided(const Effects& effects) override { removed_members(effects); }
    void check_answer(const Answer&, const Call&) override;
    void check_call(const share::StateCall&);
    void carry_out_call(share::StateCall);
    void check_deleted();

    std::vector<std::unique_ptr<Member>> members_;
    int64_t failing_calls_ = 0;
    std::map<base::TopicPartition, int32_t> state_epochs_;  // as the share coordinators have them
    /// Partitions that members were given since an administrator last changed the group's offsets.
    std::set<base::TopicPartition> in_use_;
    RequestId last_administration_ = 0;
};

}  // namespace groups::sim
