#include "cli/cluster/group_report.h"

#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/cluster/partition_leaders.h"
#include "cli/terminal/prompt.h"

namespace cli {
namespace {

template <class Value>
Json value_or_null(const std::optional<Value>& value) {
    return value ? Json(*value) : Json();
}
std::string number_or_dash(const std::optional<int64_t>& n) { return n ? std::to_string(*n) : "-"; }

std::optional<int64_t> end_offset_of(const kafka_client::PartitionLag& partition) {
    return partition.range ? std::optional(partition.range->end) : std::nullopt;
}

Json assignment_json(const kafka::TopicPartitions& partitions) {
    auto out = Json::array();
    for (const auto& [topic, index] : partitions)
        out.push_back({{"topic", topic}, {"partition", index}});
    return out;
}

Json group_member_json(const kafka::MemberDescription& member) {
    return {{"member", member.member_id},
            {"instance", value_or_null(member.instance_id)},
            {"client", member.client_id},
            {"host", member.client_host},
            {"rack", value_or_null(member.rack)},
            {"type", member.protocol ? Json(kafka::name(*member.protocol)) : Json()},
            {"epoch", value_or_null(member.epoch)},
            {"topics", member.topics},
            {"pattern", value_or_null(member.pattern)},
            {"partitions", assignment_json(member.partitions)},
            {"target", member.target ? assignment_json(*member.target) : Json()},
            {"standby", assignment_json(member.standby)},
            {"status", member.status.empty() ? Json() : Json(member.status)}};
}

std::string group_headline(const kafka::GroupDescription& group, const GroupLag& lag) {
    std::string out = group.group_id + "  " + group.state + "  members " +
                      std::to_string(group.members.size()) + "  lag " + lag.text() + "  type ";
    out += kafka::name(group.type);
    if (group.group_epoch) out += "  epoch " + std::to_string(*group.group_epoch);
    if (group.assignment_epoch != group.group_epoch)
        out += "  assignment epoch " + number_or_dash(group.assignment_epoch);
    if (!group.assignor.empty()) out += "  assignor " + group.assignor;
    return displayable(out);
}

void print_group_partitions(const kafka::GroupDescription& group, const GroupLag& lag) {
    const bool shared = group.type == kafka::GroupType::share;
    auto readers = kafka_client::readers_of(group);
    Table table({"TOPIC", "P", shared ? "START" : "COMMITTED", "END", "LAG",
                 shared ? "MEMBERS" : "MEMBER"});
    for (const auto& [partition, row] : lag.partitions) {
        const auto& members = readers[partition];
        const std::string owner = members.empty() ? "-" : members.back();
        table.add({partition.first, std::to_string(partition.second), number_or_dash(row.committed),
                   number_or_dash(end_offset_of(row)), number_or_dash(row.lag),
                   shared ? std::to_string(members.size()) : owner});
    }
    table.print();
}

void print_group_members(const kafka::GroupDescription& group) {
    Table table({"MEMBER", "CLIENT", "HOST", "EPOCH", "PARTITIONS", "STATUS"});
    for (const auto& member : group.members) {
        std::string client = member.client_id;
        if (member.instance_id) client += " (static: " + *member.instance_id + ")";
        if (member.protocol == kafka::GroupType::classic && group.type != kafka::GroupType::classic)
            client += " (classic)";
        std::string partitions =
            member.partitions.empty() ? "-" : kafka::partitions_text(member.partitions);
        if (!member.standby.empty())
            partitions += " (standby: " + kafka::partitions_text(member.standby) + ")";
        table.add({member.member_id, client, member.client_host, number_or_dash(member.epoch),
                   partitions, member.status.empty() ? "stable" : member.status});
    }
    table.print();
}

void print_blocked_partitions(const kafka::GroupDescription& group, const GroupLag& lag) {
    std::vector<kafka::BlockedQueue> blocked;
    for (const auto& [partition, row] : lag.partitions)
        if (!row.blocked_by.empty())
            blocked.push_back({group.group_id, partition.first, partition.second, row.blocked_by});
    if (blocked.empty()) return;
    for (const std::string& line : kafka::blocked_queues_text(blocked))
        std::printf("\n%s", displayable(line).c_str());
    std::printf("\n%s\n", kafka::BlockedQueue::advice);
}

}  // namespace

void add_lag_fields(Json& to, const GroupLag* lag) {
    to["lag"] = lag == nullptr || lag->end_unknown ? Json() : Json(lag->sum);
    to["min_lag"] = lag == nullptr ? 0 : lag->sum;
    to["lag_is_exact"] = lag != nullptr && lag->is_exact();
}

Json group_json(const kafka::GroupDescription& group, const GroupLag& lag) {
    Json out{{"group", group.group_id},
             {"type", kafka::name(group.type)},
             {"state", group.state},
             {"protocol", group.assignor},
             {"epoch", value_or_null(group.group_epoch)},
             {"assignment_epoch", value_or_null(group.assignment_epoch)}};
    add_lag_fields(out, &lag);
    out["members"] = Json::array();
    for (const auto& member : group.members) out["members"].push_back(group_member_json(member));
    out["partitions"] = Json::array();
    auto readers = kafka_client::readers_of(group);
    for (const auto& [partition, row] : lag.partitions) {
        const auto& members = readers[partition];
        const bool owned = !members.empty() && group.type != kafka::GroupType::share;
        Json one{{"topic", partition.first},
                 {"partition", partition.second},
                 {"committed", value_or_null(row.committed)},
                 {"end", value_or_null(end_offset_of(row))},
                 {"lag", value_or_null(row.lag)},
                 {"member", owned ? Json(members.back()) : Json()}};
        if (group.type == kafka::GroupType::share) {
            one["members"] = members;
            one["blocked_by"] = row.blocked_by.empty() ? Json() : Json(row.blocked_by);
        }
        if (!row.error.empty()) one["error"] = row.error;
        out["partitions"].push_back(std::move(one));
    }
    return out;
}

void print_group(const kafka::GroupDescription& group, const GroupLag& lag) {
    std::printf("%s\n", group_headline(group, lag).c_str());
    print_group_partitions(group, lag);
    if (!group.members.empty()) {
        std::printf("\n");
        print_group_members(group);
    }
    print_blocked_partitions(group, lag);
    PartitionErrors missed;
    for (const auto& [partition, row] : lag.partitions)
        if (row.has_deleted_unread())
            missed[partition] = "the lag includes messages that were deleted unread";
    if (!missed.empty()) print_warning(errors_text(missed));
}

}  // namespace cli
