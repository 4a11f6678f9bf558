// A streams group's stored state, and the rules in which it differs from a consumer group.
#include "services/groups/streams/group.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/base/contains.h"
#include "services/groups/assignment/sticky.h"

namespace groups::streams {

namespace {

std::string_view process_of(const consumer::Member& member) {
    return member.metadata.streams ? member.metadata.streams->process_id : std::string_view();
}

bool holds_in_any_role(const consumer::Member& member, const Task& task) {
    for (const auto* holdings : {&member.current.assigned, &member.current.revoking})
        for (const Role role : {Role::active, Role::standby, Role::warmup})
            if (has(holdings->partitions, in_role(task, role))) return true;
    return false;
}

}  // namespace

void Group::replay(StreamsRecord record) {
    if (auto* value = std::get_if<std::optional<kafka::StreamsTopology>>(&record.value)) {
        topology_ = std::move(*value);
        cached_ = {};
    } else {
        Base::replay({std::move(record.group), std::move(record.name),
                      std::get<consumer::ConsumerRecord::Value>(std::move(record.value))});
    }
}

Record Group::encode(const consumer::ConsumerRecord& record) const {
    return to_record(StreamsRecord{record.group, record.name, record.value});
}

std::vector<Record> Group::records() const {
    std::vector<Record> all;
    if (topology_) all.push_back(to_record(StreamsRecord{id(), {}, topology_}));
    for (const auto& record : Base::records()) all.push_back(encode(record));
    return all;
}

std::vector<Record> Group::tombstones() const {
    CHECK(is_empty());
    return {encode({id(), {}, std::optional<consumer::TargetEpoch>()}),
            encode({id(), {}, std::optional<consumer::GroupEpoch>()}),
            to_record(StreamsRecord{id(), {}, std::optional<kafka::StreamsTopology>()})};
}

const kafka::StreamsTopology& Group::topology() const {
    static const kafka::StreamsTopology none;
    return topology_ ? *topology_ : none;
}

const Layout& Group::layout() const {
    if (std::exchange(cached_.cluster_version, cluster().version()) != cluster().version()) {
        const int64_t hash = metadata_hash(cluster(), all_topics(topology()));
        if (std::exchange(cached_.topics_hash, hash) != hash || !cached_.layout)
            cached_.layout = std::make_shared<const Layout>(layout_of(topology(), cluster()));
    }
    return *cached_.layout;
}

std::set<std::string_view> Group::subscribed_topics() const {
    std::set<std::string_view> topics;
    if (is_empty()) return topics;
    for (const auto& subtopology : topology().subtopologies)
        for (const std::string_view name : input_topics(subtopology)) topics.insert(name);
    return topics;
}

int64_t Group::input_hash() const {
    const int64_t topics = metadata_hash(cluster(), all_topics(topology()));
    return static_cast<int64_t>(mix_hash(
        static_cast<uint64_t>(topics), static_cast<uint64_t>(streams_settings().standby_replicas)));
}

assignment::Output Group::assign(assignment::Input&) const {
    assignment::TaskInput input{.stateful = layout().stateful,
                                .stateless = layout().stateless,
                                .standby_replicas = streams_settings().standby_replicas};
    for (const auto& [member_id, member] : members()) {
        input.members.push_back({process_of(member), member.target.partitions});
        if (const auto reported = progress_.find(member_id); reported != progress_.end())
            for (const auto& task : reported->second.offsets)
                input.members.back().on_disk.push_back(
                    {packed_id(task.subtopology_id, Role::active), task.partition});
    }
    return assignment::sticky(input);
}

bool Group::awaits_topics(const consumer::Member&) const {
    return !layout().missing_topics.empty();
}

std::string Group::problem() const {
    return layout().problem ? layout().problem->status_detail : "";
}

int64_t Group::target_delay_ms(Now now) const {
    return std::max(first_target_at_ - now.instant, Base::target_delay_ms(now));
}

/// The member itself has revoked the task's other roles by now. The threads of a process share a
/// state directory.
bool Group::is_taken(const consumer::Member& member, const Task& task) {
    if (role_of(task) == Role::active && is_held(task)) return true;
    return std::ranges::any_of(members(), [&](const auto& entry) {
        const consumer::Member& other = entry.second;
        return &other != &member && process_of(other) == process_of(member) &&
               holds_in_any_role(other, task);
    });
}

base::TopicId Group::held_id(const std::string& topic, const base::TopicId&) const {
    for (const auto& subtopology : topology().subtopologies)
        if (base::contains(input_topics(subtopology), std::string_view(topic)))
            return packed_id(subtopology.subtopology_id, Role::active);
    return packed_id("", Role::warmup);  // which nobody holds
}

std::string_view Group::state_name() const {
    return !is_empty() && layout().problem ? "NotReady" : Base::state_name();
}

const std::optional<std::string>& Group::protocol_type() {
    static const std::optional<std::string> type = "streams";
    return type;
}

}  // namespace groups::streams
