#include "common/kafka_client/groups.h"

#include <utility>

#include "common/kafka/messages/alter_share_group_offsets.h"
#include "common/kafka/messages/describe_share_group_offsets.h"
#include "common/kafka/messages/offset_fetch.h"

namespace kafka_client {

namespace {

using kafka::ErrorCode;
using ShareOffsetsResponse = kafka::DescribeShareGroupOffsetsResponse;
using OffsetsFetched = base::Function<void(base::Result<OffsetsByGroup>)>;

/// Later versions of OffsetFetch and OffsetCommit identify topics by their ids.
constexpr kafka::Version last_with_topic_names = 9;
constexpr kafka::Version first_with_many_groups = 8;

base::Status group_is_missing() {
    return base::internal("the coordinator's response lacks the group");
}

template <class Response, class Request>
Call describe_call(Request request, base::Function<void(base::Result<GroupDescriptions>)> done) {
    const auto read = [](const Reply<Response>& reply) {
        GroupDescriptions out;
        for (const auto& group : reply.response.groups)
            out.push_back(kafka::group_description(group));
        return out;
    };
    return make_converting_call<Response, GroupDescriptions>(std::move(request), read,
                                                             std::move(done));
}

/// `group` is a group in an OffsetFetch response, or a whole response of an older version.
base::Result<GroupOffsets> read_commits(const auto& group) {
    RETURN_IF_ERROR(response_error(group.error_code));
    GroupOffsets out;
    for (const auto& topic : group.topics)
        for (const auto& row : topic.partitions) {
            const TopicPartition partition{topic.name, row.partition_index};
            if (row.error_code == ErrorCode::unstable_offset_commit)
                out[partition].error_code = row.error_code;
            else if (row.error_code != ErrorCode::none) return response_error(row.error_code);
            else if (row.committed_offset >= 0)
                out[partition] = {row.committed_offset, row.committed_leader_epoch,
                                  row.metadata.value_or("")};
        }
    return out;
}

Call fetch_commits_call(const GroupOffsetsQuery& query, OffsetsFetched done) {
    constexpr kafka::Version first_with_all_topics = 2;
    kafka::OffsetFetchRequest request{.group_id = query.groups.front(),
                                      .topics = std::nullopt,
                                      .require_stable = query.require_stable};
    for (const std::string& group : query.groups)
        request.groups.push_back({.group_id = group, .topics = std::nullopt});
    const auto read = [only = request.group_id](const Reply<kafka::OffsetFetchResponse>& reply) {
        OffsetsByGroup out;
        if (reply.body.version < first_with_many_groups) out[only] = read_commits(reply.response);
        for (const auto& group : reply.response.groups) out[group.group_id] = read_commits(group);
        return out;
    };
    const auto oldest = query.groups.size() == 1 ? first_with_all_topics : first_with_many_groups;
    return make_converting_call<kafka::OffsetFetchResponse, OffsetsByGroup>(
        std::move(request), read, std::move(done), {.versions = {oldest, last_with_topic_names}});
}

base::Result<GroupOffsets> read_start_offsets(const ShareOffsetsResponse::Group& group) {
    RETURN_IF_ERROR(response_error(group.error_code, group.error_message));
    GroupOffsets out;
    for (const auto& topic : group.topics)
        for (const auto& row : topic.partitions) {
            GroupOffset& offset = out[{topic.topic_name, row.partition_index}];
            offset = {.leader_epoch = row.leader_epoch,
                      .error_code = row.error_code,
                      .blocked_by = row.blocked_by};
            if (row.error_code != ErrorCode::none || row.start_offset < 0) continue;
            offset.committed = row.start_offset;
            if (row.lag >= 0) offset.share_lag = row.lag;
        }
    return out;
}

Call fetch_start_offsets_call(const GroupOffsetsQuery& query, OffsetsFetched done) {
    kafka::DescribeShareGroupOffsetsRequest request;
    for (const std::string& group : query.groups)
        request.groups.push_back({.group_id = group, .topics = std::nullopt});
    const auto read = [](const Reply<ShareOffsetsResponse>& reply) {
        OffsetsByGroup out;
        for (const auto& group : reply.response.groups)
            out[group.group_id] = read_start_offsets(group);
        return out;
    };
    CallOptions options;
    if (!query.with_share_lag) options.versions.to = 0;
    return make_converting_call<ShareOffsetsResponse, OffsetsByGroup>(std::move(request), read,
                                                                      std::move(done), options);
}

StoredOffsets read_committed_rows(const Reply<kafka::OffsetCommitResponse>& reply) {
    StoredOffsets out;
    for (const auto& topic : reply.response.topics)
        for (const auto& row : topic.partitions)
            out[{topic.name, row.partition_index}] = response_error(row.error_code);
    return out;
}

base::Result<StoredOffsets> read_altered_rows(
    const Reply<kafka::AlterShareGroupOffsetsResponse>& reply) {
    RETURN_IF_ERROR(response_error(reply.response.error_code, reply.response.error_message));
    StoredOffsets out;
    for (const auto& topic : reply.response.responses)
        for (const auto& row : topic.partitions)
            out[{topic.topic_name, row.partition_index}] =
                response_error(row.error_code, row.error_message);
    return out;
}

}  // namespace

void describe_groups(const Coordinator& to, kafka::GroupType type,
                     const std::vector<std::string>& groups,
                     base::Function<void(base::Result<GroupDescriptions>)> done) {
    Call call;
    if (type == kafka::GroupType::consumer)
        call = describe_call<kafka::ConsumerGroupDescribeResponse>(
            kafka::ConsumerGroupDescribeRequest{.group_ids = groups}, std::move(done));
    else if (type == kafka::GroupType::share)
        call = describe_call<kafka::ShareGroupDescribeResponse>(
            kafka::ShareGroupDescribeRequest{.group_ids = groups}, std::move(done));
    else if (type == kafka::GroupType::streams)
        call = describe_call<kafka::StreamsGroupDescribeResponse>(
            kafka::StreamsGroupDescribeRequest{.group_ids = groups}, std::move(done));
    else
        call = describe_call<kafka::DescribeGroupsResponse>(
            kafka::DescribeGroupsRequest{.groups = groups}, std::move(done));
    to.send(to.id, std::move(call));
}

void find_group(const Coordinator& to, const std::string& group,
                std::vector<kafka::GroupType> types,
                base::Function<void(base::Result<kafka::GroupDescription>)> done) {
    const kafka::GroupType type = types.front();
    types.erase(types.begin());
    auto on_described = [to, group, types = std::move(types), done = std::move(done)](
                            base::Result<GroupDescriptions> described) mutable {
        if (!described.ok()) return done(described.status());
        if (described->size() != 1) return done(group_is_missing());
        kafka::GroupDescription& found = described->front();
        if (found.error_code == ErrorCode::none) return done(std::move(found));
        if (found.error_code != ErrorCode::group_id_not_found || types.empty())
            return done(response_error(found.error_code, found.error_message));
        find_group(to, group, std::move(types), std::move(done));
    };
    describe_groups(to, type, {group}, std::move(on_described));
}

Readers readers_of(const kafka::GroupDescription& group) {
    Readers out;
    for (const auto& member : group.members)
        for (const auto& partition : member.partitions) out[partition].push_back(member.member_id);
    return out;
}

TopicOffsets committed_offsets(const GroupOffsets& offsets) {
    TopicOffsets out;
    for (const auto& [partition, offset] : offsets)
        if (offset.committed) out[partition] = *offset.committed;
    return out;
}

void fetch_group_offsets(const Coordinator& to, const GroupOffsetsQuery& query,
                         base::Function<void(OffsetsByGroup)> done) {
    if (query.groups.empty()) return done({});
    auto on_fetched = [groups = query.groups,
                       done = std::move(done)](base::Result<OffsetsByGroup> fetched) mutable {
        const base::Status missing = fetched.ok() ? group_is_missing() : fetched.status();
        OffsetsByGroup out = std::move(fetched).value_or(OffsetsByGroup());
        for (const std::string& group : groups) out.try_emplace(group, missing);
        done(std::move(out));
    };
    const auto make = query.share ? fetch_start_offsets_call : fetch_commits_call;
    to.send(to.id, make(query, std::move(on_fetched)));
}

kafka::OffsetCommitRequest commit_request(const std::string& group, const TopicOffsets& offsets) {
    kafka::OffsetCommitRequest out{.group_id = group};
    for (const auto& [partition, offset] : offsets) {
        if (out.topics.empty() || out.topics.back().name != partition.first)
            out.topics.push_back({.name = partition.first});
        out.topics.back().partitions.push_back(
            {.partition_index = partition.second, .committed_offset = offset});
    }
    return out;
}

void store_group_offsets(const Coordinator& to, kafka::OffsetCommitRequest commit, bool share,
                         base::Function<void(base::Result<StoredOffsets>)> done) {
    if (!share)
        return to.send(to.id, make_converting_call<kafka::OffsetCommitResponse, StoredOffsets>(
                                  std::move(commit), read_committed_rows, std::move(done),
                                  {.versions = {0, last_with_topic_names}}));
    kafka::AlterShareGroupOffsetsRequest request{.group_id = commit.group_id};
    for (const auto& topic : commit.topics) {
        request.topics.push_back({.topic_name = topic.name});
        for (const auto& row : topic.partitions)
            request.topics.back().partitions.push_back({row.partition_index, row.committed_offset});
    }
    to.send(to.id, make_converting_call<kafka::AlterShareGroupOffsetsResponse, StoredOffsets>(
                       std::move(request), read_altered_rows, std::move(done)));
}

}  // namespace kafka_client
