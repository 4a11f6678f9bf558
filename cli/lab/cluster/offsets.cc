#include "cli/lab/cluster/offsets.h"

#include <algorithm>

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

}  // namespace lab
