// The APIs of consumer groups, which their coordinators answer.
#include <set>

#include "broker/handlers/denials.h"
#include "broker/handlers/gather.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/listing.h"
#include "broker/handlers/share_state_calls.h"
#include "broker/handlers/when_all.h"
#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/heartbeat.h"
#include "common/kafka/messages/join_group.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka/messages/sync_group.h"
#include "common/metadata/features.h"
#include "services/groups/coordinators.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

/// Hands the request to a coordinator as it is.
template <class Request, class Response, class Method>
void pass_on(CallPtr call, Request request, Reply<Response> reply, Method method) {
    auto& coordinators = call->services.groups;
    (coordinators.*method)(
        call->local.shard, std::move(request), client_of(*call),
        [call, reply = std::move(reply)](Response response) mutable { reply(response); });
}

}  // namespace

#define PASS_ON(handler, method, Name)                                                             \
    void handler(CallPtr call, kafka::Name##Request request, Reply<kafka::Name##Response> reply) { \
        constexpr auto to_read =                                                                   \
            kafka::right(ApiKey::handler, Operation::read, ResourceType::group);                   \
        if (reply_if_denied(*call, to_read, request.group_id, reply)) return;                      \
        pass_on(std::move(call), std::move(request), std::move(reply),                             \
                &groups::Coordinators::method);                                                    \
    }
PASS_ON(join_group, join, JoinGroup)
PASS_ON(sync_group, sync, SyncGroup)
PASS_ON(heartbeat, heartbeat, Heartbeat)
PASS_ON(leave_group, leave, LeaveGroup)
#undef PASS_ON

namespace {

void list_own_groups(CallPtr call, kafka::ListGroupsRequest request,
                     Reply<kafka::ListGroupsResponse> reply, ListingQueue::Permit permit) {
    constexpr auto to_see =
        kafka::right(ApiKey::list_groups, Operation::describe, ResourceType::group);
    auto& coordinators = call->services.groups;
    coordinators.list(
        call->local.shard, std::move(request),
        [call, to_see](const auto& group) { return is_authorized(*call, to_see, group.group_id); },
        [call, reply = std::move(reply), permit = std::move(permit)](auto listing) mutable {
            const size_t rows = listing.size;
            reply.build(*call, rows, [listing = std::move(listing), permit]() mutable {
                kafka::ListGroupsResponse response;
                response.error_code = listing.error;
                response.groups = std::move(listing).rows();
                return response;
            });
        });
}

}  // namespace

void list_groups(CallPtr call, kafka::ListGroupsRequest request,
                 Reply<kafka::ListGroupsResponse> reply) {
    using Response = kafka::ListGroupsResponse;
    ask_all(std::move(call), std::move(request), std::move(reply),
            list_in_turn<list_own_groups, kafka::ListGroupsRequest, Response>,
            [](Response& all, const Response& part) {
                if (all.error_code == ErrorCode::none) all.error_code = part.error_code;
                all.groups.insert(all.groups.end(), part.groups.begin(), part.groups.end());
            });
}

namespace {

/// Whether DescribeGroups shows consumer groups as classic ones (decision 53). Not to Moldau's own
/// tools, which go on to ConsumerGroupDescribe if they don't find the group.
bool gets_classic_description(const Call& call) {
    const bool tries_other_types =
        call.version >= 6 && call.services.settings.consumer_protocol &&
        (call.client_id == "moldau-cli" || call.client_id == "moldau-console");
    return !tries_other_types && differs(call, config::Difference::classic_description);
}

void describe_own_groups(CallPtr call, kafka::DescribeGroupsRequest request,
                         Reply<kafka::DescribeGroupsResponse> reply) {
    const bool with_operations = request.include_authorized_operations;
    auto client = client_of(*call);
    client.classic_description = gets_classic_description(*call);
    auto& coordinators = call->services.groups;
    coordinators.describe(call->local.shard, std::move(request), client,
                          [call, with_operations, reply = std::move(reply)](auto response) mutable {
                              for (auto& group : response.groups)
                                  if (with_operations && group.error_code == ErrorCode::none)
                                      group.authorized_operations = authorized_operations(
                                          *call, ResourceType::group, group.group_id);
                              reply(response);
                          });
}

void delete_own_groups(const CallPtr& call, kafka::DeleteGroupsRequest request,
                       Reply<kafka::DeleteGroupsResponse> reply) {
    const auto ids = request.groups_names;
    const auto one_done = when_all(ids.size(), [call, request = std::move(request),
                                                reply = std::move(reply)]() mutable {
        pass_on(call, std::move(request), std::move(reply), &groups::Coordinators::delete_groups);
    });
    // A share group's state is deleted first. If that fails, so does the deletion of the group.
    for (const auto& id : ids)
        delete_share_state(call, {id, std::nullopt}, [one_done](const auto&) { one_done(); });
}

}  // namespace

void describe_groups(CallPtr call, kafka::DescribeGroupsRequest request,
                     Reply<kafka::DescribeGroupsResponse> reply) {
    using Response = kafka::DescribeGroupsResponse;
    constexpr auto to_see =
        kafka::right(ApiKey::describe_groups, Operation::describe, ResourceType::group);
    static constexpr auto group_id = &Response::DescribedGroup::group_id;
    auto refused = remove_denied(*call, to_see, request.groups, group_id);
    reply = with_denied_rows(std::move(refused), &Response::groups, std::move(reply));
    // It has the client id of today's command line. The version sets it apart, also at the brokers
    // to which the request is passed on; `reply` keeps the client's.
    if (call->family == config::ClientFamily::early_cli)
        call->version = std::min<kafka::Version>(call->version, 5);
    ask_all(std::move(call), std::move(request), std::move(reply), describe_own_groups,
            [](Response& all, const Response& part) {
                add_coordinated(all.groups, part.groups, group_id);
            });
}

void delete_groups(CallPtr call, kafka::DeleteGroupsRequest request,
                   Reply<kafka::DeleteGroupsResponse> reply) {
    using Response = kafka::DeleteGroupsResponse;
    constexpr auto to_delete =
        kafka::right(ApiKey::delete_groups, Operation::remove, ResourceType::group);
    static constexpr auto group_id = &Response::DeletableGroupResult::group_id;
    // The second deletion of a group would report that it does not exist.
    std::set<std::string> seen;
    std::erase_if(request.groups_names, [&](const auto& id) { return !seen.insert(id).second; });
    auto refused = remove_denied(*call, to_delete, request.groups_names, group_id);
    reply = with_denied_rows(std::move(refused), &Response::results, std::move(reply));
    // The request may be passed on to brokers of releases that lack version 3, which adds only the
    // error messages. `reply` keeps the client's version.
    if (!metadata::safeguards_served(*call->local.image))
        call->version = std::min<kafka::Version>(call->version, 2);
    ask_all(std::move(call), std::move(request), std::move(reply), delete_own_groups,
            [](Response& all, const Response& part) {
                add_coordinated(all.results, part.results, group_id);
            });
}

}  // namespace broker::handlers
