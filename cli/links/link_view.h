#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/links/link_requests.h"
#include "cli/terminal/output.h"

// Links as text and JSON.
namespace cli {

/// "40 ms", "3.2 s", "5 min", "26 h", or "unknown".
std::string lag_text(std::optional<int64_t> ms);

Table links_table(const std::vector<DescribedLink>&);
Json link_json(const DescribedLink&, bool with_topics = true);
/// A headline, a row for each topic or partition, the syncs, and the problems.
std::string link_status_text(const DescribedLink&, bool by_partition, bool colour);

/// Set if the cluster stores a password or key of the link in plain text.
std::optional<std::string> secrets_warning(const DescribedLink&);

/// "orders-3: diverged at offset 120: …" for each failed partition of a read-only topic.
std::vector<std::string> link_failures(const DescribedLink&);
/// The first few lines, each after a newline, and the number of the others.
std::string abridged_lines(const std::vector<std::string>& lines);

/// The loss that a failover causes, as far as the leaders know.
std::string failover_loss_text(const DescribedLink&);
/// After a cut-over: the offsets that were not copied, and the transactions that were aborted.
std::vector<std::string> cut_over_losses(const DescribedLink&);

/// The groups whose offsets still point into records that a reversal has cut; empty: none.
std::string cut_positions(const DescribedLink&);

}  // namespace cli
