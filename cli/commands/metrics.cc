#include "cli/commands/metrics.h"

#include <cstdio>

#include "broker/metrics/table.h"

namespace cli {
namespace {

struct MetricsDocs {
    static base::Status run() {
        const std::string text = broker::metrics::metrics_markdown();
        std::fwrite(text.data(), 1, text.size(), stdout);
        return base::ok();
    }
};

}  // namespace

void add_metrics(CLI::App& app, Chosen& chosen) {
    CLI::App* metrics = app.add_subcommand("metrics", "Metrics reference");
    metrics->require_subcommand(1);
    add_command<MetricsDocs>(*metrics, chosen, "docs",
                             "Print the metrics of this version, as in docs/metrics.md");
}

}  // namespace cli
