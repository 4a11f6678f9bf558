#pragma once
#include "controller/decisions/decision.h"
#include "kafka/messages/report_logs.h"

namespace controller {

/// Records what a broker reports of its logs, and elects leaders where that allows it.
/// - An offline replica leaves the ISR and the ELR, and can't lead or join until it reports again.
/// - An incomplete one leaves them too, and rejoins by catching up.
/// - A corrupt segment is recorded for operators to see. The leader decides on the ISR.
/// - The contents of a log are kept while the partition has no leader: see elect_by_logs.
/// Reports on unknown partitions or from an earlier leader epoch are ignored, as the broker reports
/// again when it sees the newer row. 77, 102; 35 below metadata.version 7; 42 for a malformed one.
Decision<kafka::ReportLogsResponse> report_logs(const State&, const kafka::ReportLogsRequest&);

}  // namespace controller
