#pragma once
#include <optional>
#include <string>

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
    /// See tiering::DiskClaim.
    struct Disk {
        std::string id;
        std::string place;
    };
    /// The place of a directory differs from that of its copies.
    static Disk disk_at(const std::string& directory, const base::Uuid& id);

    BucketCheck(BucketSetup& setup, const Settings& settings, const Local& first,
                ControllerLink& controller, base::Function<uint64_t()> random);

    /// Without a disk, no clone is detected.
    void start(const std::string& cluster_id, const std::optional<Disk>&);
    /// `done` gets the bucket's id if the broker may write. kAborted means that it has to wait.
    void run(OnId done);
    /// Makes this broker's bucket and first key the cluster's.
    void claim(base::Function<void(base::Status)> done);
    /// Reads the bucket's id, and writes `new_id` if there is none. Callable on any shard, where
    /// `done` runs.
    void read_id(std::optional<int64_t> new_id, io::Shard&, OnId done);
    /// The last verdict of the disk's claim.
    const base::Status& disk_status() const { return disk_status_; }

  private:
    int64_t random_id();
    void check_disk(int64_t id, OnId done);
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
    base::Status disk_status_ = absl::AbortedError("this broker has not checked the bucket yet");
    bool has_seen_claim_ = false;
};

}  // namespace broker
