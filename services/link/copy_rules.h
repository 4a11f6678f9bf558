#pragma once
#include "common/config/link_options.h"
#include "common/config/view.h"
#include "common/metadata/link.h"
#include "services/link/partition_copy.h"

namespace links {

/// Where the copy of a topic begins, as in LinkSettings::start_timestamp. A compacted topic is
/// copied whole, as its old records are current values, unless the link accepts missing records.
int64_t start_timestamp_of(const config::LinkSettings&, bool compacted);

CopyRules copy_rules(const config::LinkSettings&, const metadata::Topic&, base::PartitionIndex,
                     const config::ConfigView&);

}  // namespace links
