#include "controller/balancer/settings.h"

#include <algorithm>

#include "common/config/balancer_options.h"
#include "common/metadata/features.h"

namespace balancer {

Settings::Settings(const controller::State& state)
    : enabled(metadata::balancer_served(state.image) &&
              state.configs().broker_bool(config::balancer_enable)),
      settle_ms(state.configs().broker_int(config::balancer_settle_ms)),
      failure_timeout_ms(state.configs().broker_int(config::balancer_failure_timeout_ms)),
      max_moves(static_cast<int32_t>(state.configs().broker_int(config::balancer_max_moves))),
      max_disk_usage(
          static_cast<double>(state.configs().broker_int(config::balancer_max_disk_percent)) /
          100) {}

base::InstantMs Settings::load_window_ms() const {
    constexpr int64_t settle_times = 20;
    return std::min(settle_ms, INT64_MAX / settle_times) * settle_times;
}

base::InstantMs Settings::leader_rest_ms() const {
    constexpr base::InstantMs max_rest_ms = 10'000;
    return std::min(settle_ms, max_rest_ms);
}

}  // namespace balancer
