#pragma once
#include <cstdint>

#include "common/base/time.h"
#include "services/backup/objects.h"

namespace backup {

/// Deletes the backups that precede the newest one that is at least `retention_ms` old (-1: none),
/// and then the objects that no backup has or can get. While a remaining manifest or one of the
/// indexes that it needs is unreadable, those objects stay. Returns the number of deleted backups.
base::Result<size_t> apply_retention(Objects&, int64_t retention_ms, base::TimestampMs now);

}  // namespace backup
