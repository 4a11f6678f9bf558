#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "common/base/time.h"
#include "common/io/object/store.h"

namespace tiering {

/// The object that says which cluster a bucket's prefix belongs to.
inline const std::string claim_key = "moldau-bucket.properties";

/// Verifies that the store belongs to this cluster, and claims it with `new_bucket_id`, if
/// given, if it belongs to none. `done` gets the bucket's id, on any thread. kFailedPrecondition if
/// another cluster has it, or none.
void claim_bucket(io::object::Store&, const std::string& cluster_id,
                  std::optional<int64_t> new_bucket_id,
                  base::Function<void(base::Result<int64_t>)> done);

/// Tells a broker from a copy of its disk, which has the same metadata. The bucket names the place
/// where each disk is used. A broker in another place asks there, and takes over if nobody objects.
class DiskClaim {
  public:
    /// The owner must check more often than this.
    static constexpr base::InstantMs wait_ms = 30'000;

    /// No two running brokers have the same `place`.
    DiskClaim(io::object::Store& store, const std::string& disk_id, std::string place,
              std::string incarnation)
        : store_(store),
          key_(key_of(disk_id)),
          place_(std::move(place)),
          incarnation_(std::move(incarnation)) {}

    /// `done` gets the incarnation of the disk's owner, on any thread; empty if it has none. A copy
    /// of the bucket lacks those of brokers that have started since.
    static void read_incarnation(io::object::Store&, const std::string& disk_id,
                                 base::Function<void(base::Result<std::string>)> done);

    /// One call at a time. `done` runs on any thread: with kAborted while it waits for an
    /// objection, and with kFailedPrecondition for good after one.
    void check(base::InstantMs now, base::Function<void(base::Status)> done);

  private:
    void decide(base::View stored, base::InstantMs now, base::Function<void(base::Status)> done);
    static std::string key_of(const std::string& disk_id) { return "disks/" + disk_id; }
    std::string own_text() const;
    void write(const std::string& text, io::object::Store::Put,
               base::Function<void(base::Status)> done);

    io::object::Store& store_;
    const std::string key_;
    const std::string place_;
    const std::string incarnation_;
    std::optional<base::InstantMs> challenged_at_;
    bool is_copy_ = false;
};

}  // namespace tiering
