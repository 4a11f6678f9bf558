#pragma once
#include <atomic>
#include <memory>
#include <string>

#include "broker/tiering/bucket_setup.h"
#include "common/config/bucket_options.h"
#include "services/backup/objects.h"

namespace broker {

/// A bucket that a command uses.
class OpenBucket {
  public:
    /// Takes the bucket.* options.
    static base::Result<std::unique_ptr<OpenBucket>> open(const config::Configs& options);

    OpenBucket(BucketSetup setup, config::Configs options);
    ~OpenBucket();

    const config::Configs& options() const { return options_; }
    const std::string& url() const { return options_.at(config::bucket_url); }
    backup::Objects& objects() { return objects_; }
    /// From now on, calls wait for a quarter of an hour while the store is unavailable. Call it
    /// once the store has responded, so that a wrong option still fails quickly.
    void wait_out_outages() { waits_out_outages_ = true; }

  private:
    base::Status retry(int failures, const base::Status& last);

    BucketSetup setup_;
    const config::Configs options_;
    std::atomic<bool> waits_out_outages_ = false;
    std::atomic<base::InstantMs> warned_at_ = 0;
    backup::Objects objects_;
};

}  // namespace broker
