#include "cli/lab/report/compare.h"

#include <algorithm>

#include "cli/lab/report/numbers.h"
#include "cli/lab/report/page.h"
#include "cli/lab/report/sections.h"
#include "cli/lab/report/verdict.h"

namespace lab {
namespace {

double in_seconds(double ms) { return ms < 0 ? -1 : ms / 1000; }

Comparison compared_time(std::string label, double a, double b) {
    return {.label = std::move(label), .is_time = true, .a = a, .b = b};
}

void compare_faults(const FaultImpact& a, const FaultImpact& b, std::vector<Comparison>& out) {
    const std::string label = a.fault == b.fault ? a.fault : a.fault + " / " + b.fault;
    out.push_back(compared_time(label + ": longest outage", a.longest_outage_seconds,
                                b.longest_outage_seconds));
    out.push_back(compared_time(label + ": latency p99 during it", in_seconds(a.during.p99_ms),
                                in_seconds(b.during.p99_ms)));
    out.push_back(
        compared_time(label + ": in sync again after", a.recovered_seconds, b.recovered_seconds));
}

Html row(const Comparison& one) {
    const auto css_class = [&](double value, double other) {
        return one.better(value, other) ? "number better" : "number";
    };
    return html(
        "<tr><th scope=\"row\">{}</th><td class=\"{}\">{}</td><td class=\"{}\">{}</td></tr>\n",
        one.label, css_class(one.a, one.b), one.text(one.a), css_class(one.b, one.a),
        one.text(one.b));
}

Html run_head(std::string_view letter, const Run& run) {
    return html("<th class=\"number\">{}: {}<br>{}</th>", letter, run.scenario, run.cluster);
}

Html verdict_row(const Run& a, const Run& b) {
    return html(
        "<tr><th scope=\"row\">verdict</th><td class=\"number\">{}</td>"
        "<td class=\"number\">{}</td></tr>\n",
        verdict_text(a.verdict), verdict_text(b.verdict));
}

}  // namespace

std::string Comparison::text(double value) const {
    if (value < 0) return "–";
    return is_time ? time_text(value) : count_text(static_cast<uint64_t>(value));
}

bool Comparison::better(double value, double other) const {
    constexpr double min_ratio = 1.1;  // a smaller difference may be noise
    if (value < 0 || other < 0) return false;
    return more_is_better ? value > other * min_ratio : value * min_ratio < other;
}

std::vector<Comparison> compare(const Run& a, const Run& b) {
    const auto count = [](std::string label, auto one, auto other, bool more_is_better) {
        return Comparison{.label = std::move(label),
                          .a = static_cast<double>(one),
                          .b = static_cast<double>(other),
                          .more_is_better = more_is_better};
    };
    std::vector<Comparison> out{
        count("lost", a.lost, b.lost, false),
        count("acknowledged", acknowledged(a), acknowledged(b), true),
        compared_time("longest outage", longest_outage(a).outage.seconds,
                      longest_outage(b).outage.seconds),
        compared_time("latency p50", in_seconds(a.whole.p50_ms), in_seconds(b.whole.p50_ms)),
        compared_time("latency p99", in_seconds(a.whole.p99_ms), in_seconds(b.whole.p99_ms)),
        compared_time("latency longest", in_seconds(a.whole.max_ms), in_seconds(b.whole.max_ms)),
    };
    for (size_t i = 0; i < std::min(a.faults.size(), b.faults.size()); ++i)
        compare_faults(a.faults[i], b.faults[i], out);
    return out;
}

std::string compare_page(const Run& a, const Run& b) {
    Html rows = verdict_row(a, b);
    for (const Comparison& one : compare(a, b)) rows += row(one);
    const std::string title =
        a.scenario == b.scenario ? "Two runs of " + a.scenario : a.scenario + " and " + b.scenario;
    return page(
        title,
        html("<header><p class=\"brand\">Moldau <span>failover lab</span></p></header>\n"
             "<h1>{}</h1>\n<section class=\"scroll panel\"><table class=\"compared\">\n"
             "<thead><tr><td></td>{}{}</tr></thead>\n<tbody>\n{}</tbody>\n</table>"
             "</section>\n{}{}",
             title, run_head("A", a), run_head("B", b), rows,
             timeline_section(a, "A: " + headline(a)), timeline_section(b, "B: " + headline(b))));
}

}  // namespace lab
