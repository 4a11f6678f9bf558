#pragma once
#include "common/base/ids.h"
#include "common/kafka/messages/report_logs.h"
#include "replication/replica/replica.h"

namespace replication {

/// A replica's report as the controller receives it.
inline kafka::ReportLogsRequest::PartitionData to_wire(const base::TopicPartition& id,
                                                       const replica::Report& report) {
    using Kind = kafka::ReportLogsRequest::Kind;
    kafka::ReportLogsRequest::PartitionData out;
    out.topic_id = id.topic;
    out.partition_index = id.index;
    out.leader_epoch = report.epoch;
    out.kind = report.kind == replica::Report::offline      ? Kind::offline
               : report.kind == replica::Report::incomplete ? Kind::incomplete
                                                            : Kind::contents;
    out.start_offset = report.log.start;
    out.end_offset = report.log.end;
    for (const auto& e : report.log.epochs) out.epochs.push_back({e.epoch, e.end});
    out.intact = report.log.intact;
    out.durable = report.log.durable;
    out.corrupt = report.corrupt;
    return out;
}

}  // namespace replication
