#pragma once
#include <cstdint>
#include <map>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/messages/report_load.h"

namespace broker {

/// Turns the byte counters of a broker's replicas into rates.
class TrafficRates {
  public:
    /// Older traffic counts for less: a third as much after this time.
    static constexpr base::InstantMs smoothing_ms = 300'000;

    struct Sample {
        base::TopicPartition id;
        uint64_t bytes = 0;     // of the log
        uint64_t bytes_in = 0;  // counters, which begin at 0 when the log is opened
        uint64_t bytes_out = 0;
    };
    struct Rates {
        std::vector<kafka::ReportLoadRequest::PartitionData> smoothed;
        std::map<base::TopicPartition, int64_t>
            recent_inflows;  // since the last samples; none is 0
    };

    explicit TrafficRates(base::InstantMs now) : started_at_(now), sampled_at_(now) {}

    /// `samples` has all of the broker's replicas.
    Rates update(const std::vector<Sample>& samples, base::InstantMs now);

  private:
    struct Replica {
        uint64_t bytes_in = 0, bytes_out = 0;
        double in_rate = 0, out_rate = 0;
    };

    const base::InstantMs started_at_;
    base::InstantMs sampled_at_;
    std::map<base::TopicPartition, Replica> replicas_;  // those with traffic
};

}  // namespace broker
