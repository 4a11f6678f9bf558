#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/membership/controller_link.h"
#include "broker/shard/local.h"
#include "broker/tiering/bucket_check.h"
#include "common/io/memory_budget.h"

namespace tiering {
struct Context;
}

namespace broker {

class MetadataFollower;

/// This broker's use of the bucket: a tiering::Context for each shard, and on the first the
/// periodic check of the bucket, and the deletion of removed topics. It must outlive the shards'
/// work.
class Tiers {
  public:
    Tiers(BucketSetup, const Settings&, io::Shards&, std::vector<std::unique_ptr<Local>>& locals,
          ControllerLink&);
    ~Tiers();

    tiering::Context& context(size_t shard);
    /// Call before any partition is opened. The checks begin once the metadata has the broker's
    /// `epoch`. See BucketCheck::start() for `place`.
    void start(const std::string& cluster_id, int64_t epoch, MetadataFollower&, std::string place);
    /// Blocks; must not be called on a shard.
    void stop();

  private:
    class OfShard;

    // On the first shard.
    void check_bucket();
    void bucket_checked(const base::Result<int64_t>& id);
    /// Deletes the objects of these topics, one after the other, and then waits for the next check.
    void remove_topics(std::vector<base::TopicId>);
    void report_failed_check(const base::Status&);
    void topic_emptied(const base::TopicId&);
    void schedule_check(std::chrono::milliseconds delay);

    io::MemoryBudget upload_memory_;  // outlives the work that is left in `setup_`
    BucketSetup setup_;
    const base::BrokerId self_;
    const Local& first_;
    ControllerLink& controller_;
    MetadataFollower* metadata_ = nullptr;
    std::vector<std::unique_ptr<OfShard>> shards_;
    // On the first shard.
    BucketCheck check_;
    std::unique_ptr<io::Timer> check_timer_;
    std::map<base::TopicId, base::InstantMs> emptied_at_;  // of removed topics
    int failed_checks_ = 0;                                // in a row
    std::string error_;                                    // of the last check
    std::string tier_error_;  // the last lasting failure of any partition
    base::InstantMs tier_failed_at_ = 0;
    bool stopped_ = false;
};

}  // namespace broker
