#include "common/metadata/link.h"

namespace metadata {

const CopiedPartition& copied_partition(const Topic& topic, base::PartitionIndex index) {
    static const CopiedPartition nothing;
    const auto at = static_cast<size_t>(index);
    return at < topic.copied.size() && topic.copied[at] ? *topic.copied[at] : nothing;
}

std::string read_only_message(const Topic& topic) {
    const std::string& link = topic.copy->link;
    return "topic " + topic.name + " is a read-only copy of link " + link +
           "; use the source cluster, or cut over with `moldau link promote " + link + "`";
}

bool belongs_to(const Topic& topic, const Link& link) {
    return topic.copy && topic.copy->link == link.name && topic.copy->link_id == link.id;
}

std::vector<std::shared_ptr<const Topic>> topics_of(const Image& image, const Link& link) {
    std::vector<std::shared_ptr<const Topic>> out;
    for (const auto& [name, topic] : image.topics())
        if (belongs_to(*topic, link)) out.push_back(topic);
    return out;
}

bool follows_source_start(const Topic& topic, std::optional<bool> option) {
    const bool has_own_history =
        topic.copy->created_ms == 0 && copied_partition(topic, 0).reversal_epoch >= 0;
    return option.value_or(!has_own_history || is_repartition_topic(topic.name));
}

base::BrokerId supervisor_of(const Image& image, const Link& link) {
    // Rendezvous hashing: a link moves only when its broker leaves, or a preferred one joins.
    base::BrokerId best = kNoBroker;
    uint64_t best_rank = 0;
    for (const auto& [id, broker] : image.brokers()) {
        if (!image.active(id)) continue;
        uint64_t rank = (link.id.lo + static_cast<uint64_t>(id.value)) * 0x9e3779b97f4a7c15;
        rank = (rank ^ (rank >> 31)) * 0xbf58476d1ce4e5b9;
        if (best != kNoBroker && rank <= best_rank) continue;
        best = id;
        best_rank = rank;
    }
    return best;
}

}  // namespace metadata
