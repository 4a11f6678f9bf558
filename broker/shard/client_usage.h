#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>

#include "common/base/time.h"
#include "common/security/rights/quotas.h"
#include "common/security/rights/usage.h"

namespace broker {

/// Tracks the quota usage of this broker's clients across all shards. Thread-safe; clients without
/// a quota never reach it.
class ClientUsage {
  public:
    /// Clients choose their own ids, so idle entries are evicted above this count.
    static constexpr size_t eviction_threshold = 10'000;

    explicit ClientUsage(rights::Windows windows) : windows_(windows) {}

    struct Client {
        std::string_view user;
        std::string_view client_id;
    };
    /// Records usage, and returns the throttle time in ms that brings the client back to the limit.
    /// For request time it is capped at one window, as in Kafka.
    int64_t spend(rights::Quota, const rights::Quotas::Limit&, const Client&, double amount,
                  base::InstantMs now);
    /// The remainder of the longest pause that spend() has returned under this same limit, in ms.
    int64_t pause_left_ms(rights::Quota, const rights::Quotas::Limit&, const Client&,
                          base::InstantMs now) const;
    /// The largest amount that can be used at one time without throttling.
    double max_burst(const rights::Quotas::Limit&) const;
    size_t size() const;

  private:
    using Key = std::tuple<rights::Quota, std::string, std::string>;
    struct Entry {
        rights::Usage usage;
        double limit = 0;
        base::InstantMs paused_until = 0;  // valid for `limit`
    };
    static Key key_of(rights::Quota, const rights::Quotas::Limit&, const Client&);

    const rights::Windows windows_;
    mutable std::mutex mutex_;
    std::map<Key, Entry> used_;
    size_t evict_at_ = eviction_threshold;
};

}  // namespace broker
