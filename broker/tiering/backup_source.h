#pragma once
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "common/config/dynamic_configs.h"
#include "common/io/object/store.h"
#include "common/io/shard.h"
#include "storage/tiering/key_ring.h"

namespace broker {

/// The backup that a cluster was restored from, which has tiered records until they are copied. An
/// object in the cluster's own bucket says where it is. Callable from any thread.
class BackupSource {
  public:
    using Store = io::object::Store;
    using Done = Store::Done<base::Result<base::Bytes>>;

    static constexpr const char* description_key = "restore-source.aes";
    /// That object, before it is sealed. `options` are the backup's bucket.* options.
    static base::Bytes describe(const config::Configs& options, const std::string& manifest_key);

    BackupSource(Store& own, tiering::KeyRing keys, io::Shards& threads)
        : own_(own), keys_(std::move(keys)), threads_(threads) {}

    /// As Store::get(). An object counts as missing only while the backup's manifest is there.
    void get(const std::string& key, io::object::Range, Done);
    /// See Store::stop().
    void stop();

  private:
    struct Opened {
        std::unique_ptr<Store> store;
        std::string url;
        std::string manifest_key;
    };

    /// Blocks.
    base::Status open(base::Result<base::Bytes> description);
    /// Null until open() has succeeded.
    const Opened* opened();
    static void get_from(const Opened&, const std::string& key, io::object::Range, Done);

    Store& own_;
    const tiering::KeyRing keys_;
    io::Shards& threads_;
    std::mutex mutex_;  // guards the rest
    std::unique_ptr<const Opened> opened_;
    bool is_stopped_ = false;
};

}  // namespace broker
