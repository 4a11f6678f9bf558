#pragma once
#include <chrono>
#include <cstdint>

#include "broker/requests/call.h"
#include "common/security/rights/quotas.h"

namespace broker {

/// Charges `amount` to the client's quota, and returns the throttle time for the response. Returns
/// 0 if the client is within its quota, or has none.
int32_t throttle_ms(const Call&, rights::Quota, double amount);

/// The remaining throttle time that the client has incurred on any of its connections or calls.
std::chrono::milliseconds remaining_pause(const Call&, rights::Quota);

bool has_quota(const Call&, rights::Quota);
/// Whether the client has a request_percentage quota.
bool limits_request_time(const Call&);
/// Charges the time that an event loop spent on a request to that quota.
void spend_request_time(const Call&, std::chrono::nanoseconds);
/// Like spend_request_time(), but returns the throttle time: at least `ms`, that of another quota.
int32_t throttle_ms(const Call&, std::chrono::nanoseconds, int32_t ms);

/// The largest amount to serve the client in one response, so that throttle times stay short.
uint32_t max_burst(const Call&, rights::Quota);

}  // namespace broker
