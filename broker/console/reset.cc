#include "broker/console/reset.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/console/body.h"
#include "broker/console/groups.h"
#include "broker/console/kafka_status.h"
#include "broker/console/offsets.h"
#include "broker/console/parameters.h"
#include "common/kafka_client/groups.h"
#include "controller/decisions/names.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

constexpr char kStopConsumers[] = "stop its consumers before resetting its offsets";

struct ResetTarget {
    std::string to;
    std::optional<base::Offset> offset;
    std::optional<base::TimestampMs> time;

    base::Offset requested(const Bounds& bounds) const {
        if (to == "earliest") return bounds.start;
        if (to == "latest") return bounds.end;
        return to == "time" ? bounds.at_times.front() : *offset;
    }
};

struct OffsetChange {
    std::optional<base::Offset> committed;  // when the preview was made
    base::Offset offset = 0;
};

struct ResetRequest {
    std::string group;
    std::map<NamedPartition, OffsetChange> changes;
};

std::optional<base::Offset> committed_in(const GroupProgress& group, const NamedPartition& tp) {
    const auto found = group.offsets.find(tp);
    return found == group.offsets.end() ? std::nullopt : found->second.committed;
}

base::Status check_no_members(const base::Result<GroupProgress>& group) {
    RETURN_IF_ERROR(group.status());
    const size_t count = group->description.members.size();
    if (count == 0) return base::ok();
    return base::precondition(fmt::format("the group has {} active member{}; {}", count,
                                          count == 1 ? "" : "s", kStopConsumers));
}

base::Result<ResetTarget> parse_reset_target(const Query& query) {
    ResetTarget out;
    out.to = text_parameter(query, "to");
    ASSIGN_OR_RETURN(out.offset, integer_parameter(query, "offset"));
    ASSIGN_OR_RETURN(out.time, integer_parameter(query, "time"));
    if (out.to == "earliest" || out.to == "latest" || (out.to == "offset" && out.offset) ||
        (out.to == "time" && out.time))
        return out;
    return base::invalid("to must be earliest, latest, time with a time, or offset with an offset");
}

base::Result<std::vector<NamedPartition>> partitions_to_reset(const Query& query,
                                                              const GroupProgress& group,
                                                              const metadata::Image& image) {
    ASSIGN_OR_RETURN(const auto only, integer_parameter(query, "partition", 0, INT32_MAX));
    std::vector<NamedPartition> out;
    if (!query.contains("topic")) {
        if (only) return base::invalid("a partition needs its topic");
        return group_partitions(group, image);
    }
    const auto topic = image.topic(query.at("topic"));
    if (!topic) return base::not_found("there is no such topic");
    for (const auto& partition : topic->partitions)
        if (!only || *only == partition->index) out.emplace_back(topic->name, partition->index);
    if (out.empty()) return base::not_found("the topic has no such partition");
    return out;
}

Json preview_json(const GroupProgress& group, const ResetTarget& target,
                  const BoundsByPartition& found) {
    auto rows = Json::array();
    for (const auto& [tp, bounds] : found) {
        const auto committed = committed_in(group, tp);
        Json row{{"topic", tp.first}, {"partition", tp.second}, {"committed", or_null(committed)}};
        if (bounds.error.ok()) {
            const auto requested = target.requested(bounds);
            const auto offset = std::min(std::max(requested, bounds.start), bounds.end);
            row["offset"] = offset;
            row["clamped"] = offset != requested;
            row["end"] = bounds.end;
        } else {
            row["error"] = base::message(bounds.error);
        }
        rows.push_back(std::move(row));
    }
    return {{"partitions", std::move(rows)}};
}

base::Status add_offset_change(const std::string& topic, const nlohmann::json& row,
                               ResetRequest& request) {
    ASSIGN_OR_RETURN(const auto partition, integer_field(row, "partition", 0, INT32_MAX));
    ASSIGN_OR_RETURN(const auto committed, integer_field(row, "committed"));
    ASSIGN_OR_RETURN(const auto offset, integer_field(row, "offset"));
    if (!partition || !offset) return base::invalid("partition and offset are required");
    request.changes[{topic, static_cast<base::PartitionIndex>(*partition)}] = {committed, *offset};
    return base::ok();
}

base::Result<ResetRequest> parse_reset_request(const std::string& posted) {
    ASSIGN_OR_RETURN(const auto body, Body::parse(posted));
    ResetRequest out;
    ASSIGN_OR_RETURN(out.group, body.text("group"));
    const auto topics = body.json().find("topics");
    if (topics == body.json().end() || !topics->is_object())
        return base::invalid("topics must be an object");
    for (const auto& topic : topics->items()) {
        if (controller::refused_name(topic.key())) return base::not_found("there is no such topic");
        if (!topic.value().is_array()) return base::invalid("each topic must have a list");
        for (const auto& row : topic.value())
            RETURN_IF_ERROR(add_offset_change(topic.key(), row, out));
    }
    if (out.changes.empty()) return base::invalid("there is no partition to reset");
    return out;
}

base::Status check_changes(const ResetRequest& request, const GroupProgress& group,
                           const BoundsByPartition& found) {
    for (const auto& [tp, change] : request.changes) {
        const auto& bounds = found.at(tp);
        const auto name = fmt::format("{}-{}", tp.first, tp.second);
        if (!bounds.error.ok())
            return {bounds.error.code(), name + ": " + base::message(bounds.error)};
        if (change.committed != committed_in(group, tp))
            return base::precondition(name + ": the group's offset has changed since the preview");
        if (change.offset < bounds.start || change.offset > bounds.end)
            return base::precondition(fmt::format("{}: offset {} is outside the log, {} to {}",
                                                  name, change.offset, bounds.start, bounds.end));
    }
    return base::ok();
}

base::Status reset_error(kafka::ErrorCode code, const std::string& subject) {
    if (code == kafka::ErrorCode::unknown_member_id || code == kafka::ErrorCode::non_empty_group)
        return base::precondition(
            fmt::format("a consumer has joined the group; {}", kStopConsumers));
    return status_of_code(code, fmt::format("{}: {}", subject, kafka::name(code)));
}

http::Response reset_response(const base::Result<kafka_client::StoredOffsets>& stored) {
    base::Status error = reset_error(kafka_client::kafka_error(stored.status()).code, "the group");
    if (!error.ok()) return error_response_for(error);
    if (!stored.ok())
        return error_response(503,
                              base::message(stored.status()) + "; the offsets may have been reset");
    size_t committed = 0;
    for (const auto& [tp, status] : *stored) {
        if (status.ok()) ++committed;
        else
            error.Update(reset_error(kafka_client::kafka_error(status).code,
                                     fmt::format("{}-{}", tp.first, tp.second)));
    }
    if (error.ok()) return json_response({{"partitions", committed}});
    if (committed == 0) return error_response_for(error);
    return error_response_for({error.code(), fmt::format("only {} of the partitions were reset; {}",
                                                         committed, base::message(error))});
}

void store_changes(const Session& session, const ResetRequest& reset, bool shared, Reply reply) {
    kafka_client::TopicOffsets offsets;
    for (const auto& [tp, change] : reset.changes) offsets[tp] = change.offset;
    kafka_client::store_group_offsets(
        {session.sender()}, kafka_client::commit_request(reset.group, offsets), shared,
        [reply = std::move(reply)](const auto& stored) mutable { reply(reset_response(stored)); });
}

void check_and_commit(const Session& session, ResetRequest request, GroupProgress group,
                      Reply reply) {
    std::vector<NamedPartition> partitions;
    for (const auto& entry : request.changes) partitions.push_back(entry.first);
    find_bounds(session, partitions, {},
                [session, request = std::move(request), group = std::move(group),
                 reply = std::move(reply)](const BoundsByPartition& found) mutable {
                    if (const auto status = check_changes(request, group, found); !status.ok())
                        return reply(error_response_for(status));
                    store_changes(session, request, group.is_shared(), std::move(reply));
                });
}

}  // namespace

void preview_reset(const Session& session, const Query& query, Reply reply) {
    const auto target = parse_reset_target(query);
    if (!target.ok()) return reply(error_response_for(target.status()));
    load_group(session, text_parameter(query, "group"),
               [session, query, target = *target,
                reply = std::move(reply)](base::Result<GroupProgress> group) mutable {
                   if (const auto status = check_no_members(group); !status.ok())
                       return reply(error_response_for(status));
                   const auto partitions = partitions_to_reset(query, *group, session.image());
                   if (!partitions.ok()) return reply(error_response_for(partitions.status()));
                   find_bounds(session, *partitions, bounds_at(target.time),
                               [state = *std::move(group), target,
                                reply = std::move(reply)](const BoundsByPartition& found) mutable {
                                   reply(json_response(preview_json(state, target, found)));
                               });
               });
}

void reset_offsets(const Session& session, const std::string& body, Reply reply) {
    const auto request = parse_reset_request(body);
    if (!request.ok()) return reply(error_response_for(request.status()));
    load_group(session, request->group,
               [session, request = *request,
                reply = std::move(reply)](base::Result<GroupProgress> group) mutable {
                   if (const auto status = check_no_members(group); !status.ok())
                       return reply(error_response_for(status));
                   check_and_commit(session, std::move(request), *std::move(group),
                                    std::move(reply));
               });
}

}  // namespace broker::console
