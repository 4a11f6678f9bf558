#include "controller/decisions/link_deletions.h"

#include <map>

#include "common/metadata/features.h"
#include "common/metadata/link_records.h"

namespace controller {

void record_deleted_copies(const metadata::Image& image,
                           Decision<kafka::DeleteTopicsResponse>& decision) {
    if (!metadata::safeguards_served(image)) return;
    std::map<std::string, metadata::Link> changed;
    for (const auto& row : decision.response.responses) {
        const auto topic = image.topic(row.topic_id);
        if (row.error_code != kafka::ErrorCode::none || !topic || !topic->copy) continue;
        const auto link = image.link(topic->copy->link);
        if (!link || !metadata::belongs_to(*topic, *link) ||
            link->state == base::LinkState::finished)
            continue;
        metadata::Link& next = changed.try_emplace(link->name, *link).first->second;
        if (base::is_cut_over(topic->copy->state)) next.deleted_topics.insert(topic->name);
        else next.start_applied = false;
    }
    for (const auto& [name, link] : changed)
        decision.records.push_back(metadata::link_record(link));
}

}  // namespace controller
