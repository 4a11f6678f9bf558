#pragma once
#include <cstdint>
#include <optional>

#include "common/base/tier.h"
#include "common/config/view.h"
#include "common/metadata/image.h"

namespace moldau::metadata::v1 {
class Record;
}

namespace metadata {

/// An empty one if nothing was committed for the partition.
const base::Tier& tier_of(const Topic&, base::PartitionIndex);
/// Whether these configs of a topic set remote.storage.enable.
bool is_tiered(const config::Configs&);
base::TierConfig tier_config(const config::ConfigView&, const Topic&);
bool is_or_was_tiered(const Topic&);
/// Whether any topic is or was tiered, or has objects that await their deletion.
bool has_or_had_tiers(const Image&);
/// The id of the bucket that has the topics' objects; nullopt while there are none.
std::optional<int64_t> bucket_in_use(const Image&);
/// The bytes that restored tiers have only in the backup yet.
int64_t source_bytes(const Image&);

moldau::metadata::v1::Record tier_record(const base::TopicPartition&, const base::Tier&);
moldau::metadata::v1::Record tier_removal_record(const base::TopicId&, bool done);

}  // namespace metadata
