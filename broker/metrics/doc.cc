#include <string_view>

#include "broker/metrics/table.h"
#include "spdlog/fmt/fmt.h"
#include "spdlog/fmt/ranges.h"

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

std::string table_row(const Metric& metric) {
    const auto labels =
        metric.labels.empty() ? "" : fmt::format("{{{}}}", fmt::join(metric.labels, ", "));
    return fmt::format("| `{}{}` | {} | {} | {} |\n", metric.name, labels, name_of(metric.kind),
                       metric.unit, metric.help);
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
        out += fmt::format("\n## {}\n\n| Metric | Kind | Unit | Description |\n|---|---|---|---|\n",
                           section.title);
        for (const auto& metric : section.metrics) out += table_row(metric);
    }
    return out;
}

}  // namespace broker::metrics
