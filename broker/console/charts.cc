#include "broker/console/charts.h"

#include <algorithm>

#include "common/base/contains.h"
#include "common/metadata/internal_topics.h"

namespace broker::console {

namespace {

template <class T>
void append_all(std::vector<T>& to, const std::vector<T>& more) {
    to.insert(to.end(), more.begin(), more.end());
}

/// Returns the percentile of the values that were added since `before`.
std::optional<int64_t> recent_percentile(base::Histogram all, const base::Histogram& before,
                                         double percent) {
    all.subtract(before);
    if (all.count() == 0) return std::nullopt;
    return static_cast<int64_t>(all.percentile(percent));
}

}  // namespace

void Sample::add(const Sample& other) {
    bytes_in += other.bytes_in;
    bytes_out += other.bytes_out;
    produce_us.add(other.produce_us);
    produce_stages.add(other.produce_stages);
    append_all(offsets_partitions, other.offsets_partitions);
    append_all(groups, other.groups);
    append_all(high_watermarks, other.high_watermarks);
}

void Charts::add(const Sample& sample, const metadata::Image& image, bool stale,
                 base::InstantMs now) {
    Point point{.at = now};
    add_traffic(sample, point);
    if (!stale) point.lag = add_lag(sample, image, now);
    points_.push_back(point);
    expire(now);
}

void Charts::add_traffic(const Sample& sample, Point& point) {
    const auto before =
        std::exchange(previous_, Counters{point.at, sample.bytes_in, sample.bytes_out,
                                          sample.produce_us, sample.produce_stages});
    const auto elapsed_ms = before ? point.at - before->at : 0;
    // Averaging over a period without samples would hide that the broker stalled.
    if (elapsed_ms <= 0 || elapsed_ms >= 2 * interval_ms) return;
    const auto rate = [elapsed_ms](uint64_t bytes) {
        return static_cast<int64_t>(bytes) * 1000 / elapsed_ms;
    };
    point.bytes_in_per_second = rate(sample.bytes_in - before->bytes_in);
    point.bytes_out_per_second = rate(sample.bytes_out - before->bytes_out);
    point.produce_p50_us = recent_percentile(sample.produce_us, before->produce_us, 50);
    point.produce_p99_us = recent_percentile(sample.produce_us, before->produce_us, 99);
    for (size_t stage = 0; stage < point.stage_p99_us.size(); ++stage)
        point.stage_p99_us[stage] = recent_percentile(sample.produce_stages.of(stage),
                                                      before->produce_stages.of(stage), 99);
}

bool Charts::in_sync(const metadata::Partition& partition) const {
    return partition.leader != metadata::kNoBroker && base::contains(partition.isr, self_);
}

Charts::Lag Charts::lag_of(const Sample::Group& group, const HighWatermarks& high_watermarks,
                           const metadata::Image& image) const {
    Lag lag;
    for (const auto& [id, committed] : group.committed) {
        const auto* partition = image.partition(id);
        if (partition == nullptr) continue;
        lag.topics.insert(image.topic(id.topic)->name);
        ++lag.partitions;
        if (!base::contains(partition->replicas, self_)) continue;
        ++lag.local_partitions;
        const auto end = high_watermarks.find(id);
        if (end == high_watermarks.end() || !in_sync(*partition)) lag.records.reset();
        else if (lag.records) *lag.records += std::max<int64_t>(0, end->second - committed);
    }
    return lag;
}

/// Returns the total of all groups.
std::optional<int64_t> Charts::add_lag(const Sample& sample, const metadata::Image& image,
                                       base::InstantMs now) {
    const auto offsets = image.topic(metadata::offsets_topic);
    if (!offsets) return 0;
    std::optional<int64_t> total = 0;
    std::set<base::PartitionIndex> current;
    for (const auto& partition : offsets->partitions) {
        const bool sampled = base::contains(sample.offsets_partitions, partition->index);
        if (!base::contains(partition->replicas, self_)) partial_at_ = now;
        else if (sampled && in_sync(*partition)) current.insert(partition->index);
        else total.reset();
    }
    if (sample.groups.empty()) return total;
    const HighWatermarks ends(sample.high_watermarks.begin(), sample.high_watermarks.end());
    for (const auto& group : sample.groups) {
        if (!current.contains(group.offsets_partition)) continue;
        auto lag = lag_of(group, ends, image);
        if (lag.local_partitions < lag.partitions) partial_at_ = now;
        if (!lag.records) total.reset();
        if (!lag.records || lag.local_partitions == 0) continue;
        if (total) *total += *lag.records;
        if (groups_.size() == max_groups && !groups_.contains(group.name)) continue;
        auto& series = groups_[group.name];
        series.points.emplace_back(now, *lag.records);
        series.latest = std::move(lag);
    }
    return total;
}

void Charts::expire(base::InstantMs now) {
    const auto oldest = now - retention_ms;
    while (points_.front().at < oldest) points_.pop_front();
    if (partial_at_ && *partial_at_ < oldest) partial_at_.reset();
    for (auto& [name, series] : groups_)
        while (!series.points.empty() && series.points.front().first < oldest)
            series.points.pop_front();
    std::erase_if(groups_, [](const auto& group) { return group.second.points.empty(); });
}

Json Charts::json(base::InstantMs now) const {
    auto points = Json::array();
    for (const auto& point : points_) {
        points.push_back({{"ago_ms", now - point.at},
                          {"bytes_in", or_null(point.bytes_in_per_second)},
                          {"bytes_out", or_null(point.bytes_out_per_second)},
                          {"produce_p50_us", or_null(point.produce_p50_us)},
                          {"produce_p99_us", or_null(point.produce_p99_us)},
                          {"lag", or_null(point.lag)}});
        for (size_t stage = 0; stage < point.stage_p99_us.size(); ++stage)
            points.back()[std::string(metrics::ProduceStages::names[stage]) + "_p99_us"] =
                or_null(point.stage_p99_us[stage]);
    }
    return {{"broker", self_.value},
            {"interval_ms", interval_ms},
            {"lag_covers_cluster", !partial_at_},
            {"points", std::move(points)}};
}

Json Charts::group_json(const std::string& group, const monitor::Sees& is_visible,
                        base::InstantMs now) const {
    Json out{{"broker", self_.value}, {"interval_ms", interval_ms}, {"points", Json::array()}};
    const auto found = groups_.find(group);
    if (found == groups_.end() || !std::ranges::all_of(found->second.latest.topics, is_visible))
        return out;
    const auto& series = found->second;
    for (const auto& [at, lag] : series.points)
        out["points"].push_back({{"ago_ms", now - at}, {"lag", lag}});
    out["partitions"] = series.latest.partitions;
    out["local_partitions"] = series.latest.local_partitions;
    return out;
}

}  // namespace broker::console
