// Elections by logs and topics that can be undeleted, which need the newest metadata.version.
#include "common/metadata/deleted_topic.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/deleted_topics.h"
#include "controller/decisions/log_reports.h"
#include "controller/decisions/topics.h"
#include "controller/sim/decisions_sim.h"

namespace controller {

/// The model's logs are prefixes of one another, so one leader epoch describes them all.
void DecisionsSim::report_logs_of(base::BrokerId id) {
    if (!at_work(id)) return;
    kafka::ReportLogsRequest request{.broker_id = id.value, .broker_epoch = processes_[id].epoch};
    for (const auto& tp : all_partitions()) {
        const auto* p = image().partition(tp);
        if (p->leader != metadata::kNoBroker || !contains(p->replicas, id)) continue;
        auto& report = request.partitions.emplace_back();
        report.topic_id = tp.topic;
        report.partition_index = tp.index;
        report.leader_epoch = p->leader_epoch;
        report.end_offset = data_[tp].has[id];
        if (report.end_offset > 0) report.epochs.push_back({0, report.end_offset});
    }
    if (commit(report_logs(state(), request)).error_code != kafka::ErrorCode::none)
        wrong("a log report was rejected");
}

void DecisionsSim::delete_topic() {
    const auto tp = any_partition();
    if (!tp) return;
    kafka::DeleteTopicsRequest request;
    request.topics.push_back({std::nullopt, tp->topic});
    commit(delete_topics(state(), request));
    if (!image().deleted_topic(tp->topic)) wrong("a deleted topic was not kept");
}

void DecisionsSim::undelete_or_erase() {
    using Request = kafka::AlterDeletedTopicRequest;
    const auto deleted = metadata::deleted_topics_by_age(image());
    if (deleted.empty()) return;
    const auto topic = deleted[draw(deleted.size())]->topic;
    Request request;
    request.topic_id = topic->id;
    request.action = chance(15) ? Request::Action::erase : Request::Action::undelete;
    request.name = chance(50) ? topic->name : "t" + std::to_string(++ids_);
    if (commit(alter_deleted_topic(state(), request)).error_code != kafka::ErrorCode::none)
        return wrong("a deleted topic can be neither undeleted nor erased");
    if (request.action == Request::Action::undelete) ++totals_.undeleted;
}

}  // namespace controller
