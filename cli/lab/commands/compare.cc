#include <nlohmann/json.hpp>

#include "cli/lab/commands/lab.h"
#include "cli/lab/report/compare.h"
#include "cli/lab/report/json.h"
#include "cli/lab/report/verdict.h"
#include "cli/terminal/files.h"
#include "cli/terminal/output.h"
#include "common/base/text_file.h"

namespace lab {
namespace {

using Json = nlohmann::ordered_json;

base::Result<Run> read_report(const std::string& path) {
    ASSIGN_OR_RETURN(const std::string text, base::read_text_file(path));
    auto run = read_run(text);
    if (!run.ok()) return base::invalid(path + ": " + base::message(run.status()));
    return run;
}

void print_compared(const Run& a, const Run& b) {
    cli::Table table({"", a.scenario, b.scenario});
    table.add({"cluster", a.cluster, b.cluster});
    table.add(
        {"verdict", std::string(verdict_text(a.verdict)), std::string(verdict_text(b.verdict))});
    for (const Comparison& one : compare(a, b))
        table.add({one.label, one.text(one.a), one.text(one.b)});
    table.print();
}

Json json_of(const Run& run) {
    return {{"scenario", run.scenario},
            {"cluster", run.cluster},
            {"verdict", verdict_text(run.verdict)}};
}

/// Null if the value is unknown.
Json json_of(const Comparison& one, double value) {
    if (value < 0) return nullptr;
    if (one.is_time) return value;
    return static_cast<uint64_t>(value);
}

Json json_of(const Run& a, const Run& b) {
    Json metrics = Json::array();
    for (const Comparison& one : compare(a, b))
        metrics.push_back({{"what", one.label},
                           {"unit", one.is_time ? "seconds" : "records"},
                           {"a", json_of(one, one.a)},
                           {"b", json_of(one, one.b)}});
    return {{"a", json_of(a)}, {"b", json_of(b)}, {"figures", metrics}};
}

struct CompareCommand {
    cli::Common common;
    std::string a, b, page;

    base::Status run() const {
        ASSIGN_OR_RETURN(const Run one, read_report(a));
        ASSIGN_OR_RETURN(const Run other, read_report(b));
        if (!page.empty()) RETURN_IF_ERROR(cli::write_file(page, compare_page(one, other)));
        if (common.format == cli::Format::json) cli::print_json(json_of(one, other));
        else print_compared(one, other);
        return base::ok();
    }
};

}  // namespace

void add_lab_compare(CLI::App& lab, cli::Chosen& chosen) {
    auto [compare, options] = cli::add_command<CompareCommand>(
        lab, chosen, "compare", "Set two runs of the lab side by side");
    cli::add_format_option(*compare, options->common);
    compare->add_option("A", options->a, "The report.json of a run")->required();
    compare->add_option("B", options->b, "That of another")->required();
    compare->add_option("--report", options->page,
                        "Write a page with both time lines to this file");
}

}  // namespace lab
