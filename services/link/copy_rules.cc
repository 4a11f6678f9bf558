#include "services/link/copy_rules.h"

#include "common/base/contains.h"
#include "common/metadata/internal_topics.h"

namespace links {

int64_t start_timestamp_of(const config::LinkSettings& link, bool compacted) {
    return compacted && !link.skip_missed_records ? config::LinkSettings::earliest
                                                  : link.start_timestamp;
}

CopyRules copy_rules(const config::LinkSettings& link, const metadata::Topic& topic,
                     base::PartitionIndex index, const config::ConfigView& configs) {
    const metadata::Copy& copy = *topic.copy;
    const auto& partition = metadata::copied_partition(topic, index);
    CopyRules rules;
    rules.source_topic_id = copy.source_topic_id;
    rules.compacted = base::contains(configs.topic_list(topic.name, "cleanup.policy"), "compact");
    if (rules.compacted && !link.skip_missed_records)
        rules.delete_retention_ms = configs.topic_int(topic.name, "delete.retention.ms");
    rules.created_ms = copy.created_ms;
    rules.tombstones_since_ms = copy.tombstones_since_ms;
    rules.began_empty = partition.began_empty;
    if (metadata::is_registry_topic(topic)) {
        rules.follow_start = false;  // the registry replays all of its topic
        return rules;
    }
    // A reversal may have emptied the log, which must get all of its records back.
    if (partition.reversal_epoch < 0 && index < copy.first_later_partition.value_or(index + 1))
        rules.start_timestamp = start_timestamp_of(link, rules.compacted);
    rules.follow_start = metadata::follows_source_start(topic, link.follow_log_start);
    rules.skip_missed = link.skip_missed_records ||
                        (rules.follow_start && metadata::is_repartition_topic(topic.name));
    return rules;
}

}  // namespace links
