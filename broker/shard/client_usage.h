#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>

#include "base/time.h"
#include "security/rights/quotas.h"
#include "security/rights/usage.h"

namespace broker {

/// What clients with quotas use of this broker, whichever shards they are connected to. From any
/// thread; whoever has no quota does not come here.
class ClientUsage {
  public:
    /// Clients choose their ids: beyond so many, those that are idle are forgotten.
    static constexpr size_t many = 10'000;

    explicit ClientUsage(rights::Windows windows) : windows_(windows) {}

    struct Client {
        std::string_view user;
        std::string_view client_id;
    };
    /// Counts what the client has used. How long it has to pause to come down to the limit, in ms;
    /// for the time of requests one window at the most, as Kafka has it.
    int64_t spend(rights::Quota, const rights::Quotas::Limit&, const Client&, double amount,
                  base::InstantMs now);
    /// What is left of the longest pause that spend() has returned under this very limit, in ms.
    int64_t pause_left_ms(rights::Quota, const rights::Quotas::Limit&, const Client&,
                          base::InstantMs now) const;
    /// The most that can be used at once without a pause.
    double most_at_once(const rights::Quotas::Limit&) const;
    size_t size() const;

  private:
    using Key = std::tuple<rights::Quota, std::string, std::string>;
    struct Entry {
        rights::Usage usage;
        double limit = 0;
        base::InstantMs paused_until = 0;  // under that limit
    };
    static Key key_of(rights::Quota, const rights::Quotas::Limit&, const Client&);

    const rights::Windows windows_;
    mutable std::mutex mutex_;
    std::map<Key, Entry> used_;
    size_t forget_at_ = many;
};

}  // namespace broker
