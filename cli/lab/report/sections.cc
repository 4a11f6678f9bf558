#include "cli/lab/report/sections.h"

#include <algorithm>

#include "cli/lab/report/avoidable_outage.h"
#include "cli/lab/report/numbers.h"
#include "cli/lab/report/outages.h"
#include "cli/lab/report/program_text.h"
#include "cli/lab/report/summary.h"
#include "cli/lab/report/timeline.h"
#include "cli/lab/report/verdict.h"

namespace lab {
namespace {

std::string_view verdict_class(Verdict verdict) {
    return verdict == Verdict::kept ? "good" : verdict == Verdict::broken ? "bad" : "warn";
}

Html key_number(std::string_view name, std::string_view value, std::string_view detail,
                std::string_view css_class = "") {
    return html("<div><dt>{}</dt><dd><strong class=\"{}\">{}</strong> <span>{}</span></dd></div>\n",
                name, css_class, value, detail);
}

Html lost_number(const Run& run) {
    if (run.lost < 0) return key_number("Lost", "–", "not all records could be read", "bad");
    return key_number("Lost", count_text(static_cast<uint64_t>(run.lost)),
                      "of " + count_text(acknowledged(run)) + " acknowledged",
                      run.lost > 0 ? "bad" : "good");
}

Html outage_number(const Run& run) {
    const LongestOutage longest = longest_outage(run);
    if (longest.partition == nullptr)
        return key_number("Longest outage", "none", "of any partition");
    return key_number(is_outage(longest.outage.cause) ? "Longest outage" : "Longest pause",
                      time_text(longest.outage.seconds),
                      longest.partition->name + ", after " + time_text(longest.outage.from) + ": " +
                          std::string(cause_text(longest.outage.cause)));
}

Html recovery_number(const Run& run) {
    double longest = 0;
    for (const FaultImpact& fault : run.faults) {
        if (fault.recovered_seconds < 0)
            return key_number("In sync again", "not all", "after “" + fault.fault + "”", "warn");
        longest = std::max(longest, fault.recovered_seconds);
    }
    if (run.faults.empty()) return {};
    return key_number("In sync again", time_text(longest), "after the heal");
}

Html loss_causes(const Run& run) {
    if (run.lost <= 0 || run.setup.acks.empty()) return {};
    Html out;
    for (const RiskySetting& one : run.risky_settings)
        out += html("<p><code>{}</code>: {}</p>\n", one.setting, one.explanation);
    if (run.risky_settings.empty())
        out = html("<p>None of the settings that the lab checks explains this.</p>\n");
    return out;
}

/// Converts "2026-12-21T05:50:00Z" to "2026-12-21 05:50 UTC".
std::string start_time_text(std::string began) {
    constexpr size_t minutes = 16;
    if (began.size() <= minutes || !began.ends_with('Z')) return began;
    began[began.find('T')] = ' ';
    return began.substr(0, minutes) + " UTC";
}

Html mark(size_t number) { return html("<span class=\"mark\">{}</span>", number); }

Html steps(const Run& run) {
    Html out;
    size_t faults = 0;
    for (const Step& step : run.steps) {
        if (step.kind == Step::Kind::load) continue;
        out += html(
            "<li><span class=\"number\">{}</span>{}<span>{} <span "
            "class=\"muted\">{}</span></span></li>\n",
            time_text(step.from),
            step.kind == Step::Kind::fault ? mark(++faults) : Html{"<span></span>"}, step.text,
            step.detail);
    }
    return out.markup.empty() ? out : html("<ol class=\"steps\">\n{}</ol>\n", out);
}

Html legend(const Run& run) {
    Html out;
    for (const BrokerRun& broker : run.brokers)
        out += html("<li><i class=\"{}\"></i>broker {} leads</li>\n", colour_class(run, broker.id),
                    broker.id);
    return html(
        "<ul class=\"legend\">\n{}"
        "<li><i class=\"outage\"></i>outage</li>\n"
        "<li><i class=\"pause\"></i>pause, not from a fault</li>\n"
        "<li><i class=\"fewer\"></i>fewer in sync</li>\n"
        "<li><i class=\"under\"></i>under min ISR</li>\n"
        "<li><i class=\"p99\"></i>latency p99</li>\n<li><i class=\"p50\"></i>p50</li>\n"
        "<li><i class=\"longest\"></i>longest</li>\n</ul>\n",
        out);
}

Html latencies_row(std::string_view name, const Latencies& one) {
    return html(
        "<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td>{}</td><td>{}</td>"
        "<td>{}</td></tr>\n",
        name, latency_text(one.p50_ms), latency_text(one.p99_ms), latency_text(one.max_ms),
        count_text(one.acknowledged), count_text(one.failed));
}

Html fault_card(size_t number, const FaultImpact& one) {
    const std::string outage =
        one.longest_outage_seconds > 0
            ? "Longest outage: " + time_text(one.longest_outage_seconds) + "."
            : "It caused no outage.";
    return html(
        "<article class=\"panel\">\n<h3>{} {}</h3>\n<p>{} {}</p>\n"
        "<div class=\"scroll\"><table>\n<thead><tr><td></td><th>p50</th><th>p99</th>"
        "<th>longest</th><th>acknowledged</th><th>failed</th></tr></thead>\n"
        "<tbody>\n{}{}{}</tbody>\n</table></div>\n</article>\n",
        mark(number), one.fault, outage, recovery_text(one), latencies_row("before", one.before),
        latencies_row("during", one.during), latencies_row("after", one.after));
}

Html counts_row(const PartitionRun& one) {
    const auto outages =
        static_cast<size_t>(std::ranges::count_if(one.outages, is_outage, &Outage::cause));
    return html(
        "<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td>{}</td><td>{}</td>"
        "<td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>\n",
        one.name, count_text(one.sent), count_text(one.acknowledged), count_text(one.refused),
        count_text(one.in_doubt), count_text(one.read), outages, one.outages.size() - outages,
        longest_outage(one).seconds == 0 ? "none" : time_text(longest_outage(one).seconds));
}

Html client_row(const ClientRun& one) {
    return html(
        "<tr><th scope=\"row\">{}</th><td>{}</td><td class=\"number\">{}</td><td>{}</td>"
        "<td class=\"number\">{}</td><td class=\"number\">{}</td></tr>\n",
        one.kind, one.library,
        one.waited_for.empty() ? "none" : time_text(one.longest_wait_seconds), one.waited_for,
        time_text(one.at), count_text(one.errors));
}

Html violation_row(const Violation& one) {
    return html(
        "<tr><td><strong>{}</strong><br><span class=\"muted\">{}</span></td>"
        "<td class=\"whole\">{}</td><td class=\"number\">{}</td><td>{}</td>"
        "<td class=\"number\">{}</td><td>{}</td>"
        "</tr>\n",
        one.anomaly, one.meaning, one.partition, one.offset < 0 ? "–" : std::to_string(one.offset),
        one.record, time_text(one.at), with_code(one.detail));
}

/// Collapses a long list.
Html folded(size_t count, std::string_view what, const Html& all) {
    constexpr size_t many = 12;
    if (count <= many) return all;
    return html("<details><summary>All {} {}</summary>\n{}</details>\n", count, what, all);
}

Html program_numbers(const ProgramRun& program) {
    const auto number = [&](std::string_view name, uint64_t count, bool is_allowed) {
        if (program.checked == 0) return key_number(name, "–", "nothing was checked");
        if (is_allowed) return key_number(name, count_text(count), "allowed");
        return key_number(name, count_text(count), "of " + count_text(program.checked),
                          count > 0 ? "bad" : "good");
    };
    return number("Missing", program.missing, false) +
           number("Doubled", program.doubled, program.allows_duplicates) +
           (program.allows_any_order ? Html{}
                                     : number("Out of order", program.out_of_order, false)) +
           key_number("Restarts", count_text(program.exits + program.hangs),
                      "after it exited or hung", program.hangs > 0 ? "warn" : "");
}

Html finding_card(const ProgramRun& program, const ProgramFinding& one) {
    constexpr size_t shown_records = 12;
    const std::string all = finding_records_text(program, one, one.records.size());
    return html(
        "<article class=\"panel\">\n<h3>{}</h3>\n<p><strong>Likely mistake:</strong> {}</p>\n"
        "<p class=\"muted\">First seen after {}: {}.</p>\n{}</article>\n",
        with_code(finding_text(one)), one.likely_mistake, time_text(one.at),
        finding_records_text(program, one, shown_records),
        one.records.size() > shown_records
            ? folded(one.records.size(), "records", html("<p>{}</p>\n", all))
            : Html{});
}

Html cluster_numbers(const Run& run) {
    Html numbers = lost_number(run);
    if (run.not_copied >= 0)
        numbers += key_number("Not copied", count_text(static_cast<uint64_t>(run.not_copied)),
                              run.restored ? "lost since the backup" : "lost in the failover",
                              run.not_copied > 0 ? "warn" : "good");
    numbers += outage_number(run);
    numbers += key_number("Avoidable outage", avoidable_total_text(run.avoidable_outage),
                          avoidable_detail_text(run.avoidable_outage));
    numbers += key_number("Latency, p99", latency_text(run.whole.p99_ms),
                          "longest " + latency_text(run.whole.max_ms));
    return numbers + recovery_number(run);
}

}  // namespace

Html program_section(const Run& run) {
    const ProgramRun& program = run.program;
    Html out =
        html("<p><code>{}</code> read {} and wrote {}. Records were matched by their {}.</p>\n",
             program.command, program.input, program.output, program.match);
    for (const std::string& note : program_notes(program)) out += html("<p>{}</p>\n", note);
    Html cards;
    for (const ProgramFinding& one : program.findings) cards += finding_card(program, one);
    return html("<section>\n<h2>The program</h2>\n{}<div class=\"cards\">\n{}</div>\n</section>\n",
                out, cards);
}

Html verdict_section(const Run& run) {
    const std::string_view css_class = verdict_class(run.verdict);
    const Html numbers = has_program(run) ? program_numbers(run.program) : cluster_numbers(run);
    const std::string verdict = headline(run);
    const size_t end = verdict.find('\n');
    return html(
        "<header>\n<p class=\"brand\">Moldau <span>failover lab</span></p>\n"
        "<p class=\"muted\">{}, {}</p>\n</header>\n"
        "<section class=\"verdict panel {}\">\n<span class=\"badge {}\">{}</span>\n"
        "<h1>{}</h1>\n{}{}<dl class=\"figures\">\n{}</dl>\n</section>\n",
        run.scenario, start_time_text(run.began), css_class, css_class, verdict_text(run.verdict),
        verdict.substr(0, end),
        end == std::string::npos ? Html{} : html("<pre>{}</pre>\n", verdict.substr(end + 1)),
        loss_causes(run), numbers);
}

Html summary_section(const Run& run) {
    Html out;
    for (const std::string& one : summary(run)) out += html("<p>{}</p>\n", one);
    if (out.markup.empty()) return out;
    return html("<section class=\"summary\">\n<h2>In short</h2>\n{}</section>\n", out);
}

Html timeline_section(const Run& run, std::string_view heading) {
    return html("<section>\n<h2>{}</h2>\n{}{}{}</section>\n", heading, steps(run), timeline(run),
                legend(run));
}

Html anomalies_section(const Run& run) {
    if (run.anomaly_count == 0) return {};
    Html rows;
    for (const Violation& one : run.anomalies) rows += violation_row(one);
    return html(
        "<section>\n<h2>Broken promises</h2>\n<p>{} in all. The first of each kind are "
        "listed.</p>\n<div class=\"scroll panel\"><table>\n<thead><tr><th>Anomaly</th>"
        "<th>Partition</th><th>Offset</th><th>Record</th><th>At</th><th>Found</th></tr>"
        "</thead>\n<tbody>\n{}</tbody>\n</table></div>\n</section>\n",
        count_text(run.anomaly_count), rows);
}

Html expectations_section(const Run& run) {
    if (run.expectations.empty()) return {};
    Html rows;
    for (const ExpectationResult& one : run.expectations)
        rows += html(
            "<tr><td><span class=\"badge {}\">{}</span></td><td><code>{}</code></td>"
            "<td class=\"number\">{}</td></tr>\n",
            one.met ? "good" : "warn", one.met ? "met" : "missed", one.text, one.measured);
    return html(
        "<section>\n<h2>Expectations</h2>\n<div class=\"scroll panel\"><table>\n"
        "<thead><tr><td></td><th>Expected</th><th class=\"number\">Measured</th></tr></thead>"
        "\n<tbody>\n{}</tbody>\n</table></div>\n</section>\n",
        rows);
}

Html clients_section(const Run& run) {
    if (run.clients.empty()) return {};
    Html rows;
    for (const ClientRun& one : run.clients) rows += client_row(one);
    return html(
        "<section>\n<h2>Waits of each client</h2>\n<div class=\"scroll panel\"><table>\n"
        "<thead><tr><th>Client</th><th>Library</th><th class=\"number\">Longest wait</th>"
        "<th>For</th><th class=\"number\">At</th><th class=\"number\">Errors</th></tr></thead>\n"
        "<tbody>\n{}</tbody>\n</table></div>\n<p class=\"muted\">A wait for records begins when "
        "they are acknowledged. Errors are those that reach the application, after the "
        "client's retries.</p>\n</section>\n",
        rows);
}

Html faults_section(const Run& run) {
    if (run.faults.empty()) return {};
    Html cards;
    for (size_t i = 0; i < run.faults.size(); ++i) cards += fault_card(i + 1, run.faults[i]);
    return html(
        "<section>\n<h2>Latency around each fault</h2>\n{}</section>\n",
        folded(run.faults.size(), "faults", html("<div class=\"cards\">\n{}</div>\n", cards)));
}

Html partitions_section(const Run& run) {
    Html rows;
    for (const PartitionRun& one : run.partitions) rows += counts_row(one);
    const Html table = html(
        "<div class=\"scroll panel\"><table class=\"counts\">\n<thead><tr><th>Partition</th>"
        "<th>Sent</th><th>Acknowledged</th><th>Refused</th><th>In doubt</th><th>Read</th>"
        "<th>Outages</th><th>Pauses</th><th>Longest</th></tr></thead>\n<tbody>\n{}</tbody>\n</"
        "table></div>\n",
        rows);
    return html(
        "<section>\n<h2>Records of each partition</h2>\n{}<p class=\"muted\">In doubt: sent, and "
        "never answered. Such a record may be there or not. Outage: no acknowledgement for 50 ms "
        "or "
        "more, because of a fault or for no known cause. Pause: the same, for another known "
        "cause.</p>\n</section>\n",
        folded(run.partitions.size(), "partitions", table));
}

Html repeat_section(const Run& run) {
    Html brokers;
    for (const BrokerRun& one : run.brokers)
        brokers += html("<li>broker {}: {}{}</li>\n", one.id, one.address,
                        one.rack.empty() ? "" : ", rack " + one.rack);
    return html(
        "<section>\n<h2>Run it again</h2>\n<pre class=\"panel command\">{}</pre>\n"
        "<p>On {}; {} of load, seed {}.</p>\n"
        "<details><summary>The scenario</summary>\n<pre class=\"panel\">{}</pre></details>\n"
        "<details><summary>The brokers</summary>\n<ul>\n{}</ul></details>\n</section>\n",
        run.command, run.cluster, time_text(run.seconds), run.seed, run.text, brokers);
}

}  // namespace lab
