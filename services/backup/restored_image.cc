#include "services/backup/restored_image.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "common/base/broker_list.h"
#include "common/base/contains.h"
#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link_records.h"
#include "common/metadata/restored_ids.h"
#include "common/metadata/safeguards.h"
#include "common/metadata/snapshot.h"
#include "controller/decisions/recovery.h"

namespace backup {

namespace {

using metadata::v1::Record;

class ReplicaPlacer {
  public:
    explicit ReplicaPlacer(const Target& target) {
        for (const base::BrokerId broker : target.brokers) loads_[broker] = 0;
    }

    /// Brokers that are gone are replaced with those that have the fewest replicas so far.
    std::vector<base::BrokerId> place(const metadata::Partition& old) {
        std::vector<base::BrokerId> replicas = old.replicas;
        std::erase_if(replicas, [&](auto id) { return base::contains(old.adding_replicas, id); });
        const size_t count = std::min(replicas.size(), loads_.size());
        std::erase_if(replicas, [&](base::BrokerId id) { return !loads_.contains(id); });
        const bool is_new = replicas.empty();
        while (replicas.size() < count) replicas.push_back(least_loaded(replicas));
        if (is_new && count > 0)
            std::ranges::rotate(replicas,
                                replicas.begin() + static_cast<ptrdiff_t>(placed_++ % count));
        for (const base::BrokerId id : replicas) ++loads_[id];
        return replicas;
    }

  private:
    base::BrokerId least_loaded(const std::vector<base::BrokerId>& taken) const {
        return std::ranges::min_element(loads_, {},
                                        [&](const auto& load) {
                                            return std::pair(base::contains(taken, load.first),
                                                             load.second);
                                        })
            ->first;
    }

    std::map<base::BrokerId, size_t> loads_;
    size_t placed_ = 0;
};

base::Result<metadata::Partition> restored_partition(const metadata::Partition& old,
                                                     ReplicaPlacer& placer) {
    if (old.leader_epoch > INT32_MAX - 2 * controller::kRecoveryEpochGap)
        return base::precondition("too few leader epochs are left for another restore");
    metadata::Partition p;
    p.index = old.index;
    p.replicas = p.last_known_elr = placer.place(old);
    p.leader_epoch = old.leader_epoch + controller::kRecoveryEpochGap;
    p.undelete_epoch = old.undelete_epoch;
    return p;
}

/// The old cluster's defaults still protect the records, as after a replacement of all nodes.
metadata::Safeguards restored_safeguards(const metadata::Image& old, const Target& target) {
    metadata::Safeguards out;
    out.defaults = old.safeguards().defaults;
    for (const base::BrokerId broker : target.brokers)
        out.former_log_dirs[broker] = {metadata::restored_log_dir_id(target.cluster_id, broker)};
    return out;
}

bool belongs_to_old_nodes(const Record& record) {
    const bool is_broker_config =
        record.has_config() && record.config().resource_type() == metadata::v1::RESOURCE_BROKER &&
        !record.config().resource_name().empty();
    const bool is_throttle =
        record.has_config() && record.config().name().ends_with(".throttled.replicas");
    return is_broker_config || is_throttle || record.has_register_broker() || record.has_tier() ||
           record.has_tier_removal() || record.has_bucket();
}

/// Both clusters could otherwise copy from one source, or complete a promotion.
void add_paused_links(const metadata::Image& old, std::vector<Record>& records) {
    for (const auto& [name, link] : old.links()) {
        if (link->state == base::LinkState::finished) continue;
        metadata::Link paused = *link;
        paused.state = base::LinkState::paused;
        records.push_back(metadata::link_record(paused));
    }
    for (const auto& [name, topic] : old.topics()) {
        if (!topic->copy || !base::is_fetching(topic->copy->state)) continue;
        metadata::Copy paused = *topic->copy;
        paused.state = base::CopyState::paused;
        records.push_back(metadata::copy_record(topic->id, paused));
    }
}

}  // namespace

Target Target::of(const std::string& identity, std::vector<base::BrokerId> brokers) {
    std::ranges::sort(brokers);
    brokers.erase(std::unique(brokers.begin(), brokers.end()), brokers.end());
    return {metadata::restored_cluster_id(identity + "\n" + base::broker_list(brokers)),
            std::move(brokers)};
}

base::Result<metadata::ImagePtr> restored_image(const metadata::Image& backed_up,
                                                const Target& target) {
    std::vector<Record> records;
    metadata::for_each_record(backed_up, [&](const Record& record) {
        if (belongs_to_old_nodes(record)) return;
        records.push_back(record);
        if (record.has_cluster())
            records.back().mutable_cluster()->set_cluster_id(target.cluster_id);
    });
    for (const auto& [id, deleted] : backed_up.deleted_topics())
        records.push_back(metadata::remove_topic_record(id));
    ReplicaPlacer placer(target);
    for (const auto& [name, topic] : backed_up.topics()) {
        if (name == metadata::transactions_topic) {
            records.push_back(metadata::remove_topic_record(topic->id));
            continue;
        }
        for (const auto& old : topic->partitions) {
            ASSIGN_OR_RETURN(const auto row, restored_partition(*old, placer));
            records.push_back(metadata::partition_record(topic->id, row));
        }
    }
    add_paused_links(backed_up, records);
    if (!metadata::bucket_served(backed_up))
        records.push_back(
            metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithBucket));
    records.push_back(metadata::safeguards_record(restored_safeguards(backed_up, target)));
    records.push_back(metadata::producer_ids_record(
        backed_up.next_producer_id() + controller::kRecoveryIdGap, metadata::kNoBroker, -1));
    return metadata::image_of(records, {.index = 1, .term = 1});
}

}  // namespace backup
