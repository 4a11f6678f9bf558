#include "broker/requests/quotas.h"

#include <algorithm>
#include <limits>

#include "broker/shard/client_usage.h"
#include "common/io/shard.h"

namespace broker {

namespace {

std::string_view user_of(const Call& call) { return rights::user_of(call.principal->name); }

/// Requests between brokers have no quota.
std::optional<rights::Quotas::Limit> limit_of(const Call& call, rights::Quota quota) {
    if (call.principal->node) return std::nullopt;
    return call.local.image->quotas()->of_client(quota, user_of(call), call.client_id);
}

int32_t spend(const Call& call, rights::Quota quota, double amount) {
    const auto limit = limit_of(call, quota);
    if (!limit) return 0;
    const auto ms = call.services.usage.spend(quota, *limit, {user_of(call), call.client_id},
                                              amount, io::monotonic_clock());
    return static_cast<int32_t>(std::min<int64_t>(ms, std::numeric_limits<int32_t>::max()));
}

/// One second of one thread counts as 100.
int32_t spend(const Call& call, std::chrono::nanoseconds busy) {
    const double seconds = std::chrono::duration<double>(busy).count();
    return spend(call, rights::Quota::request_percentage, seconds * 100);
}

}  // namespace

int32_t throttle_ms(const Call& call, rights::Quota quota, double amount) {
    const int32_t ms = spend(call, quota, amount);
    if (ms > 0) call.local.counters.throttled(quota, ms);
    return ms;
}

std::chrono::milliseconds remaining_pause(const Call& call, rights::Quota quota) {
    const auto limit = limit_of(call, quota);
    if (!limit) return {};
    return std::chrono::milliseconds(call.services.usage.pause_left_ms(
        quota, *limit, {user_of(call), call.client_id}, io::monotonic_clock()));
}

bool has_quota(const Call& call, rights::Quota quota) { return limit_of(call, quota).has_value(); }

bool limits_request_time(const Call& call) {
    return has_quota(call, rights::Quota::request_percentage);
}

void spend_request_time(const Call& call, std::chrono::nanoseconds busy) { spend(call, busy); }

int32_t throttle_ms(const Call& call, std::chrono::nanoseconds busy, int32_t ms) {
    const int32_t pause_ms = spend(call, busy);
    if (pause_ms <= ms) return ms;
    // The first `ms` were already counted for the other quota.
    call.local.counters.throttled(rights::Quota::request_percentage, pause_ms - ms);
    return pause_ms;
}

uint32_t max_burst(const Call& call, rights::Quota quota) {
    constexpr auto unlimited = std::numeric_limits<uint32_t>::max();
    const auto limit = limit_of(call, quota);
    if (!limit) return unlimited;
    return static_cast<uint32_t>(
        std::clamp<double>(call.services.usage.max_burst(*limit), 1, unlimited));
}

}  // namespace broker
