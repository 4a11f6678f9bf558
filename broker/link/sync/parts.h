#pragma once
#include <memory>
#include <vector>

#include "broker/link/sync/context.h"
#include "broker/link/sync/groups.h"
#include "broker/link/sync/task.h"
#include "broker/link/sync/topics.h"
#include "services/link/write_pace.h"

namespace broker::linking {

/// The parts of a link's sync. Each repeats by itself, so that one that is stuck delays no other.
struct SyncParts {
    explicit SyncParts(SyncContext&);

    void start();
    /// Calls `done` once ACLs, quotas and groups' options have been synced again, as far as the
    /// link copies them.
    void sync_rights_now(Continuation done);

    TopicSync topics;
    GroupSync groups;
    links::WritePace pace;
    SyncTask topics_task;
    SyncTask groups_task;
    std::vector<std::unique_ptr<SyncTask>> rights_tasks;
};

}  // namespace broker::linking
