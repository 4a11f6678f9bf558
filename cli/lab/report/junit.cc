#include "cli/lab/report/junit.h"

#include <algorithm>

#include "cli/lab/report/html.h"
#include "cli/lab/report/numbers.h"
#include "cli/lab/report/program_text.h"
#include "cli/lab/report/verdict.h"

namespace lab {
namespace {

Html test_case(const Run& run, std::string_view name, const Html& outcome) {
    return html("  <testcase classname=\"{}\" name=\"{}\">{}</testcase>\n", run.scenario, name,
                outcome);
}

Html promises(const Run& run) {
    if (run.verdict == Verdict::invalid) return html("<error message=\"{}\"/>", run.why);
    if (run.verdict != Verdict::broken) return {};
    Html records;
    for (const ProgramFinding& one : run.program.findings)
        records += html("{}. {}\n", finding_text(one), one.likely_mistake);
    for (const Violation& one : run.anomalies) records += html("{}\n", sentence(one));
    return html("<failure message=\"{}\">{}</failure>", headline(run), records);
}

}  // namespace

std::string run_junit(const Run& run) {
    const bool invalid = run.verdict == Verdict::invalid;
    const auto missed = std::ranges::count_if(run.expectations, [](auto& e) { return !e.met; });
    Html cases = test_case(run, "no promise is broken", promises(run));
    for (const ExpectationResult& one : run.expectations)
        cases += test_case(run, one.text,
                           one.met ? Html{} : html("<failure message=\"{}\"/>", one.measured));
    return html(
               "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
               "<testsuite name=\"moldau lab: {}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" "
               "time=\"{}\" timestamp=\"{}\">\n"
               "  <properties><property name=\"command\" value=\"{}\"/></properties>\n"
               "{}</testsuite>\n",
               run.scenario, run.expectations.size() + 1,
               missed + (run.verdict == Verdict::broken ? 1 : 0), invalid ? 1 : 0,
               number_text(run.seconds), run.began.substr(0, run.began.find('Z')), run.command,
               cases)
        .markup;
}

}  // namespace lab
