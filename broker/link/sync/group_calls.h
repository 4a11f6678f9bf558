// Reads the groups of the source or of this cluster.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "broker/link/sync/context.h"
#include "broker/link/sync/task.h"
#include "kafka/messages/list_groups.h"
#include "link/sync_positions.h"

namespace broker::linking {

struct ListedGroups {
    struct Group {
        kafka::ListGroupsResponse::ListedGroup row;
        base::BrokerId coordinator;
    };
    std::map<std::string, Group> groups;
    links::Notes errors;  // if there are any, groups may be missing
};
/// `to` must live until `done` runs.
void list_groups(const SendCall&, std::vector<base::BrokerId> brokers, ListedGroups& to,
                 Continuation done);

struct FetchedPositions {
    std::map<std::string, links::Positions> groups;  // those that were read in full
    links::Notes errors;                             // of the others
};
using GroupsByCoordinator = std::map<base::BrokerId, std::vector<std::string>>;
/// Reads all positions of the groups. Without `require_stable`, a position that a transaction is
/// committing has its previous value. `to` must live until `done` runs.
void fetch_positions(const SendCall&, const GroupsByCoordinator&, bool require_stable,
                     FetchedPositions& to, Continuation done);

}  // namespace broker::linking
