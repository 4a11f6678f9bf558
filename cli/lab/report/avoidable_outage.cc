#include "cli/lab/report/avoidable_outage.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "cli/lab/report/numbers.h"
#include "cli/lab/report/outages.h"

namespace lab {
namespace {

int64_t count_free_of_faults(const Run& run, const std::vector<int32_t>& brokers, double moment) {
    return std::ranges::count_if(brokers, [&](int32_t broker) {
        return std::ranges::none_of(run.broker_faults, [&](const BrokerFault& fault) {
            return fault.broker == broker && fault.from <= moment &&
                   (fault.until < 0 || moment < fault.until);
        });
    });
}

const std::vector<int32_t>& replicas_at(const PartitionRun& partition, double moment) {
    const std::vector<int32_t>* out = &partition.replicas;
    for (const Leadership& one : partition.leaderships)
        if (one.at <= moment && !one.replicas.empty()) out = &one.replicas;
    return *out;
}

bool could_serve(const Run& run, const PartitionRun& partition, double moment) {
    return 2 * count_free_of_faults(run, run.voters, moment) > std::ssize(run.voters) &&
           count_free_of_faults(run, replicas_at(partition, moment), moment) >= partition.min_isr;
}

/// The parts of the outage in which the partition could have served, in order.
std::vector<Interval> avoidable_parts(const Run& run, const PartitionRun& partition,
                                      const Outage& outage) {
    // could_serve() changes only at these moments.
    const double end = outage.from + outage.seconds;
    std::set<double> moments{outage.from, end};
    const auto add = [&](double moment) {
        if (outage.from < moment && moment < end) moments.insert(moment);
    };
    for (const BrokerFault& fault : run.broker_faults) {
        add(fault.from);
        add(fault.until);
    }
    for (const Leadership& one : partition.leaderships) add(one.at);
    std::vector<Interval> out;
    for (auto from = moments.begin(), until = std::next(from); until != moments.end();
         from = until++) {
        if (!could_serve(run, partition, *from)) continue;
        if (!out.empty() && out.back().until == *from) out.back().until = *until;
        else out.push_back({*from, *until});
    }
    return out;
}

double seconds_covered(std::vector<Interval> intervals) {
    std::ranges::sort(intervals, {}, &Interval::from);
    double out = 0;
    double counted_until = intervals.empty() ? 0 : intervals.front().from;
    for (const Interval& one : intervals) {
        out += std::max(0.0, one.until - std::max(one.from, counted_until));
        counted_until = std::max(counted_until, one.until);
    }
    return out;
}

}  // namespace

AvoidableOutage avoidable_outage(const Run& run) {
    if (run.voters.empty() || run.partitions.empty()) return {};
    AvoidableOutage out{.longest_seconds = 0};
    std::vector<Interval> parts;
    for (const PartitionRun& partition : run.partitions) {
        if (partition.replicas.empty()) return {};
        for (const Outage& outage : partition.outages) {
            if (!is_outage(outage.cause)) continue;
            for (const Interval& part : avoidable_parts(run, partition, outage)) {
                parts.push_back(part);
                if (part.until - part.from <= out.longest_seconds) continue;
                out.longest_seconds = part.until - part.from;
                out.longest_from = std::max(0.0, part.from);
                out.longest_partition = partition.name;
            }
        }
    }
    out.seconds = seconds_covered(std::move(parts));
    return out;
}

std::string avoidable_total_text(const AvoidableOutage& outage) {
    if (outage.seconds < 0) return "unknown";
    return outage.seconds == 0 ? "none" : time_text(outage.seconds);
}

std::string avoidable_detail_text(const AvoidableOutage& outage) {
    if (outage.seconds < 0) return "the cluster's voters and faults are not known";
    if (outage.seconds == 0) return "while enough brokers were free of faults";
    return "longest " + time_text(outage.longest_seconds) + ": " + outage.longest_partition +
           ", after " + time_text(outage.longest_from);
}

}  // namespace lab
