// Reads and changes the groups of the source or of this cluster.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "broker/link/sync/context.h"
#include "broker/link/sync/task.h"
#include "common/kafka/messages/list_groups.h"
#include "services/link/sync_positions.h"

namespace broker::linking {

struct ListedGroups {
    struct Group {
        kafka::ListGroupsResponse::ListedGroup row;
        base::BrokerId coordinator;

        bool is_share_group() const { return row.protocol_type == "share"; }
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
/// Groups that can be read with one request.
struct GroupRoute {
    base::BrokerId coordinator;
    bool share = false;

    auto operator<=>(const GroupRoute&) const = default;
};
using GroupsByCoordinator = std::map<GroupRoute, std::vector<std::string>>;
/// Fills in the states of these listed groups, if their brokers list none, as before Kafka 2.6.
/// `listed` must live until `done` runs.
void describe_missing_states(const SendCall&, const GroupsByCoordinator&, ListedGroups& listed,
                             Continuation done);
/// Reads all positions of the groups; those of a share group are its start offsets. Without
/// `require_stable`, a position that a transaction is committing has its previous value. `to` must
/// live until `done` runs.
void fetch_positions(const SendCall&, const GroupsByCoordinator&, bool require_stable,
                     FetchedPositions& to, Continuation done);

}  // namespace broker::linking
