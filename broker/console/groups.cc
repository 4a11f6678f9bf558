#include "broker/console/groups.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "broker/console/offsets.h"
#include "kafka/consumer_assignment.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/list_groups.h"
#include "kafka/messages/offset_fetch.h"

namespace broker::console {

namespace {

using Group = kafka::DescribeGroupsResponse::DescribedGroup;
using kafka::DescribeGroupsResponse;
using kafka::ListGroupsResponse;
using kafka::OffsetFetchResponse;

/// More than that are counted, not shown.
constexpr size_t most_rows = 2000;

http::Response page_of(std::vector<ListGroupsResponse::ListedGroup> groups, const Query& query,
                       size_t limit) {
    const auto after = text_in(query, "after"), part = text_in(query, "find");
    std::erase_if(groups,
                  [&](const auto& group) { return group.group_id <= after && !after.empty(); });
    std::erase_if(groups,
                  [&](const auto& group) { return !absl::StrContains(group.group_id, part); });
    std::ranges::sort(groups, {}, &ListGroupsResponse::ListedGroup::group_id);
    auto rows = Json::array();
    for (const auto& group : groups) {
        if (rows.size() == limit) break;
        rows.push_back({{"group", group.group_id},
                        {"state", group.group_state},
                        {"protocol_type", group.protocol_type}});
    }
    const bool more = groups.size() > limit;
    const Json next = more ? Json(groups[limit - 1].group_id) : Json();
    return answer({{"groups", std::move(rows)}, {"left", groups.size()}, {"next", next}});
}

/// What is told of a group, as it comes in.
struct Found {
    struct Row {
        std::optional<base::Offset> committed;
        std::string member;
    };
    Group group;
    std::map<std::pair<std::string, base::PartitionIndex>, Row> rows;
};

Json members_json(const Group& group) {
    auto out = Json::array();
    for (const auto& member : group.members) {
        if (out.size() == most_rows) break;
        out.push_back(
            {{"member", member.member_id},
             {"instance", member.group_instance_id ? Json(*member.group_instance_id) : Json()},
             {"client", member.client_id},
             {"host", member.client_host},
             {"partitions", kafka::assigned_partitions(member.member_assignment).size()}});
    }
    return out;
}

http::Response group_answer(const Found& found, const Offsets& ends) {
    auto rows = Json::array();
    int64_t lag = 0;
    for (const auto& [place, row] : found.rows) {
        const auto end = ends.find(place);
        std::optional<int64_t> behind;
        if (row.committed && end != ends.end())
            behind = std::max<int64_t>(0, end->second - *row.committed);
        lag += behind.value_or(0);
        if (rows.size() == most_rows) continue;
        rows.push_back({{"topic", place.first},
                        {"partition", place.second},
                        {"committed", row.committed ? Json(*row.committed) : Json()},
                        {"end", end != ends.end() ? Json(end->second) : Json()},
                        {"lag", behind ? Json(*behind) : Json()},
                        {"member", row.member}});
    }
    const auto& group = found.group;
    return answer({{"group", group.group_id},
                   {"state", group.group_state},
                   {"protocol_type", group.protocol_type},
                   {"assignor", group.protocol_data},
                   {"lag", lag},
                   {"members", members_json(group)},
                   {"member_count", group.members.size()},
                   {"partitions", std::move(rows)},
                   {"partition_count", found.rows.size()}});
}

void tell_ends(const Session& session, Found found, Reply reply) {
    Places places;
    for (const auto& [place, row] : found.rows) places[place.first].push_back(place.second);
    find_offsets(session, places, kEnd,
                 [found = std::move(found), reply = std::move(reply)](const Offsets& ends) mutable {
                     reply(group_answer(found, ends));
                 });
}

void tell_commits(const Session& session, Found found, Reply reply) {
    kafka::OffsetFetchRequest request;
    request.group_id = found.group.group_id;
    request.topics.reset();
    constexpr kafka::Version of_one_group = 7;
    session.ask<OffsetFetchResponse>(
        request, of_one_group,
        [session, found = std::move(found),
         reply = std::move(reply)](const base::Result<OffsetFetchResponse>& answer) mutable {
            if (!answer.ok()) return reply(refusal(503, base::message(answer.status())));
            if (answer->error_code != kafka::ErrorCode::none)
                return reply(refusal(503, told(answer->error_code)));
            for (const auto& topic : answer->topics)
                for (const auto& p : topic.partitions)
                    if (p.error_code == kafka::ErrorCode::none && p.committed_offset >= 0)
                        found.rows[{topic.name, p.partition_index}].committed = p.committed_offset;
            tell_ends(session, std::move(found), std::move(reply));
        });
}

}  // namespace

void tell_groups(const Session& session, const Query& query, Reply reply) {
    size_t limit = 25;
    if (const auto asked = query.find("limit"); asked != query.end())
        if (!absl::SimpleAtoi(asked->second, &limit) || limit == 0 || limit > 500)
            return reply(refusal(400, "limit is from 1 to 500"));
    session.ask<ListGroupsResponse>(
        kafka::ListGroupsRequest{}, kafka::ListGroupsRequest::api.versions.to,
        [query, limit, reply = std::move(reply)](base::Result<ListGroupsResponse> answer) mutable {
            if (!answer.ok()) return reply(refusal(503, base::message(answer.status())));
            // Some coordinators may be about to begin: what the others have is worth telling.
            if (answer->error_code != kafka::ErrorCode::none && answer->groups.empty())
                return reply(refusal(503, told(answer->error_code)));
            reply(page_of(std::move(answer->groups), query, limit));
        });
}

void tell_group(const Session& session, const Query& query, Reply reply) {
    kafka::DescribeGroupsRequest request;
    request.groups.push_back(text_in(query, "group"));
    session.ask<DescribeGroupsResponse>(
        request, kafka::DescribeGroupsRequest::api.versions.to,
        [session, reply = std::move(reply)](base::Result<DescribeGroupsResponse> answer) mutable {
            if (!answer.ok()) return reply(refusal(503, base::message(answer.status())));
            if (answer->groups.empty()) return reply(refusal(503, "no broker answered for it"));
            Found found{.group = std::move(answer->groups[0]), .rows = {}};
            const auto& group = found.group;
            if (group.error_code == kafka::ErrorCode::group_id_not_found ||
                (group.error_code == kafka::ErrorCode::none && group.group_state == "Dead"))
                return reply(refusal(404, "there is no such group"));
            if (group.error_code == kafka::ErrorCode::group_authorization_failed)
                return reply(refusal(403, told(group.error_code, group.error_message)));
            if (group.error_code != kafka::ErrorCode::none)
                return reply(refusal(503, told(group.error_code, group.error_message)));
            for (const auto& member : group.members)
                for (const auto& place : kafka::assigned_partitions(member.member_assignment))
                    found.rows[place].member = member.member_id;
            tell_commits(session, std::move(found), std::move(reply));
        });
}

}  // namespace broker::console
