#pragma once
#include <optional>

#include "common/base/ids.h"
#include "common/base/tier.h"
#include "replication/replica/local_log.h"
#include "replication/replica/types.h"

/// The decisions about a partition's log that the replica leaves to its shell: where an epoch ends,
/// which truncation must precede a role, and how far retention may delete. Pure.
namespace replication::log_rules {

/// Where `epoch` ends, as replica::LocalLog reports it. `in_lineage` is the result of the log's
/// epoch history, which knows no epoch after `last_epoch`.
replica::EpochEnd end_of_epoch(base::LeaderEpoch epoch, replica::EpochEnd in_lineage,
                               base::LeaderEpoch last_epoch, base::Offset log_end);

struct LogBounds {
    base::Offset start = 0;
    base::Offset end = 0;
    /// Where the tier's last epoch ends in the log's epoch history.
    replica::EpochEnd tier_epoch = {};
};
/// The truncation that a new leader needs, so that no offset in the bucket gets another record.
std::optional<replica::Cut> tier_cut(const base::Tier&, const LogBounds&, const replica::Row&,
                                     base::BrokerId self);

/// The truncation that must precede a role: that of a link's reversal first, and then the tier's.
std::optional<replica::Cut> cut_before_role(std::optional<replica::Cut> reversal,
                                            std::optional<replica::Cut> tier);

struct RetentionFacts {
    base::Offset high_watermark = 0;
    /// The log's retention is local.retention.*, so it applies only to uploaded records.
    bool has_local_retention = false;
    /// This replica manages the tier, and has not found its manifest in the bucket yet.
    bool lacks_manifest = false;
};
/// Retention may remove the segments that end at or before the returned offset.
base::Offset retention_limit(const base::Tier&, const RetentionFacts&);

}  // namespace replication::log_rules
