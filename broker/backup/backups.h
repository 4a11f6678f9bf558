#pragma once
#include <memory>

#include "broker/backup_service.h"
#include "broker/services.h"

namespace broker {

/// Takes backups on request, and by the schedule if this is the first active broker. It lists the
/// bucket's backups once a minute. Both run on threads of their own, with their own store client.
class Backups : public BackupService {
  public:
    /// It must outlive the shards' work.
    static base::Result<std::unique_ptr<Backups>> open(Services&, Local& first);

    /// Call once this broker serves.
    virtual void start() = 0;
    /// Abandons a backup in progress. Blocks; must not be called on a shard.
    virtual void stop() = 0;
};

}  // namespace broker
