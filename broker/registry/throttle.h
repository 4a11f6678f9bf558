#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "broker/shard/client_usage.h"
#include "common/base/time.h"
#include "common/security/rights/quotas.h"

namespace broker::schemas {

/// Applies users' quotas to the registry's requests. Their usage is tracked apart from that of
/// Kafka requests: a consumer at its limit must still get the schema of its next record.
/// Thread-safe.
class Throttle {
  public:
    /// A request that would have to wait longer is rejected, as it holds a connection and its body.
    static constexpr int64_t kMaxDelayMs = 5000;

    explicit Throttle(rights::Windows windows) : usage_(windows) {}

    struct Client {
        const rights::Quotas& quotas;
        std::string_view user;
    };
    struct Delay {
        int64_t ms = 0;
        rights::Quota quota = rights::Quota::request_percentage;  // that causes it

        bool is_rejection() const { return ms > kMaxDelayMs; }
    };

    /// These return how long the request must wait before it takes effect. A write is charged
    /// already, unless it is rejected, so that concurrent ones queue behind it.
    Delay admit_write(const Client&, size_t body_bytes, base::InstantMs now);
    Delay admit_read(const Client&, base::InstantMs now) const;

    void charge_response(const Client&, size_t bytes, base::InstantMs now);
    void charge_time(const Client&, std::chrono::nanoseconds, base::InstantMs now);

  private:
    Delay delay_for(const Client&, rights::Quota byte_rate, base::InstantMs now) const;
    void charge(const Client&, rights::Quota, double amount, base::InstantMs now);

    ClientUsage usage_;
};

}  // namespace broker::schemas
