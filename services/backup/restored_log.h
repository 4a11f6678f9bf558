#pragma once
#include "common/metadata/image.h"
#include "services/backup/reader.h"
#include "storage/log.h"

namespace backup {

/// Schema ids that were issued after a backup live on in clients, so a restore skips this many.
inline constexpr int32_t kSchemaIdGap = 100'000;

/// Writes a partition from its local start on into a new log, and closes that. Open transactions
/// are aborted, unless a link still copies the topic. All replicas get the same batches. `topic` is
/// of the restored image, and `time_ms` the backup's. Blocks.
base::Status restore_log(const PartitionReader&, const metadata::Topic& topic, base::PartitionIndex,
                         base::TimestampMs time_ms, storage::Log&);

}  // namespace backup
