#include "broker/backup/open_bucket.h"

#include <functional>
#include <thread>
#include <utility>

#include "common/base/backoff.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

constexpr base::Backoff kOutageBackoff{200, 3000};
constexpr int kMaxOutageRetries = 300;
constexpr base::InstantMs kWarnOfOutageEveryMs = 30'000;

base::Status sleep_in_command(std::chrono::milliseconds time) {
    std::this_thread::sleep_for(time);
    return base::ok();
}

}  // namespace

base::Result<std::unique_ptr<OpenBucket>> OpenBucket::open(const config::Configs& options) {
    ASSIGN_OR_RETURN(auto setup, BucketSetup::connect(options));
    return std::make_unique<OpenBucket>(std::move(setup), options);
}

OpenBucket::OpenBucket(BucketSetup setup, config::Configs options)
    : setup_(std::move(setup)),
      options_(std::move(options)),
      objects_(*setup_.store, setup_.keys, std::bind_front(&OpenBucket::retry, this)) {}

OpenBucket::~OpenBucket() {
    setup_.store->stop();
    setup_.threads->stop();
}

base::Status OpenBucket::retry(int failures, const base::Status& last) {
    if (!waits_out_outages_) return backup::brief_retry(sleep_in_command)(failures, last);
    if (failures > kMaxOutageRetries) return last;
    const base::InstantMs now = io::monotonic_clock();
    if (base::InstantMs before = warned_at_; failures > 2 && now - before >= kWarnOfOutageEveryMs &&
                                             warned_at_.compare_exchange_strong(before, now))
        spdlog::warn("waiting up to 15 minutes for {}: {}", url(), base::message(last));
    return sleep_in_command(std::chrono::milliseconds(kOutageBackoff.delay_ms(failures - 1)));
}

}  // namespace broker
