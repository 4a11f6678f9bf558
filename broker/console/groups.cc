#include "broker/console/groups.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "broker/console/kafka_status.h"
#include "broker/console/parameters.h"
#include "broker/console/text_search.h"
#include "kafka/messages/list_groups.h"
#include "kafka/messages/offset_fetch.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"

namespace broker::console {

namespace {

using GroupLoaded = base::Function<void(base::Result<GroupState>)>;
using kafka::GroupType;
using kafka::ListGroupsResponse;
using kafka::OffsetFetchResponse;

/// Further members and partitions are counted, but not shown.
constexpr size_t max_group_rows = 2000;

Json page_of(std::vector<ListGroupsResponse::ListedGroup> groups, const std::string& after,
             const TextSearch& search, size_t limit) {
    std::erase_if(groups, [&](const auto& group) {
        return (group.group_id <= after && !after.empty()) || !search.found_in(group.group_id);
    });
    std::ranges::sort(groups, {}, &ListGroupsResponse::ListedGroup::group_id);
    auto rows = Json::array();
    for (const auto& group : groups) {
        if (rows.size() == limit) break;
        rows.push_back({{"group", group.group_id},
                        {"type", group.group_type},
                        {"state", group.group_state},
                        {"protocol_type", group.protocol_type}});
    }
    const bool more = groups.size() > limit;
    const Json next = more ? Json(groups[limit - 1].group_id) : Json();
    return {{"groups", std::move(rows)}, {"left", groups.size()}, {"next", next}};
}

Json members_json(const kafka::GroupDescription& group) {
    auto out = Json::array();
    for (const auto& member : group.members) {
        if (out.size() == max_group_rows) break;
        out.push_back({{"member", member.member_id},
                       {"instance", or_null(member.instance_id)},
                       {"client", member.client_id},
                       {"host", member.client_host},
                       {"type", member.protocol ? Json(kafka::name(*member.protocol)) : Json()},
                       {"epoch", or_null(member.epoch)},
                       {"partitions", member.partitions.size()},
                       {"assigned", kafka::partitions_text(member.partitions)},
                       {"status", member.status}});
    }
    return out;
}

base::Status group_status(kafka::ErrorCode code, const std::optional<std::string>& message = {}) {
    if (code == kafka::ErrorCode::group_id_not_found)
        return base::not_found("there is no such group");
    if (code == kafka::ErrorCode::not_coordinator ||
        code == kafka::ErrorCode::coordinator_not_available)
        return base::unavailable("the group's coordinator is not available");
    return status_of_code(code, message);
}

template <class Response>
base::Result<GroupState> described_group(const Response& response) {
    if (response.groups.empty()) return group_status(kafka::ErrorCode::not_coordinator);
    GroupState out{.description = kafka::group_description(response.groups[0]), .partitions = {}};
    const auto& group = out.description;
    RETURN_IF_ERROR(group_status(group.error_code, group.error_message));
    for (const auto& member : group.members)
        for (const auto& tp : member.partitions) {
            auto& partition = out.partitions[tp];
            if (!out.is_shared()) partition.member = member.member_id;
            ++partition.member_count;
        }
    return out;
}

template <class Response, class Request>
void request_description(const Session& session, const Request& request, GroupLoaded done) {
    session.send<Response>(request, Request::api.versions.to, &described_group<Response>,
                           std::move(done));
}

/// Tries the types in order.
void find_group(const Session& session, const std::string& name, std::vector<GroupType> types,
                GroupLoaded done) {
    const GroupType type = types.front();
    types.erase(types.begin());
    GroupLoaded next = [session, name, types = std::move(types),
                        done = std::move(done)](base::Result<GroupState> group) mutable {
        if (!absl::IsNotFound(group.status()) || types.empty()) return done(std::move(group));
        find_group(session, name, std::move(types), std::move(done));
    };
    if (type == GroupType::consumer)
        request_description<kafka::ConsumerGroupDescribeResponse>(
            session, kafka::ConsumerGroupDescribeRequest{.group_ids = {name}}, std::move(next));
    else if (type == GroupType::share)
        request_description<kafka::ShareGroupDescribeResponse>(
            session, kafka::ShareGroupDescribeRequest{.group_ids = {name}}, std::move(next));
    else
        request_description<kafka::DescribeGroupsResponse>(
            session, kafka::DescribeGroupsRequest{.groups = {name}}, std::move(next));
}

base::Result<GroupState> with_start_offsets(
    GroupState group, const kafka::DescribeShareGroupOffsetsResponse& response) {
    if (response.groups.empty()) return group_status(kafka::ErrorCode::not_coordinator);
    const auto& described = response.groups[0];
    RETURN_IF_ERROR(group_status(described.error_code, described.error_message));
    for (const auto& [tp, offset] : kafka::share_offsets(described)) {
        auto& partition = group.partitions[tp];
        partition.committed = offset.start;
        partition.share_lag = offset.lag;
        partition.blocked_by = offset.blocked_by;
        partition.error = status_of_code(offset.error_code);
    }
    return group;
}

base::Result<GroupState> with_commits(GroupState group, const OffsetFetchResponse& response) {
    RETURN_IF_ERROR(group_status(response.error_code));
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            RETURN_IF_ERROR(group_status(p.error_code));
            if (p.committed_offset >= 0)
                group.partitions[{topic.name, p.partition_index}].committed = p.committed_offset;
        }
    return group;
}

/// Adds partitions without a committed offset, which count towards the lag. Only topics with a
/// committed offset are considered, because the user is known to be allowed to describe those.
void add_unread_partitions(GroupState& group, const metadata::Image& image) {
    std::set<std::string> names;
    for (const auto& [tp, partition] : group.partitions)
        if (partition.committed) names.insert(tp.first);
    for (const std::string& name : names)
        if (const auto topic = image.topic(name))
            for (const auto& partition : topic->partitions)
                group.partitions.try_emplace({name, partition->index});
}

void load_commits(const Session& session, GroupState group, GroupLoaded done) {
    kafka::OffsetFetchRequest request;
    request.group_id = group.description.group_id;
    request.topics.reset();
    constexpr kafka::Version single_group_version = 7;
    session.send<OffsetFetchResponse>(
        request, single_group_version,
        [group = std::move(group)](const OffsetFetchResponse& response) mutable {
            return with_commits(std::move(group), response);
        },
        [session, done = std::move(done)](base::Result<GroupState> loaded) mutable {
            if (loaded.ok()) add_unread_partitions(*loaded, session.image());
            done(std::move(loaded));
        });
}

void load_start_offsets(const Session& session, GroupState group, GroupLoaded done) {
    const auto request = kafka::share_offsets_request({group.description.group_id});
    session.send<kafka::DescribeShareGroupOffsetsResponse>(
        request, kafka::DescribeShareGroupOffsetsRequest::api.versions.to,
        [group = std::move(group)](const kafka::DescribeShareGroupOffsetsResponse& found) mutable {
            return with_start_offsets(std::move(group), found);
        },
        std::move(done));
}

std::optional<int64_t> group_partition_lag(const GroupState& group,
                                           const GroupState::Partition& partition,
                                           const Bounds& bounds) {
    if (group.is_shared()) return partition.share_lag;
    if (!partition.committed || !bounds.error.ok()) return std::nullopt;
    return std::max<int64_t>(0, bounds.end - *partition.committed);
}

Json group_partition_json(const NamedPartition& tp, const GroupState::Partition& partition,
                          const Bounds& bounds, std::optional<int64_t> lag) {
    const bool known = bounds.error.ok();
    const base::Status& error = known ? partition.error : bounds.error;
    return {{"topic", tp.first},
            {"partition", tp.second},
            {"committed", or_null(partition.committed)},
            {"end", known ? Json(bounds.end) : Json()},
            {"lag", or_null(lag)},
            {"member", partition.member},
            {"member_count", partition.member_count},
            {"blocked_by", partition.blocked_by.empty() ? Json() : Json(partition.blocked_by)},
            {"error", error.ok() ? Json() : Json(base::message(error))}};
}

}  // namespace

bool has_offline_coordinator(const metadata::Image& image) {
    const auto topic = image.topic(metadata::offsets_topic);
    return topic && std::ranges::any_of(topic->partitions, [](const auto& partition) {
               return partition->leader == metadata::kNoBroker;
           });
}

void load_group(const Session& session, const std::string& name, GroupLoaded done) {
    if (name.size() > INT16_MAX) return done(base::invalid("the group's name is too long"));
    // Older brokers may not know the other APIs, unless the cluster has enabled them.
    auto types = kafka::group_types_to_try(metadata::consumer_groups_served(session.image()),
                                           metadata::share_groups_served(session.image()));
    find_group(session, name, std::move(types),
               [session, done = std::move(done)](base::Result<GroupState> group) mutable {
                   // The first group creates the topic, so without it there is no coordinator to
                   // wait for.
                   if (absl::IsUnavailable(group.status()) &&
                       !session.image().topic(metadata::offsets_topic))
                       return done(group_status(kafka::ErrorCode::group_id_not_found));
                   if (!group.ok()) return done(group.status());
                   const auto load_offsets = group->is_shared() ? load_start_offsets : load_commits;
                   load_offsets(session, *std::move(group), std::move(done));
               });
}

Json group_json(const GroupState& state, const BoundsByPartition& ends) {
    auto rows = Json::array();
    int64_t known_lag = 0;
    size_t unknown = 0;
    size_t uncommitted = 0;
    for (const auto& [tp, partition] : state.partitions) {
        const auto& bounds = ends.at(tp);
        const auto lag = group_partition_lag(state, partition, bounds);
        if (!partition.committed && partition.error.ok())
            uncommitted += !bounds.error.ok() || bounds.end > 0 ? 1 : 0;
        else if (!lag) ++unknown;
        known_lag += lag.value_or(0);
        if (rows.size() < max_group_rows)
            rows.push_back(group_partition_json(tp, partition, bounds, lag));
    }
    const auto& group = state.description;
    return {{"group", group.group_id},
            {"type", kafka::name(group.type)},
            {"state", group.state},
            {"protocol_type", group.protocol_type},
            {"assignor", group.assignor},
            {"epoch", or_null(group.group_epoch)},
            {"assignment_epoch", or_null(group.assignment_epoch)},
            {"lag", unknown == 0 ? Json(known_lag) : Json()},
            {"known_lag", known_lag},
            {"unknown_partitions", unknown},
            {"uncommitted_partitions", uncommitted},
            {"members", members_json(group)},
            {"member_count", group.members.size()},
            {"partitions", std::move(rows)},
            {"partition_count", state.partitions.size()}};
}

void list_groups(const Session& session, const Query& query, Reply reply) {
    const auto limit = integer_parameter(query, "limit", 1, 500);
    if (!limit.ok()) return reply(error_response_for(limit.status()));
    const auto search = TextSearch::compile(text_parameter(query, "find"));
    if (!search.ok()) return reply(error_response_for(search.status()));
    session.send<ListGroupsResponse>(
        kafka::ListGroupsRequest{}, kafka::ListGroupsRequest::api.versions.to,
        [after = text_parameter(query, "after"), search = *search,
         limit = static_cast<size_t>(limit->value_or(25)),
         offline = has_offline_coordinator(session.image()),
         reply = std::move(reply)](base::Result<ListGroupsResponse> response) mutable {
            if (!response.ok()) return reply(error_response(503, base::message(response.status())));
            // Some coordinators may still be loading: the groups of the others are worth showing.
            const bool failed = response->error_code != kafka::ErrorCode::none;
            if (failed && response->groups.empty())
                return reply(error_response(503, error_text(response->error_code)));
            auto page = page_of(std::move(response->groups), after, search, limit);
            page["incomplete"] = failed || offline;
            reply(json_response(page));
        });
}

void describe_group(const Session& session, const Query& query, Reply reply) {
    load_group(session, text_parameter(query, "group"),
               [session, reply = std::move(reply)](base::Result<GroupState> group) mutable {
                   if (!group.ok()) return reply(error_response_for(group.status()));
                   std::vector<NamedPartition> partitions;
                   for (const auto& entry : group->partitions) partitions.push_back(entry.first);
                   find_bounds(session, partitions, {.start = false},
                               [state = *std::move(group),
                                reply = std::move(reply)](const BoundsByPartition& ends) mutable {
                                   reply(json_response(group_json(state, ends)));
                               });
               });
}

}  // namespace broker::console
