#include "broker/registry/throttle.h"

#include <optional>

namespace broker::schemas {

namespace {

/// HTTP has no client id. A quota for client ids alone would be shared by all users, so it doesn't
/// apply.
std::optional<rights::Quotas::Limit> user_limit(const Throttle::Client& client,
                                                rights::Quota quota) {
    const auto limit = client.quotas.of_client(quota, client.user, "");
    return limit && limit->by_user ? limit : std::nullopt;
}

}  // namespace

Throttle::Delay Throttle::admit_write(const Client& client, size_t body_bytes,
                                      base::InstantMs now) {
    const Delay delay = delay_for(client, rights::Quota::producer_byte_rate, now);
    if (!delay.is_rejection())
        charge(client, rights::Quota::producer_byte_rate, static_cast<double>(body_bytes), now);
    return delay;
}

Throttle::Delay Throttle::admit_read(const Client& client, base::InstantMs now) const {
    return delay_for(client, rights::Quota::consumer_byte_rate, now);
}

void Throttle::charge_response(const Client& client, size_t bytes, base::InstantMs now) {
    charge(client, rights::Quota::consumer_byte_rate, static_cast<double>(bytes), now);
}

void Throttle::charge_time(const Client& client, std::chrono::nanoseconds busy,
                           base::InstantMs now) {
    const double percent_seconds = 100 * std::chrono::duration<double>(busy).count();
    charge(client, rights::Quota::request_percentage, percent_seconds, now);
}

Throttle::Delay Throttle::delay_for(const Client& client, rights::Quota byte_rate,
                                    base::InstantMs now) const {
    Delay longest;
    for (const rights::Quota quota : {byte_rate, rights::Quota::request_percentage}) {
        const auto limit = user_limit(client, quota);
        const int64_t ms = limit ? usage_.pause_left_ms(quota, *limit, {client.user, ""}, now) : 0;
        if (ms > longest.ms) longest = {ms, quota};
    }
    return longest;
}

void Throttle::charge(const Client& client, rights::Quota quota, double amount,
                      base::InstantMs now) {
    if (const auto limit = user_limit(client, quota))
        usage_.spend(quota, *limit, {client.user, ""}, amount, now);
}

}  // namespace broker::schemas
