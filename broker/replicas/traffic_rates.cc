#include "broker/replicas/traffic_rates.h"

#include <algorithm>
#include <cmath>

namespace broker {

TrafficRates::Rates TrafficRates::update(const std::vector<Sample>& samples, base::InstantMs now) {
    const auto elapsed_ms = static_cast<double>(std::max<base::InstantMs>(now - sampled_at_, 1));
    // Until the broker has run for smoothing_ms, this gives the plain average.
    const double weight =
        std::min(1.0, elapsed_ms / static_cast<double>(std::clamp<base::InstantMs>(
                                       now - started_at_, 1, smoothing_ms)));
    const auto rate = [&](uint64_t counter, uint64_t before) {
        return static_cast<double>(counter - (counter < before ? 0 : before)) * 1000 / elapsed_ms;
    };
    Rates out;
    std::map<base::TopicPartition, Replica> next;
    for (const Sample& sample : samples) {
        const auto found = replicas_.find(sample.id);
        const Replica before = found == replicas_.end() ? Replica{} : found->second;
        const double inflow = rate(sample.bytes_in, before.bytes_in);
        const Replica replica{
            sample.bytes_in, sample.bytes_out, std::lerp(before.in_rate, inflow, weight),
            std::lerp(before.out_rate, rate(sample.bytes_out, before.bytes_out), weight)};
        const bool has_traffic = sample.bytes_in > 0 || sample.bytes_out > 0;
        if (has_traffic) next.emplace(sample.id, replica);
        if (inflow > 0) out.recent_inflows.emplace(sample.id, std::llround(inflow));
        if (has_traffic || sample.bytes > 0)
            out.smoothed.push_back({sample.id.topic, sample.id.index,
                                    static_cast<int64_t>(sample.bytes),
                                    std::llround(replica.in_rate), std::llround(replica.out_rate)});
    }
    replicas_ = std::move(next);
    sampled_at_ = now;
    return out;
}

}  // namespace broker
