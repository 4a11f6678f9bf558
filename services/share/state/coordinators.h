#pragma once
#include "common/io/shard.h"
#include "services/coordination/directory.h"
#include "services/share/state/coordinator.h"

namespace share::state {

/// All share coordinators of this broker: share partition -> partition of __share_group_state ->
/// coordinator, on the partition's shard. The broker calls lead() or follow() for each local
/// replica whenever the metadata announces its leader.
class Coordinators : public coordination::Directory<Coordinator> {
  public:
    /// `shards` and `environment` must outlive it.
    Coordinators(io::Shards& shards, const Config& config, const Environment& environment);
    ~Coordinators() { stop_all(); }

    /// The reply runs once on `from`, possibly inside the call. Besides the final errors of
    /// services/share/state_client.h there are `not_coordinator`, `coordinator_load_in_progress`
    /// and `coordinator_not_available`, after which the outcome is unknown.
    void submit(io::Shard& from, Request, Reply);
    /// Call once Environment::exists() reflects the deletion on every shard.
    void topics_deleted();

  private:
    const Config config_;
    const base::InstantMs broker_start_;
};

}  // namespace share::state
