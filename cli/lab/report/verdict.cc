#include "cli/lab/report/verdict.h"

#include <algorithm>

#include "cli/lab/report/numbers.h"
#include "cli/lab/report/program_text.h"

namespace lab {
namespace {

std::string outages_clause(const Run& run) {
    const LongestOutage longest = longest_outage(run);
    if (longest.partition == nullptr) return "no partition stood still";
    return "no partition stood still for longer than " + time_text(longest.outage.seconds);
}

std::string settings_clause(const Run& run) {
    std::string out;
    for (const RiskySetting& one : run.risky_settings)
        out += (out.empty() ? ", which " : " and ") + one.setting;
    return out.empty() ? out : out + (run.risky_settings.size() == 1 ? " allows" : " allow");
}

std::string losses(const Run& run) {
    if (run.lost > 0)
        return count_text(static_cast<uint64_t>(run.lost)) + " of " +
               counted_text(acknowledged(run), "acknowledged record") +
               (run.lost == 1 ? " was lost" : " were lost") + settings_clause(run) + ".";
    if (run.anomaly_count == 0) return "A promise was broken: " + run.why + ".";
    std::string out = "A promise was broken: " + count_text(run.anomaly_count) +
                      (run.anomaly_count == 1 ? " anomaly" : " anomalies");
    if (!run.anomalies.empty())
        out += ", the first one “" + run.anomalies.front().anomaly + "” (" +
               run.anomalies.front().meaning + ")";
    return out + ".";
}

std::string failover_loss(const Run& run) {
    return (run.restored ? "The restore lost " : "The failover lost ") +
           count_text(static_cast<uint64_t>(run.not_copied)) + " of " +
           counted_text(acknowledged(run), "acknowledged record") +
           (run.restored ? ", which were newer than the backup"
                         : ", which the link had not copied yet");
}

std::string misses(const Run& run) {
    std::string out = run.not_copied > 0 ? failover_loss(run) + ", and " : "Nothing was lost, but ";
    const auto missed = std::ranges::count_if(run.expectations, [](auto& e) { return !e.met; });
    if (missed == 0) return out + run.why + ".";
    if (missed != 1)
        return out + std::to_string(missed) + " of " + std::to_string(run.expectations.size()) +
               " expectations were missed.";
    const ExpectationResult& one =
        *std::ranges::find(run.expectations, false, &ExpectationResult::met);
    return out + "“" + one.text + "” was missed: " + one.measured + ".";
}

}  // namespace

uint64_t acknowledged(const Run& run) {
    uint64_t sum = 0;
    for (const PartitionRun& partition : run.partitions) sum += partition.acknowledged;
    return sum;
}

LongestOutage longest_outage(const Run& run) {
    LongestOutage out;
    for (const PartitionRun& partition : run.partitions)
        if (const Outage outage = longest_outage(partition); outage.seconds > out.outage.seconds)
            out = {&partition, outage};
    return out;
}

Outage longest_outage(const PartitionRun& partition) {
    Outage out;
    for (const Outage& outage : partition.outages)
        if (outage.cause != Cause::start_up && outage.seconds > out.seconds) out = outage;
    return out;
}

std::string_view verdict_text(Verdict verdict) {
    switch (verdict) {
        case Verdict::kept:
            return "every promise kept";
        case Verdict::broken:
            return "a promise broken";
        case Verdict::missed:
            return "an expectation missed";
        case Verdict::invalid:
            break;
    }
    return "not a valid run";
}

std::string headline(const Run& run) {
    // If the cluster has lost records, the program is not to blame.
    if (has_program(run) && run.lost <= 0 &&
        (run.verdict == Verdict::kept || !run.program.findings.empty()))
        return program_headline(run);
    switch (run.verdict) {
        case Verdict::broken:
            return losses(run);
        case Verdict::missed:
            return misses(run);
        case Verdict::invalid:
            return "This run says nothing: " + (run.why.empty() ? "it did not end" : run.why) +
                   (run.why.ends_with('.') ? "" : ".");
        case Verdict::kept:
            break;
    }
    if (run.not_copied > 0)
        return failover_loss(run) + ". All others are there, and " + outages_clause(run) + ".";
    return "Nothing was lost: all " + counted_text(acknowledged(run), "acknowledged record") +
           " are there, and " + outages_clause(run) + ".";
}

std::string sentence(const Violation& one) {
    std::string out = one.anomaly + ": " + one.partition;
    if (one.offset >= 0) out += ", offset " + std::to_string(one.offset);
    if (!one.record.empty()) out += ", " + one.record;
    if (one.at >= 0) out += ", at " + time_text(one.at);
    if (!one.detail.empty()) out += ": " + one.detail;
    return out;
}

}  // namespace lab
