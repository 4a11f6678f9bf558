#pragma once
#include <chrono>
#include <cstdint>

#include "broker/requests/call.h"
#include "security/rights/quotas.h"

namespace broker {

/// Counts what the client of a call has used of its quota. How long it has to pause, in ms, as
/// responses tell it; 0: it keeps to its quota, or has none.
int32_t throttle_ms(const Call&, rights::Quota, double amount);

/// What is left of the pause that the client has earned, by any of its connections or calls.
std::chrono::milliseconds pause_left(const Call&, rights::Quota);

bool has_quota(const Call&, rights::Quota);
/// Whether the time that the client's requests take is limited (request_percentage).
bool limits_request_time(const Call&);
/// Counts the time that an event loop was busy with a request of such a client.
void spend_request_time(const Call&, std::chrono::nanoseconds);
/// The same, and how long the client has to pause: `ms` for another quota, or longer for this one.
int32_t throttle_ms(const Call&, std::chrono::nanoseconds, int32_t ms);

/// The most that the client may be given at once, so that no pause gets long.
uint32_t most_at_once(const Call&, rights::Quota);

}  // namespace broker
