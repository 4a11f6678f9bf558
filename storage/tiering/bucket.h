#pragma once
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/io/object/store.h"
#include "common/io/shard.h"
#include "storage/tiering/block.h"
#include "storage/tiering/key_ring.h"
#include "storage/tiering/manifest.h"
#include "storage/tiering/upload.h"

namespace tiering {

/// The store as one shard uses it: calls and callbacks run on that shard, and reading segments,
/// sealing and parsing on the pool of `threads`. It must outlive the work of both. Errors name the
/// object.
class Bucket {
  public:
    template <class T>
    using Done = base::Function<void(T)>;
    using Keys = io::object::Store::Keys;
    using ManifestPtr = std::shared_ptr<const Manifest>;
    using BlockPtr = std::shared_ptr<const Block>;

    /// Reads an object of the backup that the cluster was restored from, as Store::get() does.
    using GetSource = std::function<void(const std::string& key, io::object::Range,
                                         Done<base::Result<base::Bytes>>)>;

    Bucket(io::object::Store& store, GetSource get_source, const KeyRing& keys, io::Shards& threads,
           io::Shard& shard)
        : store_(store),
          get_source_(std::move(get_source)),
          keys_(keys),
          threads_(threads),
          shard_(shard) {}

    bool encrypts() const { return keys_.encrypts(); }
    /// Whether a missing or damaged chunk of that backup gives a block without records.
    void accept_gaps(bool accepts) { accepts_gaps_ = accepts; }

    /// kDataLoss means that the segment is corrupt.
    void put_records(std::string key, UploadSource, const Limits&, Done<base::Result<Uploaded>>);
    void put_manifest(const std::string& key, const Manifest&, Done<base::Status>);
    void get_block(const std::string& key, const BlockRef&, Done<base::Result<BlockPtr>>);
    void get_manifest(const std::string& key, Done<base::Result<ManifestPtr>>);
    void list(const std::string& folder, Done<base::Result<Keys>>);
    /// Stops at the first failure.
    void remove(Keys, Done<base::Status>);

  private:
    template <class T>
    Done<T> on_shard(Done<T>);
    /// The callback of a download, which opens and parses it on the pool.
    template <class T, class Parse>
    Done<base::Result<base::Bytes>> parsed(SealedPlace, Parse, Done<base::Result<T>>);
    void get_source_block(const std::string& key, const BlockRef&, Done<base::Result<BlockPtr>>);

    io::object::Store& store_;
    const GetSource get_source_;
    bool accepts_gaps_ = false;
    const KeyRing& keys_;
    io::Shards& threads_;
    io::Shard& shard_;
};

}  // namespace tiering
