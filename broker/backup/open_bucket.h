#pragma once
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "broker/tiering/bucket_setup.h"
#include "common/config/bucket_options.h"
#include "services/backup/objects.h"

namespace broker {

/// A bucket that a command uses.
class OpenBucket {
  public:
    /// `options` have the credentials and the keys.
    static base::Result<std::unique_ptr<OpenBucket>> open(config::Configs options,
                                                          const std::string& url) {
        options[config::bucket_url] = url;
        ASSIGN_OR_RETURN(auto setup, BucketSetup::connect(options));
        return std::make_unique<OpenBucket>(std::move(setup), url);
    }

    OpenBucket(BucketSetup setup, std::string url)
        : setup_(std::move(setup)),
          url_(std::move(url)),
          objects_(*setup_.store, setup_.keys, sleep) {}
    ~OpenBucket() {
        setup_.store->stop();
        setup_.threads->stop();
    }

    const std::string& url() const { return url_; }
    backup::Objects& objects() { return objects_; }

  private:
    static base::Status sleep(std::chrono::milliseconds time) {
        std::this_thread::sleep_for(time);
        return base::ok();
    }

    BucketSetup setup_;
    const std::string url_;
    backup::Objects objects_;
};

}  // namespace broker
