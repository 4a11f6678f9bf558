#pragma once
#include "broker/link/sync/context.h"

namespace broker::linking {

/// Copies the source's ACLs. Those of the schema registry's subjects need a request of their own,
/// which only Moldau understands: `with_subjects`.
void sync_acls(SyncContext&, bool with_subjects, base::Function<void(bool succeeded)> done);

void sync_quotas(SyncContext&, base::Function<void(bool succeeded)> done);

}  // namespace broker::linking
