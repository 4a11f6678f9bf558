#pragma once
#include <memory>
#include <string>
#include <vector>

#include "broker/link/sync/context.h"
#include "broker/link/sync/task.h"
#include "services/link/promotion.h"
#include "services/link/sync_positions.h"

namespace broker::linking {

/// Commits the positions of the source's groups here, and sets the start offsets of its share
/// groups, by the rules of links::PositionSync.
class GroupSync {
  public:
    using Done = base::Function<void(bool succeeded)>;

    explicit GroupSync(SyncContext&);

    void run(Done);
    /// Returns the outcome of the last run.
    const links::SyncedPositions& outcome() const { return outcome_; }

  private:
    struct Round;
    using RoundPtr = std::shared_ptr<Round>;

    // The steps of a round, in order.
    void select_copies(Round&, const kafka::MetadataResponse& source);
    void read_source(const RoundPtr&, const kafka::MetadataResponse& source);
    void read_source_groups(const RoundPtr&);
    void probe_rights(const RoundPtr&);
    void read_ends(const RoundPtr&);
    void read_home(const RoundPtr&);
    void read_home_groups(const RoundPtr&);
    void commit_all(const RoundPtr&);
    void commit(const RoundPtr&, kafka::OffsetCommitRequest, Continuation done);
    void finish(Round&);

    SyncContext& context_;
    links::PositionSync positions_;
    links::SyncedPositions outcome_;
    base::InstantMs next_probe_at_ = 0;
    std::vector<std::string> denied_patterns_;  // by the last probe
};

}  // namespace broker::linking
