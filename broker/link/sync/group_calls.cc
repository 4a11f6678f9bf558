#include "broker/link/sync/group_calls.h"

#include <utility>

#include "kafka/messages/alter_share_group_offsets.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/describe_share_group_offsets.h"
#include "kafka/messages/offset_fetch.h"

namespace broker::linking {

namespace {

using GroupNames = std::vector<std::string>;
using PositionsReply = base::Result<kafka_client::Reply<kafka::OffsetFetchResponse>>;

constexpr size_t kGroupsPerFetch = 200;
constexpr size_t kMaxGroupCalls = 16;
/// Later versions identify topics by their ids, which differ between the clusters.
constexpr kafka::Versions kFetchManyGroups{8, 9};
constexpr kafka::Versions kFetchOneGroup{2, 7};

void add_group(const std::string& group, links::Positions positions, kafka::ErrorCode error,
               const std::optional<std::string>& message, FetchedPositions& to) {
    // A group that was deleted since it was listed has no positions.
    if (error == kafka::ErrorCode::none || error == kafka::ErrorCode::group_id_not_found)
        to.groups[group] = std::move(positions);
    else to.errors.add("positions can't be read (" + error_text(error, message) + ")", group);
}

void add_positions(const std::string& group, kafka::ErrorCode error, const auto& topics,
                   FetchedPositions& to) {
    links::Positions positions;
    for (const auto& topic : topics)
        for (const auto& row : topic.partitions) {
            const bool unstable = row.error_code == kafka::ErrorCode::unstable_offset_commit;
            if (!unstable && row.error_code != kafka::ErrorCode::none) error = row.error_code;
            if (unstable || row.committed_offset >= 0)
                positions[{topic.name, row.partition_index}] = {
                    row.committed_offset, row.committed_leader_epoch, row.metadata.value_or(""),
                    unstable};
        }
    add_group(group, std::move(positions), error, std::nullopt, to);
}

void add_start_offsets(const kafka::DescribeShareGroupOffsetsResponse::Group& group,
                       FetchedPositions& to) {
    links::Positions positions;
    kafka::ErrorCode error = group.error_code;
    for (const auto& topic : group.topics)
        for (const auto& row : topic.partitions) {
            if (row.error_code != kafka::ErrorCode::none) error = row.error_code;
            else if (row.start_offset >= 0)
                positions[{topic.topic_name, row.partition_index}] = {row.start_offset,
                                                                      row.leader_epoch};
        }
    add_group(group.group_id, std::move(positions), error, group.error_message, to);
}

void add_call_error(const base::Status& error, const GroupNames& groups, FetchedPositions& to) {
    const std::string reason = "positions can't be read (" + base::message(error) + ")";
    for (const std::string& group : groups) to.errors.add(reason, group);
}

struct PositionsBatch {
    SendCall send;
    GroupRoute route;
    GroupNames groups;
    bool require_stable = false;
    FetchedPositions* to = nullptr;
};

/// For brokers before Kafka 3.0.
void fetch_one_by_one(const std::shared_ptr<const PositionsBatch>& batch, Continuation done) {
    const auto fetch = [batch](size_t i, Continuation next) {
        auto on_reply = [batch, i, next = std::move(next)](const PositionsReply& reply) mutable {
            const std::string& group = batch->groups[i];
            if (!reply.ok()) add_call_error(reply.status(), {group}, *batch->to);
            else
                add_positions(group, reply->response.error_code, reply->response.topics,
                              *batch->to);
            next();
        };
        kafka::OffsetFetchRequest request{.group_id = batch->groups[i],
                                          .topics = std::nullopt,
                                          .require_stable = batch->require_stable};
        batch->send(batch->route.coordinator,
                    kafka_client::make_call<kafka::OffsetFetchResponse>(
                        std::move(request), std::move(on_reply), {.versions = kFetchOneGroup}));
    };
    for_each_async(batch->groups.size(), kGroupsPerFetch, fetch, std::move(done));
}

void fetch_batch(const std::shared_ptr<const PositionsBatch>& batch, Continuation done) {
    kafka::OffsetFetchRequest request{.require_stable = batch->require_stable};
    for (const std::string& group : batch->groups)
        request.groups.push_back({.group_id = group, .topics = std::nullopt});
    auto on_reply = [batch, done = std::move(done)](const PositionsReply& reply) mutable {
        if (absl::IsUnimplemented(reply.status())) return fetch_one_by_one(batch, std::move(done));
        if (!reply.ok()) add_call_error(reply.status(), batch->groups, *batch->to);
        else
            for (const auto& row : reply->response.groups)
                add_positions(row.group_id, row.error_code, row.topics, *batch->to);
        done();
    };
    batch->send(batch->route.coordinator,
                kafka_client::make_call<kafka::OffsetFetchResponse>(
                    std::move(request), std::move(on_reply), {.versions = kFetchManyGroups}));
}

void fetch_share_batch(const std::shared_ptr<const PositionsBatch>& batch, Continuation done) {
    using Response = kafka::DescribeShareGroupOffsetsResponse;
    constexpr kafka::Version without_lag = 0;  // which would need the partitions' leaders
    kafka::DescribeShareGroupOffsetsRequest request;
    for (const std::string& group : batch->groups)
        request.groups.push_back({.group_id = group, .topics = std::nullopt});
    auto on_reply = [batch, done = std::move(done)](
                        const base::Result<kafka_client::Reply<Response>>& reply) mutable {
        if (!reply.ok()) add_call_error(reply.status(), batch->groups, *batch->to);
        else
            for (const auto& row : reply->response.groups) add_start_offsets(row, *batch->to);
        done();
    };
    batch->send(batch->route.coordinator,
                kafka_client::make_call<Response>(std::move(request), std::move(on_reply),
                                                  {.versions = {0, without_lag}}));
}

void add_states(const base::Result<kafka_client::Reply<kafka::DescribeGroupsResponse>>& reply,
                ListedGroups& to) {
    const auto add_error = [&to](const std::string& error, const std::string& group) {
        to.errors.add("groups can't be described (" + error + ")", group);
    };
    if (!reply.ok()) return add_error(base::message(reply.status()), "");
    for (const auto& row : reply->response.groups) {
        const auto listed = to.groups.find(row.group_id);
        if (row.error_code != kafka::ErrorCode::none)
            add_error(error_text(row.error_code), row.group_id);
        else if (listed != to.groups.end()) listed->second.row.group_state = row.group_state;
    }
}

std::string first_partition_error(const auto& topics) {
    for (const auto& topic : topics)
        for (const auto& row : topic.partitions)
            if (row.error_code != kafka::ErrorCode::none) return error_text(row.error_code);
    return {};
}

std::string store_error(const kafka::OffsetCommitResponse& response) {
    return first_partition_error(response.topics);
}

std::string store_error(const kafka::AlterShareGroupOffsetsResponse& response) {
    if (response.error_code == kafka::ErrorCode::none)
        return first_partition_error(response.responses);
    return error_text(response.error_code, response.error_message);
}

template <class Response, class Request>
kafka_client::Call store_call(Request request, base::Function<void(const std::string&)> done,
                              kafka::Version newest) {
    auto on_reply =
        [done = std::move(done)](const base::Result<kafka_client::Reply<Response>>& reply) mutable {
            done(reply.ok() ? store_error(reply->response) : base::message(reply.status()));
        };
    return kafka_client::make_call<Response>(std::move(request), std::move(on_reply),
                                             {.versions = {0, newest}});
}

}  // namespace

void list_groups(const SendCall& send, std::vector<base::BrokerId> brokers, ListedGroups& to,
                 Continuation done) {
    using Response = kafka::ListGroupsResponse;
    const size_t count = brokers.size();
    auto list = [send, brokers = std::move(brokers), &to](size_t i, Continuation next) {
        auto on_reply = [broker = brokers[i], &to, next = std::move(next)](
                            const base::Result<kafka_client::Reply<Response>>& reply) mutable {
            std::string error = base::message(reply.status());
            if (reply.ok()) {
                for (const auto& row : reply->response.groups)
                    to.groups[row.group_id] = {row, broker};
                if (reply->response.error_code != kafka::ErrorCode::none)
                    error = error_text(reply->response.error_code);
            }
            if (!error.empty())
                to.errors.add("groups can't be listed (" + error + ")",
                              "broker " + std::to_string(broker.value));
            next();
        };
        send(brokers[i],
             kafka_client::make_call<Response>(kafka::ListGroupsRequest{}, std::move(on_reply)));
    };
    for_each_async(count, count, std::move(list), std::move(done));
}

void describe_missing_states(const SendCall& send, const GroupsByCoordinator& groups,
                             ListedGroups& listed, Continuation done) {
    std::vector<std::pair<base::BrokerId, kafka::DescribeGroupsRequest>> requests;
    for (const auto& [route, names] : groups)
        for (const std::string& name : names) {
            if (!listed.groups.at(name).row.group_state.empty()) continue;
            if (requests.empty() || requests.back().first != route.coordinator ||
                requests.back().second.groups.size() == kGroupsPerFetch)
                requests.emplace_back(route.coordinator, kafka::DescribeGroupsRequest{});
            requests.back().second.groups.push_back(name);
        }
    const size_t count = requests.size();
    auto describe = [send, requests = std::move(requests), &listed](size_t i, Continuation next) {
        auto on_reply = [&listed, next = std::move(next)](const auto& reply) mutable {
            add_states(reply, listed);
            next();
        };
        send(requests[i].first, kafka_client::make_call<kafka::DescribeGroupsResponse>(
                                    requests[i].second, std::move(on_reply)));
    };
    for_each_async(count, kMaxGroupCalls, std::move(describe), std::move(done));
}

void fetch_positions(const SendCall& send, const GroupsByCoordinator& groups, bool require_stable,
                     FetchedPositions& to, Continuation done) {
    std::vector<std::shared_ptr<PositionsBatch>> batches;
    for (const auto& [route, names] : groups)
        for (size_t i = 0; i < names.size(); ++i) {
            if (i % kGroupsPerFetch == 0)
                batches.push_back(std::make_shared<PositionsBatch>(
                    PositionsBatch{send, route, {}, require_stable, &to}));
            batches.back()->groups.push_back(names[i]);
        }
    const size_t count = batches.size();
    for_each_async(
        count, kMaxGroupCalls,
        [batches = std::move(batches)](size_t i, Continuation next) {
            if (batches[i]->route.share) fetch_share_batch(batches[i], std::move(next));
            else fetch_batch(batches[i], std::move(next));
        },
        std::move(done));
}

void store_positions(const SendCall& send, GroupRoute route, kafka::OffsetCommitRequest commit,
                     base::Function<void(const std::string& error)> done) {
    constexpr kafka::Version last_with_names = 9;
    if (!route.share)
        return send(route.coordinator, store_call<kafka::OffsetCommitResponse>(
                                           std::move(commit), std::move(done), last_with_names));
    kafka::AlterShareGroupOffsetsRequest request{.group_id = commit.group_id};
    for (const auto& topic : commit.topics) {
        request.topics.push_back({.topic_name = topic.name});
        for (const auto& row : topic.partitions)
            request.topics.back().partitions.push_back({row.partition_index, row.committed_offset});
    }
    send(route.coordinator,
         store_call<kafka::AlterShareGroupOffsetsResponse>(std::move(request), std::move(done), 0));
}

}  // namespace broker::linking
