#pragma once
#include <chrono>
#include <cstdint>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/kafka/messages/backups.h"

namespace broker {

/// This broker's part in backups, as handlers, metrics and the console use it. Callable from any
/// thread; nothing blocks.
class BackupService {
  public:
    virtual ~BackupService() = default;

    /// Returns the number of the run that will take the backup.
    virtual base::Result<int64_t> create(bool full) = 0;
    virtual kafka::DescribeBackupsResponse describe() const = 0;
    /// `done` runs on any thread, after the bucket has been listed again.
    virtual void refresh(base::Function<void()> done) = 0;
    /// Starts, extends or ends a pause of compaction. False if there is none to extend.
    virtual bool change_pause(const kafka::CutBackupRequest&) = 0;
    /// Whether such a pause lasts.
    virtual bool is_paused() const = 0;
};

}  // namespace broker
