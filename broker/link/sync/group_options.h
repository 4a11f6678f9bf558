#pragma once
#include "broker/link/sync/context.h"

namespace broker::linking {

/// Copies the options of the selected groups, also of those that have never had a member.
void sync_group_options(SyncContext&, base::Function<void(bool succeeded)> done);

}  // namespace broker::linking
