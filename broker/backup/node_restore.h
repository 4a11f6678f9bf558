#pragma once
#include "broker/backup/restore_plan.h"
#include "services/backup/reader.h"

/// Writes a backup into the directories of a node that does not run. All functions block.
namespace broker {

/// kAlreadyExists if the node has data, other than that of an unfinished restore.
base::Status check_blank(const Settings&);

/// kAlreadyExists if the node has been restored with its bucket.url before. Returns the id of the
/// cluster that runs at the voters' addresses; empty if none does.
base::Result<std::string> check_first_restore(const Settings&);

/// The node does not start until this has succeeded. After a failure, another call continues with
/// the partitions that are left. Returns the gaps that it has accepted.
base::Result<std::vector<std::string>> restore_node(const Settings&, OpenBucket& source,
                                                    const RestorePlan&, const backup::OnBytes&);

}  // namespace broker
