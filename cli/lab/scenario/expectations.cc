#include "cli/lab/report/numbers.h"
#include "cli/lab/report/verdict.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {
namespace {

struct Measured {
    double value = -1;  // seconds for times; -1: unknown, for the reason in `text`
    std::string text;
};

double share_of(Statistic statistic) {
    return statistic == Statistic::p50 ? 0.5 : statistic == Statistic::p99 ? 0.99 : 1;
}

Measured measured_time(double seconds) { return {seconds, time_text(seconds)}; }
Measured measured_count(uint64_t records) {
    return {static_cast<double>(records), count_text(records)};
}
Measured measured_sum(const Run& run, uint64_t PartitionRun::*field) {
    uint64_t sum = 0;
    for (const PartitionRun& partition : run.partitions) sum += partition.*field;
    return measured_count(sum);
}

/// The statistic over each partition's longest outage.
Measured gap(const Run& run, Statistic statistic) {
    std::vector<double> longest;
    for (const PartitionRun& partition : run.partitions)
        if (partition.sent > 0) longest.push_back(longest_outage(partition).seconds);
    if (longest.empty()) return {-1, "nothing was sent"};
    return measured_time(percentile(longest, share_of(statistic)));
}

Measured latency(const Run& run, Statistic statistic) {
    const double ms = statistic == Statistic::p50   ? run.whole.p50_ms
                      : statistic == Statistic::p99 ? run.whole.p99_ms
                                                    : run.whole.max_ms;
    if (ms < 0) return {-1, "nothing was acknowledged"};
    return {ms / 1000, latency_text(ms)};
}

Measured recovery(const Run& run, Statistic statistic) {
    std::vector<double> all;
    for (const FaultImpact& fault : run.faults) {
        if (fault.recovered_seconds < 0)
            return {-1, "not all replicas came back in sync after `" + fault.fault + "`"};
        all.push_back(fault.recovered_seconds);
    }
    if (all.empty()) return {-1, "there was no fault"};
    return measured_time(percentile(all, share_of(statistic)));
}

/// A partition also appears leaderless while no broker responds, so such periods are skipped.
Measured leader_changes(const Run& run) {
    uint64_t changes = 0;
    for (const PartitionRun& partition : run.partitions) {
        int32_t leader = -1;
        for (const Leadership& next : partition.leaderships) {
            if (next.leader < 0) continue;
            if (leader >= 0 && next.leader != leader) ++changes;
            leader = next.leader;
        }
    }
    return measured_count(changes);
}

Measured measured_placement(int64_t count) {
    if (count < 0) return {-1, "the run did not get as far as counting"};
    return measured_count(static_cast<uint64_t>(count));
}

Measured measured(const Expectation& expectation, const Run& run) {
    switch (expectation.measure) {
        case Measure::lost:
            if (run.lost < 0) return {-1, "not all records could be read"};
            return measured_count(static_cast<uint64_t>(run.lost));
        case Measure::not_copied:
            if (run.not_copied < 0) return {-1, "there was no failover or restore"};
            return measured_count(static_cast<uint64_t>(run.not_copied));
        case Measure::anomalies:
            return measured_count(run.anomaly_count);
        case Measure::refused:
            return measured_sum(run, &PartitionRun::refused);
        case Measure::in_doubt:
            return measured_sum(run, &PartitionRun::in_doubt);
        case Measure::acknowledged:
            return measured_sum(run, &PartitionRun::acknowledged);
        case Measure::gap:
            return gap(run, expectation.statistic);
        case Measure::latency:
            return latency(run, expectation.statistic);
        case Measure::recovery:
            return recovery(run, expectation.statistic);
        case Measure::replica_spread:
            return measured_placement(run.placement.replica_spread);
        case Measure::leader_spread:
            return measured_placement(run.placement.leader_spread);
        case Measure::under_replicated:
            return measured_placement(run.placement.under_replicated);
        case Measure::leader_changes:
            return leader_changes(run);
    }
    return {};
}

bool holds(double value, Compare compare, double limit) {
    switch (compare) {
        case Compare::less:
            return value < limit;
        case Compare::at_most:
            return value <= limit;
        case Compare::equal:
            return value == limit;
        case Compare::at_least:
            return value >= limit;
        case Compare::more:
            return value > limit;
    }
    return false;
}

}  // namespace

std::vector<ExpectationResult> judge_expectations(const Scenario& scenario, const Run& run) {
    std::vector<ExpectationResult> out;
    for (const Expectation& one : scenario.expectations) {
        const Measured found = measured(one, run);
        out.push_back(
            {one.text, found.text, found.value >= 0 && holds(found.value, one.compare, one.value)});
    }
    return out;
}

}  // namespace lab
