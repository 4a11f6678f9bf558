#include "cli/cluster/voters.h"

#include <algorithm>
#include <string>
#include <vector>

#include "common/kafka/messages/add_raft_voter.h"
#include "common/kafka/messages/remove_raft_voter.h"

namespace cli {
namespace {

const Quorum::Replica* find_member(const std::vector<Quorum::Replica>& members, int32_t id) {
    const auto found = std::ranges::find(members, id, &Quorum::Replica::replica_id);
    return found == members.end() ? nullptr : &*found;
}

std::string node_text(int32_t id) { return "node " + std::to_string(id); }

}  // namespace

bool is_voter(const Quorum& quorum, int32_t id) {
    return find_member(quorum.voters, id) != nullptr;
}

base::Status add_voter(KafkaClient& client, const Quorum& quorum, int32_t id) {
    if (is_voter(quorum, id)) return base::precondition(node_text(id) + " is a controller already");
    const Quorum::Replica* observer = find_member(quorum.observers, id);
    const auto address = quorum.addresses.find(id);
    if (observer == nullptr || address == quorum.addresses.end())
        return base::not_found(node_text(id) +
                               " does not follow the controllers\nStart it with their "
                               "controller.quorum.voters, wait until moldau controller "
                               "status shows it, then try again.");
    ASSIGN_OR_RETURN(const auto endpoints, parse_endpoints(address->second));
    kafka::AddRaftVoterRequest request;
    request.cluster_id.reset();
    request.timeout_ms = client.request_timeout_ms();
    request.voter_id = id;
    request.voter_directory_id = observer->replica_directory_id;
    request.listeners.push_back({"CONTROLLER", endpoints[0].host, endpoints[0].port});
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::AddRaftVoterResponse>(request));
    auto added = check_error(response, "can't make " + node_text(id) + " a controller");
    if (response.error_code != kafka::ErrorCode::invalid_request) return added;
    return base::not_found(base::message(added));
}

base::Status require_voter(const Quorum& quorum, int32_t id) {
    if (is_voter(quorum, id)) return base::ok();
    return base::precondition(node_text(id) +
                              " is no controller\nTo see which are: moldau controller status");
}

base::Status remove_voter(KafkaClient& client, const Quorum& quorum, int32_t id) {
    RETURN_IF_ERROR(require_voter(quorum, id));
    kafka::RemoveRaftVoterRequest request;
    request.cluster_id.reset();
    request.voter_id = id;
    request.voter_directory_id = find_member(quorum.voters, id)->replica_directory_id;
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::RemoveRaftVoterResponse>(request));
    // An active controller that removes itself may resign before it responds. The request is then
    // repeated at its successor.
    if (id == quorum.leader_id && response.error_code == kafka::ErrorCode::voter_not_found)
        return base::ok();
    return check_error(response, "can't take " + node_text(id) + " out of the controllers");
}

}  // namespace cli
