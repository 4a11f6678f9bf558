#pragma once
#include <string>

#include "cli/lab/report/run.h"

namespace lab {

/// Computes Run::avoidable_outage from the voters, the brokers' faults, and the partitions'
/// replicas and attributed outages. Pauses don't count; see is_outage(). The result is unknown if
/// the voters are, or a partition's replicas.
AvoidableOutage avoidable_outage(const Run&);

/// "1.20 s", "none" or "unknown"
std::string avoidable_total_text(const AvoidableOutage&);
/// Names the longest one, or explains why there is none.
std::string avoidable_detail_text(const AvoidableOutage&);

}  // namespace lab
