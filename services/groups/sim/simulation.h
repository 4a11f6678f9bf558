#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "services/groups/sim/client.h"
#include "services/groups/sim/harness.h"

namespace groups::sim {

/// Classic groups and their offsets, with failing clients. After every event the invariants are
/// checked; in the end, with the faults over, the groups must settle.
class Simulation final : public Harness {
  public:
    Simulation(uint64_t seed, bool trace);
    ~Simulation() override;
    /// What went wrong, or nothing.
    std::optional<std::string> run();

  private:
    void replayed() override;
    void resumed() override;
    void check_answer(const Answer&, const Call&) override;

    std::optional<std::string> differs_from_a_fresh_replay() const;
    void chaos();
    void maintain();
    void commit_alone();
    void commit_in_transaction(const Client&);
    void expire();
    /// The topic that groups subscribe to is deleted and made anew, noticed or not.
    void make_topic_anew();
    int32_t partitions() const { return cluster_.topics().at("t").partitions; }
    void drop(const Offsets::Which&);
    bool outlived(const OffsetKey&, const OffsetCommitValue&) const;
    void drop_outlived();
    void check();
    void check_settled();

    std::vector<std::unique_ptr<Client>> clients_;
    std::map<std::string, int32_t> generations_;  // live, in this life
    std::map<std::string, int32_t> joined_;  // member -> generation it was let into, in this life
};

}  // namespace groups::sim
