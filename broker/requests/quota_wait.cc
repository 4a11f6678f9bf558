#include "broker/requests/quota_wait.h"

#include <algorithm>
#include <utility>

#include "broker/requests/quotas.h"

namespace broker {

namespace {

constexpr std::chrono::milliseconds kQuotaPollInterval{250};

thread_local bool charging_request_time = false;

}  // namespace

std::chrono::milliseconds QuotaWait::pause() const {
    const auto time_pause = remaining_pause(call_, rights::Quota::request_percentage);
    return bytes_ ? std::max(time_pause, remaining_pause(call_, *bytes_)) : time_pause;
}

void QuotaWait::start(const io::MemoryBudget* held, base::Function<void(bool)> done) {
    poll(call_.local.shard.now() + pause().count(), held, std::move(done));
}

void QuotaWait::poll(base::InstantMs until, const io::MemoryBudget* held,
                     base::Function<void(bool)> done) {
    auto& shard = call_.local.shard;
    const auto remaining = std::min(pause(), std::chrono::milliseconds(until - shard.now()));
    if (remaining.count() <= 0) return done(true);
    if (held != nullptr && held->contended()) return done(false);
    timer_ = shard.after(std::min(remaining, kQuotaPollInterval),
                         [this, until, held, done = std::move(done)]() mutable {
                             poll(until, held, std::move(done));
                         });
}

RequestTime::RequestTime(const CallPtr& call) {
    if (!limits_request_time(*call) || std::exchange(charging_request_time, true)) return;
    call_ = call;
    started_at_ = std::chrono::steady_clock::now();
}

RequestTime::~RequestTime() {
    if (!call_) return;
    charging_request_time = false;
    throttle_ms(*call_, std::chrono::steady_clock::now() - started_at_, 0);
}

}  // namespace broker
