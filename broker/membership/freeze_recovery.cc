#include "broker/membership/freeze_recovery.h"

#include <utility>

#include "spdlog/spdlog.h"

namespace broker {

FreezeRecovery::FreezeRecovery(io::Shard& home, io::Watchdog& watchdog, Registration& registration,
                               base::Function<void(const base::Status&)> on_failure)
    : watchdog_(watchdog),
      registration_(registration),
      on_failure_(std::move(on_failure)),
      watch_(home.loop()) {}

base::Status FreezeRecovery::start() {
    RETURN_IF_ERROR(watch_.start(watchdog_.descriptor()));
    recover();
    watchdog_.arm();
    return base::ok();
}

void FreezeRecovery::recover() {
    if (!watch_.is_started()) return;
    while (const auto freeze = watchdog_.take_freeze()) {
        spdlog::warn("this process was frozen for {} ms, so its watchdog closed all connections",
                     io::monotonic_clock() - freeze->since);
        registration_.end_session(freeze->since);
        if (const auto status = io::listen_again(freeze->listeners); !status.ok())
            return on_failure_(status);
    }
    watch_.set_drained();
    watch_.when_readable([this] { recover(); });
}

}  // namespace broker
