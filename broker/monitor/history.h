#pragma once
#include <map>
#include <string>
#include <vector>

#include "broker/metrics/observed.h"
#include "broker/monitor/survey.h"
#include "common/base/histogram.h"
#include "common/base/time.h"

namespace broker::monitor {

/// What is kept from one time that metrics are asked for to the next.
class History {
  public:
    /// The thread that asks the disks; all others are event loops.
    static constexpr const char* disks = "disks";

    using Metrics = Survey<metrics::Figures>;

    /// Puts what the threads have answered into `to`. Of an event loop that hangs that is what it
    /// told last, so that what is counted does not go back.
    void take(const std::vector<Metrics::Thread>&, const Metrics::Answers&, metrics::Observed& to);

  private:
    struct Use {
        base::InstantMs at = 0;
        double cpu_seconds = 0;
        double idle = 1;
    };

    double idle_since_last(const std::string& loop, double cpu_seconds, base::InstantMs now);
    std::vector<base::Histogram> recent(const std::vector<base::Histogram>& all,
                                        base::InstantMs now);
    /// By where they began: what the times of records say is up to clients.
    void look_for_transactions(const std::vector<metrics::ShardFiguresPtr>&, base::InstantMs now);

    std::map<std::string, metrics::ShardFiguresPtr> shards_;  // by event loop
    std::map<std::string, Use> uses_;
    absl::flat_hash_map<base::TopicPartition, metrics::OpenTransaction> open_transactions_;
    /// The requests until the end of a time before, and of the one before that.
    std::vector<base::Histogram> older_, newer_;
    base::InstantMs newer_at_ = 0;
};

}  // namespace broker::monitor
