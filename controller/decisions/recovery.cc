#include "controller/decisions/recovery.h"

#include <algorithm>

#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"

namespace controller {

namespace {

base::Result<metadata::Partition> recovered_partition(const metadata::Partition& old,
                                                      int64_t epoch_gap) {
    if (std::max(old.leader_epoch, old.partition_epoch) + epoch_gap > INT32_MAX - kRecoveryEpochGap)
        return base::precondition("too few leader epochs are left for another recovery");
    metadata::Partition p = awaiting_log_reports(old, static_cast<int32_t>(epoch_gap));
    p.last_recovery = {.epoch = p.leader_epoch, .safe = false};
    return p;
}

}  // namespace

metadata::Partition awaiting_log_reports(metadata::Partition p, int32_t epoch_gap) {
    p.last_known_elr = metadata::last_complete_replicas(p);
    p.isr.clear();
    p.elr.clear();
    p.log_reports.clear();
    p.offline_replicas.clear();
    p.leader = metadata::kNoBroker;
    p.leader_epoch += epoch_gap;
    p.partition_epoch += epoch_gap;
    return p;
}

base::Result<metadata::ImagePtr> recovered_image(const metadata::ImagePtr& survivor, int32_t gaps) {
    const int64_t epoch_gap = int64_t{gaps} * kRecoveryEpochGap;
    const int64_t id_gap = gaps * kRecoveryIdGap;
    metadata::Delta delta(survivor);
    // Below this level, elections don't compare logs, and an empty replica could win.
    if (!metadata::log_reports_served(*survivor))
        RETURN_IF_ERROR(delta.replay(
            metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithLogReports)));
    for (const auto& [id, broker] : survivor->brokers())
        RETURN_IF_ERROR(delta.replay(metadata::broker_change_record(*broker, true, false)));
    for (const auto& [name, topic] : survivor->topics()) {
        for (const auto& p : topic->partitions) {
            ASSIGN_OR_RETURN(const auto row, recovered_partition(*p, epoch_gap));
            RETURN_IF_ERROR(delta.replay(metadata::partition_record(topic->id, row)));
        }
    }
    // Lost metadata may have undeleted them. As orphans, their logs never expire.
    for (const auto& [id, deleted] : survivor->deleted_topics())
        RETURN_IF_ERROR(delta.replay(metadata::remove_topic_record(id)));
    RETURN_IF_ERROR(delta.replay(metadata::producer_ids_record(
        survivor->next_producer_id() + id_gap, metadata::kNoBroker, -1)));
    const auto& at = survivor->position();
    return delta.apply({at.index + id_gap, at.term + epoch_gap});
}

}  // namespace controller
