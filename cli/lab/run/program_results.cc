#include "cli/lab/run/program_results.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "cli/lab/checker/anomaly.h"
#include "cli/lab/run/likely_mistakes.h"

namespace lab {
namespace {

/// Indexed by OutputAnomaly.
constexpr std::array output_anomaly_names{
    AnomalyName{"missing", "the program has passed this input without an output"},
    AnomalyName{"doubled", "the program has written another output for this input"},
    AnomalyName{"out of order", "the output of a later input of its partition precedes it"},
};

/// The faults between two heals.
struct Episode {
    double from = 0;
    std::vector<Instruction> faults{};
};

/// The first episode has no faults.
std::vector<Episode> episodes_of(const Scenario& scenario, const std::vector<Step>& steps) {
    std::vector<Episode> out(1);
    bool is_healed = true;
    for (const Step& step : steps) {
        if (step.kind == Step::Kind::heal) is_healed = true;
        if (step.kind != Step::Kind::fault) continue;
        if (std::exchange(is_healed, false)) out.push_back({.from = step.from});
        out.back().faults.push_back(
            *std::ranges::find(scenario.instructions, step.text, &Instruction::text));
    }
    return out;
}

class ProgramResults {
  public:
    ProgramResults(const Scenario& scenario, const load::ProgramRecords::Seen& seen, Run& run)
        : episodes_(episodes_of(scenario, run.steps)), seen_(seen), run_(run) {}

    void add(const OutputFinding& finding, double at) {
        // A program that works in parallel may still have had the record at the first fault.
        constexpr double max_overtaking_seconds = 3;
        if (run_.program.allows_any_order && finding.anomaly == OutputAnomaly::missing &&
            episodes_.size() > 1 && at > episodes_[1].from - max_overtaking_seconds)
            at = std::max(at, episodes_[1].from);
        const auto next =
            std::ranges::upper_bound(episodes_, std::max(at, 0.0), {}, &Episode::from);
        const Episode& episode = *std::prev(next);
        const auto [found, is_new] = findings_.try_emplace({episode.from, finding.anomaly});
        ProgramFinding& group = found->second;
        if (is_new) group = begin_finding(finding.anomaly, episode, at);
        group.at = std::min(group.at, at);
        group.records.push_back(seen_.inputs[finding.input].id);
        ++run_.anomaly_count;
        if (finding.anomaly == OutputAnomaly::missing) ++run_.program.missing;
        if (finding.anomaly == OutputAnomaly::out_of_order) ++run_.program.out_of_order;
        constexpr size_t max_violations = 3;  // of each group, which has the ids of all
        if (group.records.size() <= max_violations)
            run_.anomalies.push_back(violation(finding, episode, at));
    }

    /// The findings are in the order of their faults.
    void finish() {
        for (auto& [key, one] : findings_) run_.program.findings.push_back(std::move(one));
    }

  private:
    static const AnomalyName& name_of(OutputAnomaly anomaly) {
        return output_anomaly_names[static_cast<size_t>(anomaly)];
    }

    static ProgramFinding begin_finding(OutputAnomaly anomaly, const Episode& episode, double at) {
        ProgramFinding out{.anomaly = std::string(name_of(anomaly).name),
                           .at = at,
                           .likely_mistake = likely_mistake(anomaly, episode.faults)};
        for (const Instruction& fault : episode.faults) out.faults.push_back(fault.text);
        return out;
    }

    /// A missing record has a place only in the input.
    Violation violation(const OutputFinding& finding, const Episode& episode, double at) const {
        const ProgramRun& program = run_.program;
        const ProgramInput& input = seen_.inputs[finding.input];
        const ProgramOutput* output = finding.output ? &seen_.outputs[*finding.output] : nullptr;
        return {.anomaly = std::string(name_of(finding.anomaly).name),
                .meaning = std::string(name_of(finding.anomaly).meaning),
                .partition = output != nullptr
                                 ? program.output + "-" + std::to_string(output->partition)
                                 : program.input + "-" + std::to_string(input.partition),
                .offset = output != nullptr ? output->offset : input.offset,
                .record = program.match + " " + input.id,
                .at = at,
                .detail = episode.faults.empty() ? "before any fault"
                                                 : "after `" + episode.faults.back().text + "`"};
    }

    const std::vector<Episode> episodes_;
    const load::ProgramRecords::Seen& seen_;
    Run& run_;
    std::map<std::pair<double, OutputAnomaly>, ProgramFinding> findings_;
};

}  // namespace

void fill_program_results(const Scenario& scenario, const load::ProgramRecords::Seen& seen,
                          int64_t began_ns, Run& run) {
    ProgramRun& program = run.program;
    const OutputReport report = check_outputs(
        seen.inputs, seen.outputs, {program.allows_duplicates, program.allows_any_order});
    program.checked = report.checked;
    program.before_start = report.before_start;
    program.trimmed = report.trimmed;
    program.unprocessed = report.unprocessed;
    program.doubled = report.duplicates;
    ProgramResults results(scenario, seen, run);
    for (const OutputFinding& one : report.findings)
        results.add(one, static_cast<double>(one.at_ns - began_ns) / 1e9);
    results.finish();
}

}  // namespace lab
