#include "cli/lab/report/program_text.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "cli/lab/report/numbers.h"

namespace lab {
namespace {

std::string records_are(uint64_t count, const std::string& what) {
    return counted_text(count, "record") + (count == 1 ? " is " : " are ") + what;
}

std::string times_text(uint64_t count) { return count == 1 ? "once" : counted_text(count, "time"); }

std::string broken_program_text(const ProgramRun& program) {
    std::vector<std::string> parts;
    const auto add = [&](uint64_t count, const char* what) {
        if (count > 0) parts.push_back(count_text(count) + (count == 1 ? " is " : " are ") + what);
    };
    add(program.missing, "missing");
    add(program.allows_duplicates ? 0 : program.doubled, "doubled");
    add(program.out_of_order, "out of order");
    return "Of " + counted_text(program.checked, "record") + ", " + prose_list(parts, "and") +
           " in " + program.output + ".";
}

}  // namespace

std::string program_headline(const Run& run) {
    const ProgramRun& program = run.program;
    if (!program.findings.empty()) return broken_program_text(program);
    const auto faults = std::ranges::count(run.steps, Step::Kind::fault, &Step::kind);
    return "All " + counted_text(program.checked, "record") + " reached " + program.output +
           (program.allows_duplicates ? " at least once" : " exactly once") +
           (program.allows_any_order ? "" : " and in order") + ", through " +
           counted_text(static_cast<uint64_t>(faults), "fault") + ".";
}

std::string finding_text(const ProgramFinding& finding) {
    std::vector<std::string> faults;
    for (const std::string& one : finding.faults) faults.push_back("`" + one + "`");
    return records_are(finding.records.size(), finding.anomaly) +
           (faults.empty() ? " before any fault" : " after " + prose_list(faults, "and"));
}

std::string finding_records_text(const ProgramRun& program, const ProgramFinding& finding,
                                 size_t max_records) {
    const size_t shown = std::min(max_records, finding.records.size());
    const auto first = finding.records.begin();
    const std::string out =
        program.match + " " + absl::StrJoin(first, first + static_cast<ptrdiff_t>(shown), ", ");
    const size_t more = finding.records.size() - shown;
    return more == 0 ? out : out + " and " + count_text(more) + " more";
}

std::vector<std::string> program_notes(const ProgramRun& program) {
    std::vector<std::string> out;
    if (program.allows_duplicates && program.doubled > 0)
        out.push_back(records_are(program.doubled, "doubled, which at-least-once allows."));
    if (program.before_start > 0)
        out.push_back(records_are(program.before_start,
                                  "not checked: the program began to read only after them, as with "
                                  "auto.offset.reset=latest."));
    if (program.trimmed > 0)
        out.push_back(records_are(
            program.trimmed, "not checked: the lab deleted them before the program read them."));
    if (program.unprocessed > 0)
        out.push_back(
            records_are(program.unprocessed, "not checked: the program never got that far."));
    if (program.unmatched > 0)
        out.push_back(records_are(
            program.unmatched,
            "not checked in " + program.output + ": no input has their " + program.match + "."));
    if (program.exits > 0)
        out.push_back("The program exited " + times_text(program.exits) +
                      ", and the lab started it again. It needs a supervisor that does so.");
    if (program.hangs > 0)
        out.push_back("The program stopped working without exiting " + times_text(program.hangs) +
                      ", and the lab restarted it. It should exit, or fail a liveness probe.");
    return out;
}

}  // namespace lab
