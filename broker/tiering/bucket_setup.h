#pragma once
#include <memory>

#include "broker/settings.h"
#include "broker/tiering/backup_source.h"
#include "common/io/object/store.h"
#include "common/io/shard.h"
#include "storage/tiering/key_ring.h"

namespace broker {

/// The store and the keys that the bucket.* options name.
struct BucketSetup {
    bool is_configured = false;
    std::unique_ptr<io::Shards> threads;  // null unless `is_configured`
    /// Unless `is_configured`, every call fails at once with kFailedPrecondition.
    std::unique_ptr<io::object::Store> store;
    tiering::KeyRing keys;
    std::unique_ptr<BackupSource> source = nullptr;  // null unless `is_configured`

    /// Reads the files that the options name, but does not contact the store. kInvalidArgument
    /// names the option.
    static base::Result<BucketSetup> open(const Settings&);
    /// The same for the bucket.url of these options, whatever the node's roles are.
    static base::Result<BucketSetup> connect(const config::Configs&);
};

}  // namespace broker
