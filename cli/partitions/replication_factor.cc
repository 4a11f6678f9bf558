#include "cli/partitions/replication_factor.h"

#include <algorithm>

#include "cli/partitions/disks.h"
#include "cli/partitions/reassign.h"

namespace cli {

base::Result<Moves> plan_replication_factor(KafkaClient& client, const std::string& name,
                                            size_t replication_factor, int32_t min_partitions) {
    ASSIGN_OR_RETURN(const auto metadata, settled_metadata(client));
    const auto topic =
        std::ranges::find_if(metadata.topics, [&](const auto& t) { return t.name == name; });
    if (topic == metadata.topics.end() || std::ssize(topic->partitions) < min_partitions)
        return absl::AbortedError("the partitions of '" + name + "' are not known everywhere yet");
    ASSIGN_OR_RETURN(Moves moves, with_replication_factor(*topic, replication_factor, metadata));
    RETURN_IF_ERROR(check_room(client, moves, metadata));
    // A repeated command reports, and waits for, the moves that the first one began.
    ASSIGN_OR_RETURN(const auto in_progress, moves_under_way(client, false));
    for (const Moving& move : in_progress)
        if (move.topic == name && move.target().size() == replication_factor &&
            std::ranges::count(moves, move.partition, &Move::partition) == 0)
            moves.push_back({name, move.partition, move.target()});
    return moves;
}

}  // namespace cli
