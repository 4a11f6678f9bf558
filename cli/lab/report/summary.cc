#include "cli/lab/report/summary.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "cli/lab/report/numbers.h"
#include "cli/lab/report/outages.h"

namespace lab {
namespace {

/// Further faults appear only in the faults section.
constexpr size_t max_summarized_faults = 6;

std::string setup_text(const Run& run) {
    const PartitionRun& first = run.partitions.front();
    std::string out = "The lab ran for " + time_text(run.seconds) + " on " + run.cluster +
                      ", with a topic of " + counted_text(run.partitions.size(), "partition") +
                      ", " + counted_text(first.replicas.size(), "replica") +
                      " each and min.insync.replicas=" + std::to_string(first.min_isr) + ".";
    if (run.setup.acks.empty()) return out;
    return out + " Producers (" + run.setup.client + ") sent " +
           counted_text(run.setup.rate, "record") + " a second with acks=" + run.setup.acks + ".";
}

std::string fault_text(const Run& run, const Step& fault, const FaultImpact& effect) {
    const Interval interval = fault_interval(run, fault);
    const auto stalled = std::ranges::count_if(run.partitions, [&](const PartitionRun& one) {
        return longest_outage_within(one, interval) > 0;
    });
    std::string out = "After " + time_text(fault.from) + ": “" + fault.text + "”" +
                      (fault.detail.empty() ? "" : " (" + fault.detail + ")") + ". ";
    if (stalled == 0) out += "It caused no outage. ";
    else
        out += std::to_string(stalled) + " of " + counted_text(run.partitions.size(), "partition") +
               " acknowledged nothing for up to " + time_text(effect.longest_outage_seconds) + ". ";
    return out + recovery_text(effect);
}

std::string machine_text(const Machine& machine) {
    std::string out = "its " + counted_text(machine.cores, "core") +
                      (machine.cores == 1 ? " was " : " were ") +
                      std::to_string(std::lround(100 * machine.cpu_busy)) + " % busy on average";
    double frozen = 0;
    for (const Interval& one : machine.frozen) frozen += one.until - one.from;
    if (frozen > 0) out += ", and the lab itself did not get to run for " + time_text(frozen);
    return out;
}

std::string reason_text(const Run& run, Cause cause) {
    switch (cause) {
        case Cause::fault:
            return " came from faults.";
        case Cause::machine:
            return " came while the lab's machine was overloaded: " + machine_text(run.machine) +
                   ". For exact figures, repeat the run on a quiet machine.";
        case Cause::leader_change:
            return " came when leadership moved without a fault, as it does to return to the "
                   "preferred replica.";
        case Cause::jitter:
            return " can be put down to the usual delays of networks and disks.";
        case Cause::start_up:
            return " came before the first acknowledgement, while the clients were starting.";
        case Cause::unknown:
            break;
    }
    return " had no known cause: no fault was active, and the lab itself kept running.";
}

bool has_config(const Run& run, const std::string& name, const std::string& value) {
    const auto found = run.setup.topic_configs.find(name);
    return found != run.setup.topic_configs.end() && found->second == value;
}

}  // namespace

std::string client_text(const ClientRun& client) {
    const std::string wait = client.waited_for.empty()
                                 ? "did not wait"
                                 : "waited up to " + time_text(client.longest_wait_seconds) +
                                       " for " + client.waited_for;
    return client.kind + " (" + client.library + ") " + wait + "; " +
           counted_text(client.errors, "error");
}

std::string recovery_text(const FaultImpact& fault) {
    if (fault.recovered_seconds < 0) return "Not all replicas came back in sync.";
    const std::string out = "All replicas were in sync " + time_text(fault.recovered_seconds);
    if (fault.start_seconds < 0) return out + " after it was healed.";
    if (fault.start_seconds == 0)
        return out +
               " after the broker was back; the lab did not start it, so that time is left out.";
    return out + " after the heal began; the start took " + time_text(fault.start_seconds) +
           " of that.";
}

std::string outages_text(const Run& run, Cause cause) {
    const OutageTotals totals = totals_of(run, cause);
    if (totals.count == 0) return "";
    return counted_text(totals.count, is_outage(cause) ? "outage" : "pause") +
           (totals.count == 1 ? " of " : " of up to ") + time_text(totals.longest_seconds) +
           reason_text(run, cause);
}

std::vector<std::string> summary(const Run& run) {
    if (run.partitions.empty()) return {};
    std::vector<std::string> out{setup_text(run)};
    size_t faults = 0;
    for (const Step& step : run.steps)
        if (step.kind == Step::Kind::fault &&
            faults < std::min(run.faults.size(), max_summarized_faults))
            out.push_back(fault_text(run, step, run.faults[faults++]));
    if (faults < run.faults.size())
        out.push_back(counted_text(run.faults.size() - faults, "more fault") + " followed.");
    for (const Cause cause :
         {Cause::unknown, Cause::machine, Cause::leader_change, Cause::jitter, Cause::start_up})
        if (std::string text = outages_text(run, cause); !text.empty())
            out.push_back(std::move(text));
    return out;
}

std::vector<RiskySetting> risky_settings(const Run& run) {
    std::vector<RiskySetting> out;
    if (run.setup.acks == "1")
        out.push_back({"acks=1",
                       "The leader acknowledges a record before it is on disk or on another "
                       "replica. Use acks=all."});
    if (!run.partitions.empty() && run.partitions.front().replicas.size() == 1)
        out.push_back({"replication.factor=1", "No other broker has a copy. Use three replicas."});
    else if (!run.partitions.empty() && run.partitions.front().min_isr == 1)
        out.push_back({"min.insync.replicas=1",
                       "A leader that is alone in sync acknowledges records that no other broker "
                       "has. Set it to 2."});
    if (has_config(run, "write.caching", "true"))
        out.push_back({"write.caching=true",
                       "Records are acknowledged before they are on disk, so a power loss of all "
                       "replicas loses them. Set it to false."});
    if (has_config(run, "unclean.leader.election.enable", "true"))
        out.push_back({"unclean.leader.election.enable=true",
                       "A replica that lacks records may become leader. Set it to false."});
    return out;
}

}  // namespace lab
