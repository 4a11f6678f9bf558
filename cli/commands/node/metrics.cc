#include "broker/metrics/table.h"
#include "cli/terminal/command.h"

namespace cli {

void add_metrics(CLI::App& app, Chosen& chosen) {
    CLI::App* metrics = add_command_group(app, "metrics", "Metrics reference");
    add_document_command(*metrics, chosen, "docs",
                         "Print the metrics of this version, as in docs/metrics.md",
                         broker::metrics::metrics_markdown);
}

}  // namespace cli
