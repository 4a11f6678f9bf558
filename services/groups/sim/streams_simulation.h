#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "services/groups/sim/member.h"
#include "services/groups/sim/membership_harness.h"

namespace groups::sim {

/// The threads of a Kafka Streams application, in several processes. Its topics come and go, and
/// its number of standbys changes. Its members are those of a consumer group, whose heartbeats are
/// translated. Unlike those, they restate only their tasks after a lost response.
class StreamsSimulation final : public MembershipHarness {
  public:
    StreamsSimulation(uint64_t seed, bool trace);
    /// Returns the first invariant that broke, or nothing.
    std::optional<std::string> run();

  private:
    void send(kafka::ConsumerGroupHeartbeatRequest, int16_t version, int64_t timeout,
              Reply) override;
    /// `member_id` is "m", the member's index, a dot and a number.
    std::string process_of(const std::string& member_id) const;
    void chaos();
    void maintain();
    void supervise();
    /// Creates the source topics, and deletes internal topics that no longer fit them.
    void repair_topics();

    void decided(const Effects& effects) override { removed_members(effects); }
    void check_answer(const Answer&, const Call&) override;
    void check_tasks(const std::vector<const Consumer*>&);

    std::vector<std::unique_ptr<Member>> members_;
    int64_t processes_ = 1;
};

}  // namespace groups::sim
