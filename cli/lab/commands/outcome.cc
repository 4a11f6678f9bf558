#include "cli/lab/commands/outcome.h"

#include <cstdio>
#include <filesystem>
#include <random>

#include "cli/lab/report/avoidable_outage.h"
#include "cli/lab/report/json.h"
#include "cli/lab/report/program_text.h"
#include "cli/lab/report/summary.h"
#include "cli/lab/report/verdict.h"
#include "cli/lab/report/write.h"
#include "cli/terminal/output.h"

namespace lab {
namespace {

void print_labelled(const char* label, const std::string& text) {
    std::printf("  %-7s %s\n", label, text.c_str());
}

void print_cluster_details(const Run& run) {
    for (const RiskySetting& one : run.risky_settings)
        print_labelled("cause", one.setting + ": " + one.explanation);
    print_labelled("outage", "avoidable: " + avoidable_total_text(run.avoidable_outage) + " (" +
                                 avoidable_detail_text(run.avoidable_outage) + ")");
    for (const Cause cause : {Cause::unknown, Cause::machine})
        if (const std::string note = outages_text(run, cause); !note.empty())
            print_labelled("note", note);
    for (const ClientRun& one : run.clients) print_labelled("client", client_text(one));
}

void print_program_details(const ProgramRun& program) {
    constexpr size_t shown_records = 8;
    for (const ProgramFinding& one : program.findings) {
        std::printf("\n%s\n", cli::displayable(finding_text(one)).c_str());
        print_labelled("records",
                       cli::displayable(finding_records_text(program, one, shown_records)));
        print_labelled("likely", one.likely_mistake);
    }
    if (!program.findings.empty()) std::printf("\n");
    for (const std::string& note : program_notes(program)) print_labelled("note", note);
}

/// `directory` is empty if the report could not be written.
void print_outcome(const Finished& finished, const std::string& directory) {
    const Run& run = finished.run;
    // The error message repeats it with its further lines.
    const std::string verdict = headline(run);
    std::printf("%s\n", verdict.substr(0, verdict.find('\n')).c_str());
    if (has_program(run)) print_program_details(run.program);
    else print_cluster_details(run);
    std::error_code error;
    if (!directory.empty())
        print_labelled(
            "report",
            (std::filesystem::absolute(directory, error) / "report.html").lexically_normal());
    print_labelled("again", run.command);
    if (!finished.kept.empty()) print_labelled("logs", finished.kept);
}

/// The verdict determines the exit code even if the report can't be written.
base::Status status_of(const Run& run, const base::Status& written) {
    const auto ending = [&](cli::Exit code, const std::string& reason) {
        const std::string write_error = written.ok() ? "" : "\n" + base::message(written);
        return cli::with_exit_code(code, base::precondition(reason + write_error));
    };
    switch (run.verdict) {
        case Verdict::kept:
            return written.ok() ? written : cli::with_exit_code(cli::Exit::usage, written);
        case Verdict::broken:
            return ending(cli::Exit::error, run.program.findings.empty() ? run.why : headline(run));
        case Verdict::missed:
            return ending(cli::Exit::unmet, run.why);
        case Verdict::invalid:
            break;
    }
    return ending(cli::Exit::usage, "the run says nothing: " + run.why);
}

base::Result<Finished> prepare_and_run(const Settings& settings, const std::string& directory) {
    RETURN_IF_ERROR(prepare_report(directory));
    auto finished = run_scenario(settings);
    std::error_code error;
    if (!finished.ok()) std::filesystem::remove(directory, error);  // only if it is empty
    return finished;
}

}  // namespace

uint64_t draw_seed() {
    constexpr uint32_t max_seed = 1'000'000;
    return std::random_device{}() % max_seed;
}

base::Status run_and_report(const base::Result<Settings>& settings, std::string directory,
                            cli::Format format) {
    if (!settings.ok()) return cli::with_exit_code(cli::Exit::usage, settings.status());
    if (directory.empty())
        directory = "lab-report/" + settings->scenario.name + "-" + std::to_string(settings->seed);
    const auto finished = prepare_and_run(*settings, directory);
    if (!finished.ok()) return cli::with_exit_code(cli::Exit::usage, finished.status());
    base::Status written = write_report(finished->run, directory);
    if (format == cli::Format::json) std::fputs(run_json(finished->run).c_str(), stdout);
    else print_outcome(*finished, written.ok() ? directory : "");
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
        written.Update(base::internal("the output could not be written"));
    return status_of(finished->run, written);
}

}  // namespace lab
