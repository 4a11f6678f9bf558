#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/console/json.h"
#include "broker/monitor/cluster_json.h"
#include "broker/shard/produce_stages.h"
#include "common/base/histogram.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/image.h"

namespace broker::console {

/// The counters and offsets of a broker, or of one of its shards, at one time.
struct Sample {
    using PartitionOffsets = std::vector<std::pair<base::TopicPartition, base::Offset>>;
    struct Group {
        std::string name;
        base::PartitionIndex offsets_partition = 0;  // of __consumer_offsets
        PartitionOffsets committed = {};
    };

    // Since the broker started.
    uint64_t bytes_in = 0;
    uint64_t bytes_out = 0;
    base::Histogram produce_us{3};
    metrics::ProduceStages produce_stages = {};

    /// The partitions of __consumer_offsets whose groups are all in `groups`.
    std::vector<base::PartitionIndex> offsets_partitions = {};
    std::vector<Group> groups = {};
    PartitionOffsets high_watermarks = {};  // of the replicas on this broker

    void add(const Sample& other);
};

/// Throughput, produce latency and consumer lag of the last hour, from this broker's samples. Pure.
/// Unknown values are null, never 0, so that the page draws a gap.
class Charts {
  public:
    static constexpr base::InstantMs interval_ms = 15'000;
    static constexpr base::InstantMs retention_ms = 3'600'000;
    /// Limits the groups that have their own chart, of about 4 kB each. The total includes all
    /// groups.
    static constexpr size_t max_groups = 1000;

    explicit Charts(base::BrokerId self) : self_(self) {}

    /// `stale`: the image, and with it the ISRs, may be outdated.
    void add(const Sample&, const metadata::Image&, bool stale, base::InstantMs now);

    /// Points are ordered by time, and have their age as `ago_ms`.
    Json json(base::InstantMs now) const;
    /// Has no points if the group reads a topic that `is_visible` rejects.
    Json group_json(const std::string& group, const monitor::Sees& is_visible,
                    base::InstantMs now) const;

  private:
    struct Point {
        base::InstantMs at = 0;
        std::optional<int64_t> bytes_in_per_second = {};
        std::optional<int64_t> bytes_out_per_second = {};
        std::optional<int64_t> produce_p50_us = {};
        std::optional<int64_t> produce_p99_us = {};
        std::array<std::optional<int64_t>, metrics::ProduceStages::names.size()> stage_p99_us = {};
        std::optional<int64_t> lag = {};
    };
    struct Counters {
        base::InstantMs at = 0;
        uint64_t bytes_in = 0;
        uint64_t bytes_out = 0;
        base::Histogram produce_us;
        metrics::ProduceStages produce_stages;
    };
    /// The lag of one group.
    struct Lag {
        std::optional<int64_t> records = 0;
        size_t partitions = 0;        // with a committed offset
        size_t local_partitions = 0;  // those with a replica here: only they count
        std::set<std::string> topics = {};
    };
    struct GroupSeries {
        Lag latest;
        std::deque<std::pair<base::InstantMs, int64_t>> points;  // never empty
    };
    using HighWatermarks = std::map<base::TopicPartition, base::Offset>;

    void add_traffic(const Sample&, Point&);
    std::optional<int64_t> add_lag(const Sample&, const metadata::Image&, base::InstantMs now);
    Lag lag_of(const Sample::Group&, const HighWatermarks&, const metadata::Image&) const;
    bool in_sync(const metadata::Partition&) const;
    void expire(base::InstantMs now);

    const base::BrokerId self_;
    std::optional<Counters> previous_;
    std::deque<Point> points_;
    std::map<std::string, GroupSeries> groups_;
    /// When the total last lacked groups or partitions that have no replica here.
    std::optional<base::InstantMs> partial_at_;
};

}  // namespace broker::console
