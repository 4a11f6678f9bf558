#include "cli/lab/run/results.h"

#include <algorithm>

#include "cli/lab/report/avoidable_outage.h"
#include "cli/lab/report/outages.h"
#include "cli/lab/report/summary.h"

namespace lab {
namespace {

class ResultsBuilder {
  public:
    ResultsBuilder(const Report& report, const Observations& observations, Run& run)
        : report_(report), observations_(observations), run_(run) {}

    void write() {
        for (size_t i = 0; i < observations_.leaders.size(); ++i) {
            const auto found =
                std::ranges::find(report_.partitions, observations_.topic + "/" + std::to_string(i),
                                  &PartitionReport::name);
            if (found != report_.partitions.end())
                run_.partitions.push_back(partition(*found, observations_.leaders[i]));
        }
        for (const ClientReport& one : report_.clients) run_.clients.push_back(client(one));
        for (const Recorder::Slice& one : observations_.slices)
            run_.latencies.push_back(row(one.from, one.until, one.latencies, one.failed));
        attribute_outages(run_);
        run_.avoidable_outage = avoidable_outage(run_);
        for (const Step& one : run_.steps)
            if (one.kind == Step::Kind::fault) run_.faults.push_back(impact_of(one));
        write_anomalies();
        run_.committed = report_.commits;
        run_.not_copied = report_.not_copied;
        run_.whole = between(0, run_.seconds);
        run_.lost = static_cast<int64_t>(report_.findings.count(Anomaly::lost));
        if (run_.lost == 0 && report_.findings.count(Anomaly::undrained) > 0) run_.lost = -1;
        if (run_.lost > 0) run_.risky_settings = risky_settings(run_);
    }

  private:
    /// Converts the history's "TOPIC/3" to "lab-3", as scenarios name it, whatever the topic's real
    /// name. The load's other topics become "lab-keys-1" and the like.
    std::string named(const std::string& name) const {
        const size_t slash = name.rfind('/');
        if (slash == std::string::npos || !name.starts_with(observations_.topic)) return name;
        return observations_.shown_topic +
               name.substr(observations_.topic.size(), slash - observations_.topic.size()) + "-" +
               name.substr(slash + 1);
    }
    double seconds(int64_t ns) const {
        return static_cast<double>(ns - observations_.began_ns) / 1e9;
    }

    PartitionRun partition(const PartitionReport& seen,
                           const std::vector<Watch::Change>& leaders) const {
        PartitionRun out{.name = named(seen.name),
                         .sent = seen.sent,
                         .acknowledged = seen.acknowledged,
                         .refused = seen.refused,
                         .in_doubt = seen.in_doubt,
                         .read = seen.drained,
                         .min_isr = observations_.min_isr};
        for (const Watch::Change& change : leaders) {
            if (!change.state.replicas.empty()) out.replicas = change.state.replicas;
            const double at = std::max(0.0, seconds(change.at_ns));
            // Only the last change before the load began counts.
            if (at == 0) out.leaderships.clear();
            out.leaderships.push_back(
                {at, change.state.leader, change.state.epoch, change.state.in_sync, out.replicas});
        }
        if (!out.leaderships.empty()) out.leaderships.front().at = 0;
        for (const Gap& gap : seen.gaps)
            out.outages.push_back({seconds(gap.from_ns), static_cast<double>(gap.length_ns) / 1e9,
                                   gap.initial ? Cause::start_up : Cause::unknown});
        return out;
    }

    ClientRun client(const ClientReport& seen) const {
        const Gap& wait = seen.longest_wait;
        return {.kind = seen.kind,
                .library = observations_.libraries.at(seen.kind),
                .longest_wait_seconds = static_cast<double>(wait.length_ns) / 1e9,
                .at = seen.waited_for.empty() ? -1 : std::max(0.0, seconds(wait.from_ns)),
                .waited_for = std::string(seen.waited_for),
                .errors = seen.errors};
    }

    static Latencies row(double from, double until, const load::Histogram& latencies,
                         uint64_t failed) {
        return {.from = from,
                .until = until,
                .acknowledged = latencies.count(),
                .failed = failed,
                .p50_ms = latencies.quantile_ms(0.5),
                .p99_ms = latencies.quantile_ms(0.99),
                .max_ms = latencies.quantile_ms(1)};
    }
    /// Merges the slices whose middle lies in the interval.
    Latencies between(double from, double until) const {
        load::Histogram all;
        uint64_t failed = 0;
        for (const Recorder::Slice& one : observations_.slices) {
            const double middle = (one.from + one.until) / 2;
            if (middle < from || middle >= until) continue;
            all.add(one.latencies);
            failed += one.failed;
        }
        return row(from, until, all, failed);
    }

    FaultImpact impact_of(const Step& fault) const {
        const double healed = fault.healed < 0 ? run_.seconds : fault.healed;
        double begin = 0, end = run_.seconds;  // the bounds of the period without other faults
        for (const Step& other : run_.steps) {
            if (other.kind != Step::Kind::fault) continue;
            if (other.from < fault.from) begin = std::max(begin, other.healed);
            if (other.from >= healed) end = std::min(end, other.from);
        }
        const double recovered = recovered_at(run_, fault);
        FaultImpact out{.fault = fault.text,
                        .before = between(begin, fault.from),
                        .during = between(fault.from, healed),
                        .after = between(healed, end)};
        const Interval interval = fault_interval(run_, fault);
        for (const PartitionRun& one : run_.partitions)
            out.longest_outage_seconds =
                std::max(out.longest_outage_seconds, longest_outage_within(one, interval));
        if (fault.back >= 0) out.start_seconds = fault.back - healed;
        if (recovered >= 0) out.recovered_seconds = recovered - healed;
        return out;
    }

    void write_anomalies() {
        for (size_t i = 0; i < anomaly_names.size(); ++i)
            run_.anomaly_count += report_.findings.count(static_cast<Anomaly>(i));
        for (const Finding& one : report_.findings.kept()) {
            const AnomalyName& name = name_of(one.anomaly);
            Violation violation{.anomaly = std::string(name.name),
                                .meaning = std::string(name.meaning),
                                .partition = named(report_.partition(one.partition)),
                                .offset = one.offset};
            if (one.has_value)
                violation.record = "value " + std::to_string(one.value.counter) + " of " +
                                   report_.process(one.value.producer);
            if (one.time_ns >= 0) violation.at = seconds(one.time_ns);
            violation.detail = one.detail;
            run_.anomalies.push_back(std::move(violation));
        }
    }

    const Report& report_;
    const Observations& observations_;
    Run& run_;
};

}  // namespace

void fill_results(const Report& report, const Observations& observations, Run& run) {
    ResultsBuilder(report, observations, run).write();
}

}  // namespace lab
