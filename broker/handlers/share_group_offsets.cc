// AlterShareGroupOffsets and DeleteShareGroupOffsets.
#include <map>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/share_feature.h"
#include "broker/handlers/share_state_calls.h"
#include "common/kafka/messages/alter_share_group_offsets.h"
#include "common/kafka/messages/delete_share_group_offsets.h"
#include "services/groups/coordinators.h"

namespace broker::handlers {

namespace {

using groups::share::StateCall;
using kafka::AlterShareGroupOffsetsResponse;
using kafka::ApiKey;
using kafka::DeleteShareGroupOffsetsResponse;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

template <class Row>
void set_row_error(Row& row, const kafka::Error& error) {
    row.error_code = error.code;
    row.error_message = error.message;
}

kafka::Error share_coordinator_error(ErrorCode code) {
    return {code,
            "The share coordinator did not confirm the change, which may or may not have "
            "been made. Try again."};
}

/// The topic, if it exists and the client has the right.
kafka::Outcome<std::shared_ptr<const metadata::Topic>> permitted_topic(const Call& call,
                                                                       const kafka::Right& right,
                                                                       const std::string& name) {
    if (auto denial = authorization_error(call, right, name)) return *std::move(denial);
    if (auto topic = call.local.newest->topic(name)) return topic;
    return kafka::Error{ErrorCode::unknown_topic_or_partition, "The topic does not exist."};
}

/// Fills in the rows of the response, with the errors that are known beforehand.
groups::share::OffsetsChange plan_offsets_change(
    const Call& call, const kafka::AlterShareGroupOffsetsRequest& request,
    AlterShareGroupOffsetsResponse& response) {
    constexpr auto to_read =
        kafka::right(ApiKey::alter_share_group_offsets, Operation::read, ResourceType::topic);
    std::map<base::TopicPartition, base::Offset> offsets;
    for (const auto& requested : request.topics) {
        const auto topic = permitted_topic(call, to_read, requested.topic_name);
        auto& rows = response.responses.emplace_back();
        rows.topic_name = requested.topic_name;
        if (topic.ok()) rows.topic_id = (*topic)->id;
        for (const auto& [index, start_offset] : requested.partitions) {
            auto& row = rows.partitions.emplace_back();
            row.partition_index = index;
            if (!topic.ok()) set_row_error(row, topic.error());
            else if ((*topic)->partition(index) == nullptr)
                set_row_error(
                    row, {ErrorCode::unknown_topic_or_partition, "The partition does not exist."});
            else if (start_offset < -1)
                set_row_error(row, {ErrorCode::invalid_request,
                                    "The start offset must not be negative, except for -1, which "
                                    "applies share.auto.offset.reset."});
            else offsets[{rows.topic_id, index}] = start_offset;
        }
    }
    groups::share::OffsetsChange change{request.group_id, {}};
    for (const auto& [partition, offset] : offsets)
        change.partitions.push_back({partition, offset});
    return change;
}

void add_state_results(AlterShareGroupOffsetsResponse& response, const StateCall& done) {
    std::map<base::TopicPartition, ErrorCode> failed;
    for (const auto& p : done.partitions)
        if (p.error != ErrorCode::none) failed[p.partition] = p.error;
    for (auto& topic : response.responses)
        for (auto& row : topic.partitions)
            if (const auto it = failed.find({topic.topic_id, row.partition_index});
                it != failed.end())
                set_row_error(row, share_coordinator_error(it->second));
}

void add_state_results(DeleteShareGroupOffsetsResponse& response, const StateCall& done) {
    std::map<base::TopicId, ErrorCode> results;
    for (const auto& p : done.partitions)
        if (auto& result = results[p.partition.topic]; result == ErrorCode::none) result = p.error;
    for (auto& row : response.responses) {
        if (row.error_code != ErrorCode::none) continue;
        const auto it = results.find(row.topic_id);
        if (it == results.end())
            set_row_error(row, {ErrorCode::unknown_topic_or_partition,
                                "The group has no offsets in this topic."});
        else if (it->second != ErrorCode::none)
            set_row_error(row, share_coordinator_error(it->second));
    }
}

template <class Response>
StateCallDone reply_with_results(Response response, Reply<Response> reply) {
    return
        [response = std::move(response), reply = std::move(reply)](const StateCall& done) mutable {
            if (done.error_code != ErrorCode::none)
                return reply({.error_code = done.error_code, .error_message = done.error_message});
            add_state_results(response, done);
            reply(response);
        };
}

}  // namespace

void alter_share_group_offsets(CallPtr call, kafka::AlterShareGroupOffsetsRequest request,
                               Reply<AlterShareGroupOffsetsResponse> reply) {
    constexpr auto to_read =
        kafka::right(ApiKey::alter_share_group_offsets, Operation::read, ResourceType::group);
    if (reply_if_denied(*call, to_read, request.group_id, reply)) return;
    if (reply_if_error(share_groups_error(*call), reply)) return;
    AlterShareGroupOffsetsResponse response;
    auto change = plan_offsets_change(*call, request, response);
    auto done = reply_with_results(std::move(response), std::move(reply));
    call->services.groups.alter_share_offsets(
        call->local.shard, std::move(change),
        [call, done = std::move(done)](StateCall planned) mutable {
            run_state_call(call, std::move(planned), std::move(done));
        });
}

void delete_share_group_offsets(CallPtr call, kafka::DeleteShareGroupOffsetsRequest request,
                                Reply<DeleteShareGroupOffsetsResponse> reply) {
    constexpr auto api = ApiKey::delete_share_group_offsets;
    constexpr auto to_delete = kafka::right(api, Operation::remove, ResourceType::group);
    constexpr auto to_read = kafka::right(api, Operation::read, ResourceType::topic);
    if (reply_if_denied(*call, to_delete, request.group_id, reply)) return;
    if (reply_if_error(share_groups_error(*call), reply)) return;
    DeleteShareGroupOffsetsResponse response;
    std::vector<base::TopicId> topics;
    for (const auto& requested : request.topics) {
        const auto topic = permitted_topic(*call, to_read, requested.topic_name);
        auto& row = response.responses.emplace_back();
        row.topic_name = requested.topic_name;
        if (topic.ok()) topics.push_back(row.topic_id = (*topic)->id);
        else set_row_error(row, topic.error());
    }
    delete_share_state(call, {std::move(request.group_id), std::move(topics)},
                       reply_with_results(std::move(response), std::move(reply)));
}

}  // namespace broker::handlers
