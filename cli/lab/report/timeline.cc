#include "cli/lab/report/timeline.h"

#include <algorithm>
#include <functional>

#include "cli/lab/report/numbers.h"
#include "cli/lab/report/outages.h"
#include "cli/lab/report/scale.h"
#include "cli/lab/report/verdict.h"

namespace lab {
namespace {

constexpr size_t max_rows = 60;
constexpr size_t max_slices = 3000;  // with more, slices get no tooltips

std::string between(double from, double until) {
    return time_text(from) + " to " + time_text(until);
}

double end_of_fault(const Step& fault, const Scale& scale) {
    return fault.healed < 0 ? scale.seconds() : fault.healed;
}

/// The background of all rows: lines at round times, and the duration of each fault.
Html backdrop(const Run& run, const Scale& scale) {
    Html out;
    for (const Scale::Tick& tick : scale.ticks())
        out += html("<line class=\"tick t{}\" x1=\"{}\" x2=\"{}\" y2=\"100%\"/>", tick.level,
                    scale.at(tick.at), scale.at(tick.at));
    for (const Step& step : run.steps)
        if (step.kind == Step::Kind::fault)
            out += html(
                "<rect class=\"during\" x=\"{}\" width=\"{}\" height=\"100%\"/>"
                "<line class=\"fault\" x1=\"{}\" x2=\"{}\" y2=\"100%\"/>",
                scale.at(step.from), scale.width(step.from, end_of_fault(step, scale)),
                scale.at(step.from), scale.at(step.from));
        else if (step.kind == Step::Kind::heal)
            out += html("<line class=\"heal\" x1=\"{}\" x2=\"{}\" y2=\"100%\"/>",
                        scale.at(step.from), scale.at(step.from));
    return html("<svg class=\"backdrop\" aria-hidden=\"true\">{}</svg>\n", out);
}

Html events_row(const Run& run, const Scale& scale) {
    Html out;
    size_t faults = 0;
    for (const Step& step : run.steps) {
        const std::string what = time_text(step.from) + ": " + step.text +
                                 (step.detail.empty() ? "" : " (" + step.detail + ")");
        if (step.kind == Step::Kind::heal)
            out += html(
                "<svg x=\"{}\"><title>{}</title><circle class=\"heal\" cy=\"14\" r=\"5\"/>"
                "</svg>",
                scale.at(step.from), what);
        if (step.kind == Step::Kind::fault)
            out += html(
                "<svg x=\"{}\"><title>{}</title><circle class=\"fault\" cy=\"14\" r=\"9\"/>"
                "<text y=\"18\">{}</text></svg>",
                scale.at(step.from), what, ++faults);
    }
    return html("<svg class=\"events\" aria-hidden=\"true\">{}</svg>\n", out);
}

std::string_view isr_class(const PartitionRun& partition, size_t in_sync) {
    if (in_sync < static_cast<size_t>(std::max(partition.min_isr, 0))) return "under";
    return in_sync < partition.replicas.size() ? "fewer" : "full";
}

/// A piece of the row, from one change of the leader or the ISR to the next. It is labeled with the
/// leader if that has changed.
Html leadership_piece(const Run& run, const PartitionRun& partition, const Leadership& one,
                      double until, bool is_new_leader, const Scale& scale) {
    const std::string leader_text =
        one.leader < 0 ? "no leader"
                       : "broker " + std::to_string(one.leader) + " leads" +
                             (one.epoch < 0 ? "" : ", epoch " + std::to_string(one.epoch));
    const std::string in_sync = one.isr.empty() ? "" : "; in sync: " + listed_text(one.isr);
    const std::string leader = one.leader < 0 || !is_new_leader ? "" : std::to_string(one.leader);
    const std::string colour = one.leader < 0 ? "nobody" : colour_class(run, one.leader);
    return html(
        "<svg x=\"{}\" width=\"{}\"><title>{}, {}: {}{}</title>"
        "<rect class=\"{}\" y=\"5\" width=\"100%\" height=\"14\"/>"
        "<text x=\"5\" y=\"16\">{}</text>"
        "<rect class=\"isr {}\" y=\"21\" width=\"100%\" height=\"3\"/></svg>",
        scale.at(one.at), scale.width(one.at, until), partition.name, between(one.at, until),
        leader_text, in_sync, colour, leader, isr_class(partition, one.isr.size()));
}

Html partition_row(const Run& run, const PartitionRun& partition, const Scale& scale) {
    Html out;
    const std::vector<Leadership>& all = partition.leaderships;
    for (size_t i = 0; i < all.size(); ++i)
        out += leadership_piece(run, partition, all[i],
                                i + 1 < all.size() ? all[i + 1].at : scale.seconds(),
                                i == 0 || all[i - 1].leader != all[i].leader, scale);
    for (const Outage& outage : partition.outages)
        out += html(
            "<g><title>{} stood still for {}, from {} on: {}</title>"
            "<rect class=\"{}\" x=\"{}\" width=\"{}\" y=\"2\" height=\"20\"/></g>",
            partition.name, time_text(outage.seconds), time_text(outage.from),
            cause_text(outage.cause), is_outage(outage.cause) ? "outage" : "pause",
            scale.at(outage.from), scale.width(outage.from, outage.from + outage.seconds));
    return html("<svg class=\"partition\" aria-hidden=\"true\">{}</svg>\n", out);
}

double rate_of(const Latencies& slice, uint64_t count) {
    return static_cast<double>(count) / std::max(slice.until - slice.from, 0.001);
}

/// A closed shape in a box of 1000 × 100, as high as the rate.
template <class Count>
std::string area(const Run& run, const Scale& scale, double peak, const Count& count) {
    std::string out = "M0,100";
    const auto point = [&](double at, double rate) {
        out += "L" + number_text(at / scale.seconds() * 1000) + "," +
               number_text(100 - rate / peak * 92);
    };
    for (const Latencies& slice : run.latencies) {
        const double rate = rate_of(slice, count(slice));
        point(slice.from, rate);
        point(slice.until, rate);
    }
    return out + "V100Z";
}

double peak_rate(const Run& run) {
    double peak = 1;
    for (const Latencies& slice : run.latencies)
        peak = std::max(peak, rate_of(slice, slice.acknowledged + slice.failed));
    return peak;
}

Html rate_row(const Run& run, const Scale& scale) {
    const double peak = peak_rate(run);
    const auto completed = [](const Latencies& s) { return s.acknowledged + s.failed; };
    const auto acknowledged = [](const Latencies& s) { return s.acknowledged; };
    return html(
        "<svg class=\"rate\" viewBox=\"0 0 1000 100\" preserveAspectRatio=\"none\" "
        "aria-hidden=\"true\"><path class=\"failed\" d=\"{}\"/><path d=\"{}\"/></svg>\n",
        area(run, scale, peak, completed), area(run, scale, peak, acknowledged));
}

/// A line through the slices with acknowledgements, interrupted at those without.
template <class Value>
std::string path(const Run& run, const Scale& scale, const Decades& decades, const Value& value) {
    std::string out;
    bool is_continued = false;
    for (const Latencies& slice : run.latencies) {
        const double ms = slice.*value;
        if (ms >= 0) {
            const double at = (slice.from + slice.until) / 2 / scale.seconds() * 1000;
            out += (is_continued ? "L" : "M") + number_text(at) + "," +
                   number_text(decades.height(ms));
            if (!is_continued) out += "h0.01";  // an isolated slice is a dot
        }
        is_continued = ms >= 0;
    }
    return out;
}

Html latency_row(const Run& run, const Scale& scale, const Decades& decades) {
    Html lines, slices;
    for (const double ms : decades.lines())
        lines += html("<line class=\"tick\" x2=\"100%\" y1=\"{}%\" y2=\"{}%\"/>",
                      number_text(decades.height(ms)), number_text(decades.height(ms)));
    if (run.latencies.size() <= max_slices)
        for (const Latencies& slice : run.latencies)
            slices += html(
                "<g><title>{}: {} acknowledged; p50 {}, p99 {}, longest {}</title>"
                "<rect class=\"slice\" x=\"{}\" width=\"{}\" height=\"100%\"/></g>",
                between(slice.from, slice.until), slice.acknowledged, latency_text(slice.p50_ms),
                latency_text(slice.p99_ms), latency_text(slice.max_ms), scale.at(slice.from),
                scale.width(slice.from, slice.until));
    return html(
        "<svg class=\"latency\" aria-hidden=\"true\">{}"
        "<svg viewBox=\"0 0 1000 100\" preserveAspectRatio=\"none\">"
        "<path class=\"longest\" d=\"{}\"/><path class=\"p50\" d=\"{}\"/>"
        "<path class=\"p99\" d=\"{}\"/></svg>{}</svg>\n",
        lines, path(run, scale, decades, &Latencies::max_ms),
        path(run, scale, decades, &Latencies::p50_ms),
        path(run, scale, decades, &Latencies::p99_ms), slices);
}

Html axis(const Scale& scale) {
    Html out;
    for (const Scale::Tick& tick : scale.ticks()) {
        const double share = tick.at / scale.seconds();
        out += html("<text class=\"t{} {}\" x=\"{}\" y=\"15\">{}</text>", tick.level,
                    share < 0.02   ? "first"
                    : share > 0.97 ? "last"
                                   : "",
                    scale.at(tick.at), tick.text);
    }
    return html("<svg class=\"axis\" aria-hidden=\"true\">{}</svg>\n", out);
}

/// The partitions to draw, in order. If there are too many, it picks those with the longest
/// outages.
std::vector<const PartitionRun*> rows_of(const Run& run) {
    std::vector<const PartitionRun*> out;
    for (const PartitionRun& partition : run.partitions) out.push_back(&partition);
    if (out.size() <= max_rows) return out;
    std::ranges::stable_sort(out, std::greater{},
                             [](auto* p) { return longest_outage(*p).seconds; });
    out.resize(max_rows);
    std::ranges::sort(out);  // by position in run.partitions
    return out;
}

/// "0.1 ms", "10 ms", "1 s"
std::string decade_text(double ms) {
    return ms < 1000 ? formatted("%g ms", ms) : formatted("%g s", ms / 1000);
}

Html names_column(const std::vector<const PartitionRun*>& rows, const Decades& decades) {
    Html out{"<div class=\"events\"></div>\n"};
    for (const PartitionRun* partition : rows)
        out += html("<div class=\"partition\" title=\"{}\">{}</div>\n", partition->name,
                    partition->name);
    out += html("<div class=\"rate\">records/s</div>\n");
    Html levels;
    for (const double ms : decades.lines())
        levels += html("<text x=\"100%\" y=\"{}%\">{}</text>", number_text(decades.height(ms)),
                       decade_text(ms));
    return out + html("<svg class=\"latency\">{}</svg>\n", levels);
}

/// Each partition's longest outage, as a button that zooms in on it.
Html gaps_column(const Run& run, const std::vector<const PartitionRun*>& rows) {
    Html out{"<div class=\"events\">longest gap</div>\n"};
    for (const PartitionRun* partition : rows) {
        const Outage longest = longest_outage(*partition);
        if (longest.seconds > 0)
            out += html(
                "<div class=\"partition\"><button disabled data-from=\"{}\" "
                "data-until=\"{}\" title=\"Show it\">{}</button></div>\n",
                number_text(longest.from), number_text(longest.from + longest.seconds),
                time_text(longest.seconds));
        else out += html("<div class=\"partition muted\">none</div>\n");
    }
    return out + html("<div class=\"rate\">up to {}</div>\n",
                      count_text(static_cast<uint64_t>(peak_rate(run))));
}

Html omitted_note(const Run& run, size_t shown) {
    if (shown == run.partitions.size()) return {};
    return html("<p class=\"muted\">The {} of {} partitions that stood still longest.</p>\n", shown,
                run.partitions.size());
}

}  // namespace

/// The colours repeat after the sixth broker.
std::string colour_class(const Run& run, int32_t broker) {
    const auto found = std::ranges::find(run.brokers, broker, &BrokerRun::id);
    const auto index = found == run.brokers.end() ? broker : found - run.brokers.begin();
    return "b" + std::to_string(static_cast<size_t>(index) % 6);
}

Html timeline(const Run& run) {
    const Scale scale(run);
    const Decades decades(run.latencies);
    const auto rows = rows_of(run);
    Html track = backdrop(run, scale) + events_row(run, scale);
    for (const PartitionRun* partition : rows) track += partition_row(run, *partition, scale);
    track += rate_row(run, scale);
    track += latency_row(run, scale, decades);
    track += axis(scale);
    return html(
        "<div class=\"timeline\" data-seconds=\"{}\">\n"
        "<div class=\"zoom\" hidden><output></output>"
        "<button data-zoom=\"0.5\" aria-label=\"Zoom out\">−</button>"
        "<button data-zoom=\"2\" aria-label=\"Zoom in\">+</button>"
        "<button data-zoom=\"0\">Whole run</button></div>\n"
        "<div class=\"rows\">\n<div class=\"names\">\n{}</div>\n"
        "<div class=\"view\" tabindex=\"0\" role=\"group\" aria-label=\"Time line. Plus and minus "
        "zoom, 0 shows the whole run, arrows move. The tables below have the same figures.\">\n"
        "<div class=\"track\">\n{}</div>\n</div>\n<div "
        "class=\"gaps\">\n{}</div>\n</div>\n{}</div>\n",
        number_text(scale.seconds()), names_column(rows, decades), track, gaps_column(run, rows),
        omitted_note(run, rows.size()));
}

}  // namespace lab
