#include "lab/run/results.h"

#include <algorithm>

#include "lab/report/outages.h"
#include "lab/report/summary.h"

namespace cli::trial {
namespace {

class Account {
  public:
    Account(const lab::Report& report, const Notes& notes, lab::Run& run)
        : report_(report), notes_(notes), run_(run) {}

    void write() {
        for (size_t i = 0; i < notes_.leaders.size(); ++i) {
            const auto found =
                std::ranges::find(report_.partitions, notes_.topic + "/" + std::to_string(i),
                                  &lab::PartitionReport::name);
            if (found != report_.partitions.end())
                run_.partitions.push_back(partition(*found, notes_.leaders[i]));
        }
        for (const Recorder::Slice& one : notes_.slices)
            run_.latencies.push_back(row(one.from, one.until, one.latencies, one.failed));
        lab::attribute_outages(run_);
        for (const lab::Step& one : run_.steps)
            if (one.kind == lab::Step::Kind::fault) run_.faults.push_back(around(one));
        write_anomalies();
        run_.committed = report_.commits;
        run_.whole = between(0, run_.seconds);
        run_.lost = static_cast<int64_t>(report_.findings.count(lab::Anomaly::lost));
        if (run_.lost == 0 && report_.findings.count(lab::Anomaly::undrained) > 0) run_.lost = -1;
        if (run_.lost > 0) run_.risky_settings = lab::risky_settings(run_);
    }

  private:
    /// Converts the history's "TOPIC/3" to "lab-3", as scenarios name it, whatever the topic's real
    /// name. The load's other topics become "lab-keys-1" and the like.
    std::string named(const std::string& name) const {
        const size_t slash = name.rfind('/');
        if (slash == std::string::npos || !name.starts_with(notes_.topic)) return name;
        return "lab" + name.substr(notes_.topic.size(), slash - notes_.topic.size()) + "-" +
               name.substr(slash + 1);
    }
    double seconds(int64_t ns) const { return static_cast<double>(ns - notes_.began_ns) / 1e9; }

    lab::PartitionRun partition(const lab::PartitionReport& seen,
                                const std::vector<Watch::Change>& leaders) const {
        lab::PartitionRun out{.name = named(seen.name),
                              .sent = seen.sent,
                              .acknowledged = seen.acknowledged,
                              .refused = seen.refused,
                              .in_doubt = seen.in_doubt,
                              .read = seen.drained,
                              .min_isr = notes_.min_isr};
        for (const Watch::Change& change : leaders) {
            if (!change.told.replicas.empty()) out.replicas = change.told.replicas;
            const double at = std::max(0.0, seconds(change.at_ns));
            // Of the changes before the load began, only the last one counts.
            if (at == 0) out.leaderships.clear();
            out.leaderships.push_back(
                {at, change.told.leader, change.told.epoch, change.told.in_sync});
        }
        if (!out.leaderships.empty()) out.leaderships.front().at = 0;
        for (const lab::Gap& gap : seen.gaps)
            out.outages.push_back({seconds(gap.from_ns), static_cast<double>(gap.length_ns) / 1e9});
        return out;
    }

    static lab::Latencies row(double from, double until, const load::Histogram& latencies,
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
    lab::Latencies between(double from, double until) const {
        load::Histogram all;
        uint64_t failed = 0;
        for (const Recorder::Slice& one : notes_.slices) {
            const double middle = (one.from + one.until) / 2;
            if (middle < from || middle >= until) continue;
            all.add(one.latencies);
            failed += one.failed;
        }
        return row(from, until, all, failed);
    }

    lab::Around around(const lab::Step& fault) const {
        const double healed = fault.healed < 0 ? run_.seconds : fault.healed;
        double begin = 0, end = run_.seconds;  // the bounds of the period without other faults
        for (const lab::Step& other : run_.steps) {
            if (other.kind != lab::Step::Kind::fault) continue;
            if (other.from < fault.from) begin = std::max(begin, other.healed);
            if (other.from >= healed) end = std::min(end, other.from);
        }
        const double recovered = lab::recovered_at(run_, fault);
        lab::Around out{.fault = fault.text,
                        .before = between(begin, fault.from),
                        .during = between(fault.from, healed),
                        .after = between(healed, end)};
        const lab::Interval interval = lab::fault_interval(run_, fault);
        for (const lab::PartitionRun& one : run_.partitions)
            out.longest_outage_seconds =
                std::max(out.longest_outage_seconds, lab::longest_outage_within(one, interval));
        if (fault.back >= 0) out.start_seconds = fault.back - healed;
        if (recovered >= 0) out.recovered_seconds = recovered - healed;
        return out;
    }

    void write_anomalies() {
        for (size_t i = 0; i < lab::anomaly_names.size(); ++i)
            run_.anomaly_count += report_.findings.count(static_cast<lab::Anomaly>(i));
        for (const lab::Finding& one : report_.findings.kept()) {
            const lab::AnomalyName& name = name_of(one.anomaly);
            lab::Broken broken{.anomaly = std::string(name.name),
                               .meaning = std::string(name.meaning),
                               .partition = named(report_.partition(one.partition)),
                               .offset = one.offset};
            if (one.has_value)
                broken.record = "value " + std::to_string(one.value.counter) + " of " +
                                report_.process(one.value.producer);
            if (one.time_ns >= 0) broken.at = seconds(one.time_ns);
            broken.detail = one.detail;
            run_.anomalies.push_back(std::move(broken));
        }
    }

    const lab::Report& report_;
    const Notes& notes_;
    lab::Run& run_;
};

}  // namespace

void account(const lab::Report& report, const Notes& notes, lab::Run& run) {
    Account(report, notes, run).write();
}

}  // namespace cli::trial
