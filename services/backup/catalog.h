#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/link_options.h"
#include "common/kafka/messages/backups.h"
#include "common/metadata/image.h"
#include "proto/backup.pb.h"
#include "services/backup/objects.h"
#include "storage/tiering/names.h"

/// The objects of backups, by their names. See docs/storage-format.md#backups. The functions that
/// take Objects block.
namespace backup {

using moldau::backup::v1::Chunk;
using moldau::backup::v1::Manifest;
using moldau::backup::v1::Object;
using moldau::backup::v1::Outcome;
using moldau::backup::v1::Partition;
using moldau::backup::v1::TopicIndex;

inline const std::string data_folder = tiering::backup_data_folder;
std::string manifest_key(int64_t id);
/// The names of the objects that are written for this backup begin with this.
std::string data_name_prefix(int64_t id);
/// Only the backup `id` may be the first to refer to the object.
std::string data_name(int64_t id, uint64_t random, std::string_view kind);

base::Bytes serialize(const google::protobuf::MessageLite&);
base::Bytes serialize(const metadata::Image&);

/// The ids of the backups, the oldest first.
base::Result<std::vector<int64_t>> list_backups(Objects&);
base::Result<Manifest> read_manifest(Objects&, int64_t id);
base::Result<base::Bytes> read_object(Objects&, const Object&);
base::Result<TopicIndex> read_index(Objects&, const Manifest::Topic&);
base::Result<metadata::ImagePtr> read_image(Objects&, const Manifest&);

/// Null if the backup has no topic of this name.
const Manifest::Topic* find_topic(const Manifest&, std::string_view name);
/// Whether the filter leaves out the topic's records. Those of internal topics are always kept.
bool is_excluded(const metadata::Topic&, const config::NameFilter&);
/// Leaves a partition without records, at `end` or its own later end.
void drop_records(base::Offset end, Partition&);
/// Returns the size of the partition's chunks that have offsets in [from, to).
uint64_t stored_bytes(const Partition&, base::Offset from, base::Offset to);

inline const std::string deleted_before_copy =
    "its oldest records were deleted before they were copied";
/// The incomplete partition with this index, and why it is: "orders-3: it has no leader".
std::string gap_text(const Manifest&, int index);
kafka::BackupSummary summary_of(const Manifest&);
/// All backups, the oldest first. Those without an error in `known` are not read again, except for
/// the newest.
base::Result<std::vector<kafka::BackupSummary>> read_summaries(
    Objects&, const std::vector<kafka::BackupSummary>& known = {});

}  // namespace backup
