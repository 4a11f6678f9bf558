#pragma once
#include <cstdint>
#include <string>

#include "common/base/time.h"
#include "services/backup/objects.h"

namespace backup {

/// Deletes expired backups, and objects that no backup has. Its work follows what has changed, and
/// its memory the largest topic's index.
class Retention {
  public:
    explicit Retention(Objects& objects) : objects_(objects) {}

    /// Deletes the backups that precede the newest one that is at least `retention_ms` old (-1:
    /// none), and returns their number. The newest complete backup stays, and so does any that
    /// needs another key. Blocks.
    base::Result<size_t> apply(int64_t retention_ms, base::TimestampMs now);

  private:
    Objects& objects_;
    /// Each call also sweeps a page of all objects, from this key on, for those that a crash or a
    /// late write has left.
    std::string swept_key_;
};

}  // namespace backup
