#pragma once
#include <algorithm>
#include <cstdint>

#include "common/base/backoff.h"
#include "common/base/time.h"

namespace broker {

/// When to fetch an issuer's keys next. Pure.
class RefreshSchedule {
  public:
    /// sasl.oauthbearer.jwks.endpoint.{refresh,retry.backoff,retry.backoff.max}.ms
    struct Settings {
        int64_t refresh_ms = 0;
        int64_t backoff_ms = 0;
        int64_t max_backoff_ms = 0;
    };
    /// Keeps the issuer from being polled in a tight loop, whatever the options are.
    static constexpr int64_t min_delay_ms = 10;

    explicit RefreshSchedule(const Settings& settings)
        : refresh_ms_(bounded(settings.refresh_ms)),
          backoff_{.initial_ms = bounded(settings.backoff_ms),
                   .max_ms = std::min(bounded(settings.max_backoff_ms), refresh_ms_)} {}

    void on_fetched(bool ok, base::InstantMs now) {
        last_fetch_ = now;
        failures_ = ok ? 0 : failures_ + 1;
    }

    /// `key_missing`: a token has named an unknown key since the last fetch. Any client can send
    /// such a token, so it causes at most one fetch per maximum backoff.
    base::InstantMs next(bool key_missing) const {
        if (failures_ > 0) return last_fetch_ + backoff_.delay_ms(failures_ - 1);
        return last_fetch_ + (key_missing ? backoff_.max_ms : refresh_ms_);
    }

  private:
    /// The options allow INT64_MAX, which would overflow when added to a time.
    static int64_t bounded(int64_t ms) {
        constexpr int64_t year_ms = int64_t{365} * 86'400'000;
        return std::clamp(ms, min_delay_ms, year_ms);
    }

    const int64_t refresh_ms_;
    const base::Backoff backoff_;
    base::InstantMs last_fetch_ = 0;
    int64_t failures_ = 0;  // since the last successful fetch
};

}  // namespace broker
