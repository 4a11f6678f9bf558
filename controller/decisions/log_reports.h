#pragma once
#include "common/kafka/messages/report_logs.h"
#include "controller/decisions/decision.h"

namespace controller {

/// Records a broker's log reports, and elects leaders where the reports allow it.
/// - An offline replica leaves the ISR and the ELR, and can't lead or join until it reports again.
/// - An incomplete replica also leaves both, and rejoins by catching up.
/// - A corrupt segment is recorded for operators to see. The leader decides on the ISR.
/// - The contents of a log are kept while the partition has no leader: see elect_by_logs.
/// Reports for unknown partitions or from an earlier leader epoch are ignored: the broker reports
/// again when it sees the newer metadata. Fails with `stale_broker_epoch`,
/// `broker_id_not_registered`, `unsupported_version` below metadata.version 7, or `invalid_request`
/// for a malformed report.
Decision<kafka::ReportLogsResponse> report_logs(const State&, const kafka::ReportLogsRequest&);

}  // namespace controller
