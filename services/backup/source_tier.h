#pragma once
#include "services/backup/restored_tier.h"
#include "storage/tiering/manifest.h"

namespace backup {

/// Whether a tier can read the records before the partition's local start from their chunks.
bool can_serve_from_backup(const Partition&);

/// The entries of such a tier, without pages.
tiering::Manifest source_entries(const Partition&, base::TimestampMs now);

/// Writes only the manifest and the pages of such a tier. Blocks.
base::Result<base::Tier> refer_to_backup(const Partition&, const base::TopicPartition&,
                                         const TierTarget&);

}  // namespace backup
