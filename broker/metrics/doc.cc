#include <initializer_list>
#include <string_view>
#include <utility>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

std::string_view name_of(Kind kind) {
    switch (kind) {
        case Kind::counter:
            return "counter";
        case Kind::gauge:
            return "gauge";
        case Kind::histogram:
            return "histogram";
        case Kind::summary:
            return "summary";
    }
    return "";
}

void add(std::string& out, std::initializer_list<std::string_view> texts) {
    for (const auto text : texts) out += text;
}

void describe(std::string& out, const Metric& metric) {
    add(out, {"| `", metric.name});
    const char* before = "{";
    for (const auto label : metric.labels) add(out, {std::exchange(before, ", "), label});
    if (!metric.labels.empty()) out += "}";
    add(out, {"` | ", name_of(metric.kind), " | ", metric.unit, " | ", metric.help, " |\n"});
}

}  // namespace

std::string metrics_markdown() {
    std::string out =
        "# Metrics\n\nGenerated from the table of metrics by `moldau metrics docs`; a test "
        "compares them.\n\nEvery node serves them at `/metrics` on its `http.listener` (port "
        "9644), in the Prometheus text\nformat. Where Kafka has the same metric, the name is the "
        "one from its JMX exporter, in lower\ncase, so that Kafka dashboards work. A series "
        "appears once it has data: a topic's after the\nfirst write, a request type's after the "
        "first request.\n";
    for (const auto& section : table()) {
        add(out, {"\n## ", section.title,
                  "\n\n| Metric | Kind | Unit | Description |\n|---|---|---|---|\n"});
        for (const auto& metric : section.metrics) describe(out, metric);
    }
    return out;
}

}  // namespace broker::metrics
