#pragma once
#include <memory>
#include <vector>

#include "broker/console/charts.h"
#include "broker/monitor/survey.h"
#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker {
struct Local;
struct Services;
}  // namespace broker

namespace broker::console {

/// Samples all shards at the start, and then every Charts::interval_ms. A sample is skipped while
/// any shard hangs. Runs on the monitor's shard, and must be destroyed before the other shards
/// stop.
class Sampler {
  public:
    Sampler(io::Shard& shard, const Services&, const std::vector<std::unique_ptr<Local>>& locals,
            base::Function<void(const Sample&)> on_sample);

  private:
    void sample();

    io::Shard& shard_;
    base::Function<void(const Sample&)> on_sample_;
    Survey<Sample> survey_;  // after on_sample_: it calls back when it is destroyed
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker::console
