#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/membership/controller_link.h"
#include "broker/shard/local.h"
#include "broker/tiering/bucket_setup.h"
#include "storage/tiering/claim.h"

namespace broker {

/// Decides whether this broker may write to its bucket, and reports the bucket and its keys to the
/// controller. Used on the first shard. See docs/decisions/0073-the-cluster-knows-its-bucket.md.
class BucketCheck {
  public:
    using OnId = base::Function<void(base::Result<int64_t>)>;
    /// The place of a directory differs from that of its copies. See tiering::DiskClaim.
    static std::string place_of(const std::string& directory);

    BucketCheck(BucketSetup& setup, const Settings& settings, const Local& first,
                ControllerLink& controller, base::Function<uint64_t()> random);

    /// Without a place, no copy of a disk or of the bucket is detected.
    void start(const std::string& cluster_id, std::string place);
    /// `done` gets the bucket's id if the broker may write. kAborted means that it has to wait.
    void run(OnId done);
    /// Makes this broker's bucket and first key the cluster's.
    void claim(base::Function<void(base::Status)> done);
    /// Reads the bucket's id, and writes `new_id` if there is none. Callable on any shard, where
    /// `done` runs.
    void read_id(std::optional<int64_t> new_id, io::Shard&, OnId done);
    /// An error if the broker's disk or its bucket is a copy, or may be one.
    const base::Status& copy_status() const { return copy_status_; }

  private:
    int64_t random_id();
    void check_disk(int64_t id, OnId done);
    /// The active brokers that use their bucket.
    std::vector<const metadata::Broker*> peers() const;
    /// Reads the claims of those that are not in `seen_`, one after the other.
    void check_peers(size_t next, int64_t id, OnId done);
    base::Result<int64_t> judge_peers(int64_t id);
    base::Result<int64_t> judge(base::Result<int64_t> id);
    bool awaits_other_brokers() const;
    void send_claim(int64_t id, base::Function<void(base::Status)> done);

    BucketSetup& setup_;
    const base::BrokerId self_;
    const bool has_other_voters_;
    const Local& first_;
    ControllerLink& controller_;
    base::Function<uint64_t()> random_;
    std::string cluster_id_;
    base::InstantMs started_at_ = 0;
    std::optional<tiering::DiskClaim> disk_;
    std::string place_;
    std::map<base::BrokerId, base::Uuid> seen_;  // the incarnations that this bucket has shown
    base::Status copy_status_ = absl::AbortedError("this broker has not checked the bucket yet");
    bool has_seen_claim_ = false;
};

}  // namespace broker
