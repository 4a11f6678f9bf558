// Requests about the quorum itself.
#include <charconv>

#include "common/io/shard.h"
#include "controller/service/decide.h"
#include "controller/service/refusals.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;

/// The member with that id; and with that disk, unless the request leaves it open.
const raft::Member* find(const raft::Configuration::Members& members, int32_t id,
                         const base::Uuid& directory) {
    for (const auto& [member, address] : members)
        if (member.id == id && (directory.is_zero() || member.incarnation == directory))
            return &member;
    return nullptr;
}

/// Decides to make the change to the voters that `choose` returns, or to return its error.
template <class Request, class Response = typename ResponseTo<Request>::type>
Decided<Response> change_voters(Service::Core& core, const Request& request,
                                kafka::Outcome<raft::Change> (*choose)(Service::Core&, int32_t,
                                                                       const base::Uuid&)) {
    const auto& cluster_id = core.state().image.cluster_id();
    if (request.cluster_id && *request.cluster_id != cluster_id)
        return {{},
                controller::refused(request, {ErrorCode::inconsistent_cluster_id,
                                              "this is cluster " + cluster_id})};
    const auto change = choose(core, request.voter_id, request.voter_directory_id);
    if (!change) return {{}, controller::refused(request, change.error())};
    return {{.change = *change}, {.error_message = std::nullopt}};
}

std::string describe_member(int32_t id, const base::Uuid& directory) {
    return "the id " + std::to_string(id) +
           (directory.is_zero() ? "" : " and the directory id " + directory.to_string());
}

kafka::Outcome<raft::Change> add_voter(Service::Core& core, int32_t id,
                                       const base::Uuid& directory) {
    const auto& configuration = core.quorum().raft().configuration();
    if (find(configuration.voters, id, directory) != nullptr)
        return Error{ErrorCode::duplicate_voter,
                     "controller " + std::to_string(id) + " votes already"};
    const auto* learner = find(configuration.learners, id, directory);
    if (learner == nullptr)
        return Error{ErrorCode::invalid_request,
                     "no observer has " + describe_member(id, directory) +
                         "; start the node with this cluster's controller.quorum.voters, and it "
                         "joins as one"};
    if (core.is_mere_broker(*learner))
        return Error{
            ErrorCode::invalid_request,
            "node " + std::to_string(id) +
                " is not a controller; start it with process.roles=broker,controller first"};
    return raft::Change(raft::Promote{*learner});
}

kafka::Outcome<raft::Change> remove_voter(Service::Core& core, int32_t id,
                                          const base::Uuid& directory) {
    const auto& configuration = core.quorum().raft().configuration();
    if (const auto* voter = find(configuration.voters, id, directory)) {
        if (configuration.voters.size() > 1) return raft::Change(raft::Remove{*voter});
        return Error{ErrorCode::invalid_request, "the last voter can't be removed"};
    }
    // It would vote as soon as it has caught up; it applies again, and does not.
    const auto* learner = find(configuration.learners, id, directory);
    if (learner != nullptr && configuration.promised.contains(*learner))
        return raft::Change(raft::Remove{*learner});
    return Error{ErrorCode::voter_not_found, "no voter has " + describe_member(id, directory)};
}

kafka::DescribeQuorumResponse::Node node(int32_t id, const std::string& address) {
    const size_t colon = address.rfind(':');
    uint16_t port = 0;
    std::from_chars(address.data() + colon + 1, address.data() + address.size(), port);
    std::string host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return {id, {{"CONTROLLER", std::move(host), port}}};
}

kafka::DescribeQuorumResponse::PartitionData partition(const Service::Core& core) {
    const auto& raft = core.quorum().raft();
    const int64_t now = io::wall_clock();
    kafka::DescribeQuorumResponse::PartitionData out;
    out.leader_id = core.self().id;
    out.leader_epoch = static_cast<int32_t>(raft.term());
    out.high_watermark = raft.committed() + 1;
    const auto peers = raft.peers();
    const auto row = [&](const raft::Member& member) {
        kafka::DescribeQuorumResponse::ReplicaState state;
        state.replica_id = member.id;
        state.replica_directory_id = member.incarnation;
        if (member == core.self()) {
            state.log_end_offset = raft.log().last() + 1;
            state.last_fetch_timestamp = state.last_caught_up_timestamp = now;
            return state;
        }
        for (const auto& peer : peers) {
            if (peer.member != member) continue;
            const int64_t heard = now - peer.silent_ticks * core.tick().count();
            state.log_end_offset = peer.match + 1;
            state.last_fetch_timestamp = heard;
            if (peer.match >= raft.committed()) state.last_caught_up_timestamp = heard;
        }
        return state;
    };
    for (const auto& [member, address] : raft.configuration().voters)
        out.current_voters.push_back(row(member));
    for (const auto& [member, address] : raft.configuration().learners)
        out.observers.push_back(row(member));
    return out;
}

}  // namespace

Decided<kafka::DescribeQuorumResponse> decide(Service::Core& core,
                                              const kafka::DescribeQuorumRequest& request) {
    Decided<kafka::DescribeQuorumResponse> out;
    // Behind slow commits it would time out, which looks as if no controller were active.
    out.is_independent = true;
    for (const auto& topic : request.topics) {
        auto& row = out.response.topics.emplace_back();
        row.topic_name = topic.topic_name;
        for (const auto& asked : topic.partitions) {
            if (topic.topic_name == "__cluster_metadata" && asked.partition_index == 0) {
                row.partitions.push_back(partition(core));
                continue;
            }
            auto& unknown = row.partitions.emplace_back();
            unknown.partition_index = asked.partition_index;
            unknown.error_code = ErrorCode::unknown_topic_or_partition;
            unknown.error_message = "only partition 0 of __cluster_metadata has a quorum";
            unknown.leader_id = -1;
        }
    }
    const auto& configuration = core.quorum().raft().configuration();
    for (const auto* members : {&configuration.voters, &configuration.learners})
        for (const auto& [member, address] : *members)
            out.response.nodes.push_back(node(member.id, address));
    return out;
}

Decided<kafka::AddRaftVoterResponse> decide(Service::Core& core,
                                            const kafka::AddRaftVoterRequest& request) {
    return change_voters(core, request, add_voter);
}

Decided<kafka::RemoveRaftVoterResponse> decide(Service::Core& core,
                                               const kafka::RemoveRaftVoterRequest& request) {
    return change_voters(core, request, remove_voter);
}

/// A controller has no registration besides its place in the quorum.
Decided<kafka::UnregisterControllerResponse> decide(
    Service::Core& core, const kafka::UnregisterControllerRequest& request) {
    const auto& configuration = core.quorum().raft().configuration();
    const std::string name = "controller " + std::to_string(request.controller_id);
    const auto member = configuration.find_id(request.controller_id);
    if (member && (configuration.has_voter(*member) || configuration.promised.contains(*member)))
        return {{},
                refused(request, {ErrorCode::invalid_request,
                                  name + " is a voter; remove it from the voters first"})};
    if (!member || core.is_mere_broker(*member))
        return {{},
                refused(request,
                        {ErrorCode::controller_id_not_registered, name + " is not registered"})};
    Decided<kafka::UnregisterControllerResponse> out{{}, {.error_message = std::nullopt}};
    // A broker follows the metadata as a learner, until it is unregistered too.
    if (core.state().image.broker(base::BrokerId{member->id}) == nullptr)
        out.change = raft::Remove{*member};
    return out;
}

}  // namespace controller
