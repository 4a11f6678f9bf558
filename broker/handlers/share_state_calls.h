// Connects share groups with the share coordinators, which keep the state of their partitions.
#pragma once
#include "broker/requests/call.h"
#include "common/base/function.h"
#include "services/groups/share_messages.h"

namespace broker::handlers {

using StateCallDone = base::Function<void(groups::share::StateCall)>;

/// Carries out the state call if it is due, and reports the results to its group. `done` gets it
/// back on the shard of the request, with the errors of its partitions and of the group.
void run_state_call(const CallPtr&, groups::share::StateCall, StateCallDone done);

/// Deletes the state of some or all topics of a share group.
void delete_share_state(const CallPtr&, groups::share::OffsetsDeletion, StateCallDone done);

}  // namespace broker::handlers
