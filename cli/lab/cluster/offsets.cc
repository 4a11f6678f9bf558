#include "cli/lab/cluster/offsets.h"

#include <algorithm>

#include "cli/cluster/groups.h"
#include "cli/cluster/offsets.h"

namespace lab {

base::Result<Offsets> end_offsets(cli::KafkaClient& client, const std::string& topic) {
    ASSIGN_OR_RETURN(const cli::Topic found, client.topic(topic));
    ASSIGN_OR_RETURN(const auto ends,
                     cli::find_offsets(client, topic, cli::all_partitions(found), cli::Position{}));
    Offsets out;
    for (const auto& [partition, end] : ends) out.push_back(end);
    return out;
}

base::Result<bool> have_left_disks(cli::KafkaClient& client, const std::string& topic,
                                   const Offsets& offsets) {
    cli::OffsetQuery query{.with_local_start = true};
    for (size_t i = 0; i < offsets.size(); ++i)
        query.partitions.emplace(topic, static_cast<base::PartitionIndex>(i));
    ASSIGN_OR_RETURN(const auto listing, cli::list_offsets_once(client, query));
    return listing.errors.empty() && std::ranges::all_of(listing.resolved, [&](const auto& entry) {
               return entry.second.local_start >=
                      offsets.at(static_cast<size_t>(entry.first.second));
           });
}

base::Result<std::map<int32_t, base::Offset>> committed_offsets(cli::KafkaClient& client,
                                                                const std::string& topic) {
    std::map<int32_t, base::Offset> out;
    ASSIGN_OR_RETURN(const auto groups, cli::list_groups(client));
    for (const cli::ListedGroup& group : groups) {
        if (group.group_type == kafka::name(kafka::GroupType::share)) continue;
        ASSIGN_OR_RETURN(const auto offsets,
                         cli::fetch_group_offsets(client, group.group_id, false));
        for (const auto& [partition, offset] : kafka_client::committed_offsets(offsets)) {
            if (partition.first != topic) continue;
            base::Offset& lowest = out.try_emplace(partition.second, offset).first->second;
            lowest = std::min(lowest, offset);
        }
    }
    return out;
}

}  // namespace lab
