#include "services/groups/sim/stored_group.h"

#include <algorithm>
#include <set>

#include "common/base/contains.h"

namespace groups::sim {

using consumer::ConsumerRecord;
using consumer::CurrentAssignment;
using consumer::GroupEpoch;
using consumer::MemberMetadata;
using consumer::TargetEpoch;

template <class T>
const T* StoredGroup::find(const std::string& name) const {
    const auto it = records_.find({ConsumerRecord::Value(std::optional<T>()).index(), name});
    if (it == records_.end()) return nullptr;
    const auto& value = std::get<std::optional<T>>(it->second.value);
    return value ? &*value : nullptr;
}

template <class T>
std::map<std::string, const T*> StoredGroup::all() const {
    std::map<std::string, const T*> values;
    for (const auto& [key, record] : records_)
        if (const auto* value = std::get_if<std::optional<T>>(&record.value); value && *value)
            values.emplace(record.name, &**value);
    return values;
}

StoredGroup::Broken StoredGroup::durable(const AnyRecord& any) {
    if (const auto* group = std::get_if<GroupRecord>(&any); group && group->key.group == id_)
        classic_ = group->value;
    if (const auto* record = std::get_if<ConsumerRecord>(&any); record && record->group == id_)
        return durable(*record);
    if (const auto* record = std::get_if<streams::StreamsRecord>(&any);
        record && record->group == id_)
        return durable(*record);
    const auto* record = std::get_if<share::ShareRecord>(&any);
    if (record == nullptr || record->group != id_) return {};
    shared_ = true;
    if (const auto* value = std::get_if<ConsumerRecord::Value>(&record->value))
        return durable(ConsumerRecord{id_, record->name, *value});
    state_partitions_ = std::get<std::optional<share::StatePartitions>>(record->value)
                            .value_or(share::StatePartitions{});
    return {};
}

StoredGroup::Broken StoredGroup::durable(const streams::StreamsRecord& record) {
    if (const auto* value = std::get_if<ConsumerRecord::Value>(&record.value))
        return durable(ConsumerRecord{id_, record.name, *value});
    topology_ = std::get<std::optional<kafka::StreamsTopology>>(record.value);
    return {};
}

StoredGroup::Broken StoredGroup::durable(const ConsumerRecord& record) {
    auto broken = check_change(record);
    const Key key{record.value.index(), record.name};
    if (std::holds_alternative<std::optional<GroupEpoch>>(record.value)) {
        // A group that is deleted and created within one write restarts its epochs.
        if (deleted_in_write_) member_epochs_.clear();
        deleted_in_write_ = record.is_tombstone();
    }
    if (record.is_tombstone()) records_.erase(key);
    else records_.insert_or_assign(key, record);
    if (const auto* current = std::get_if<std::optional<CurrentAssignment>>(&record.value);
        current && *current)
        history_[record.name].push_back(**current);
    return broken;
}

StoredGroup::Broken StoredGroup::check_change(const ConsumerRecord& record) const {
    if (const auto* next = std::get_if<std::optional<GroupEpoch>>(&record.value); next && *next)
        if (const auto* last = find<GroupEpoch>(); last && (*next)->epoch < last->epoch)
            return "the group epoch fell to " + std::to_string((*next)->epoch);
    const auto* value = std::get_if<std::optional<CurrentAssignment>>(&record.value);
    const auto* last = find<CurrentAssignment>(record.name);
    if (value == nullptr || !*value || last == nullptr) return {};
    const auto& next = **value;
    if (next.epoch > last->epoch && last->epoch > 0 && next.previous_epoch != last->epoch)
        return record.name + " would be fenced if it lost one response";
    if (shared_) return {};
    for (size_t i = 0; i < next.assigned.partitions.size(); ++i)
        if (!has(last->assigned.partitions, next.assigned.partitions[i]) &&
            next.assigned.epochs.at(i) != next.epoch)
            return record.name + " got a partition as of another epoch than its own";
    return {};
}

StoredGroup::Broken StoredGroup::end_write() {
    deleted_in_write_ = false;
    if (classic_ && !records_.empty())
        return "the log has a classic group and a consumer group of one id";
    if (auto broken = check_members()) return broken;
    if (auto broken = check_processes()) return broken;
    return check_epochs();
}

StoredGroup::Broken StoredGroup::check_members() const {
    std::set<std::string> instances;
    std::set<std::string> patterns;
    for (const auto& [id, member] : all<MemberMetadata>()) {
        patterns.insert(member->pattern);
        if (member->instance_id && !instances.insert(*member->instance_id).second)
            return *member->instance_id + " has two members in the log";
    }
    for (const auto& [pattern, resolved] : all<consumer::ResolvedPattern>())
        if (!patterns.contains(pattern)) return "the log keeps the unused pattern " + pattern;
    std::set<base::TopicPartition> held;
    for (const auto& [id, current] : all<CurrentAssignment>()) {
        if (find<MemberMetadata>(id) == nullptr)
            return "the log keeps the assignment of " + id + ", which is gone";
        for (const auto* holdings : {&current->assigned, &current->revoking})
            for (const auto& partition : holdings->partitions)
                if (!held.insert(partition).second && !is_shared(partition))
                    return id + " holds a partition of another member in the log";
    }
    std::set<base::TopicPartition> targeted;
    for (const auto& [id, target] : all<consumer::Target>()) {
        if (find<MemberMetadata>(id) == nullptr)
            return "the log keeps the target of " + id + ", which is gone";
        for (const auto& partition : target->partitions)
            if (!targeted.insert(partition).second && !is_shared(partition))
                return "a partition is in two targets";
    }
    return {};
}

bool StoredGroup::is_shared(const base::TopicPartition& partition) const {
    return shared_ || (topology_ && streams::role_of(partition) != streams::Role::active);
}

StoredGroup::Broken StoredGroup::check_processes() const {
    std::set<std::pair<std::string, streams::Task>> held;
    for (const auto& [id, current] : all<CurrentAssignment>()) {
        const auto& details = find<MemberMetadata>(id)->streams;
        if (!details) continue;
        if (!topology_) return "the log has a member of a streams group, but no topology";
        for (const auto* holdings : {&current->assigned, &current->revoking})
            for (const auto& task : holdings->partitions)
                if (!held.emplace(details->process_id, in_role(task, streams::Role::active)).second)
                    return "the process of " + id + " holds a task twice in the log";
    }
    return {};
}

StoredGroup::Broken StoredGroup::check_epochs() {
    const auto* group = find<GroupEpoch>();
    const auto* target = find<TargetEpoch>();
    const auto assignment_epoch = target == nullptr ? TargetEpoch{}.epoch : target->epoch;
    if (group != nullptr && target != nullptr && assignment_epoch > group->epoch)
        return "the assignment epoch is above the group epoch";
    std::map<std::string, int32_t> epochs;
    for (const auto& [id, current] : all<CurrentAssignment>()) {
        if (current->epoch > assignment_epoch)
            return "the epoch of " + id + " is above the assignment epoch";
        if (current->epoch > 0) epochs.emplace(id, current->epoch);
    }
    if (classic_)
        for (const auto& member : classic_->members)
            epochs.emplace(member.member_id, classic_->generation);
    for (const auto& [id, epoch] : epochs)
        if (const auto last = member_epochs_.find(id);
            last != member_epochs_.end() && epoch < last->second)
            return "the epoch of " + id + " fell to " + std::to_string(epoch);
    member_epochs_ = std::move(epochs);
    return {};
}

StoredGroup::Broken StoredGroup::differs_from(const Groups& groups) const {
    if (const auto* shared = groups.find_share(id_)) return differs_from(*shared);
    if (const auto* of_tasks = groups.find_streams(id_)) return differs_from(*of_tasks);
    const auto* group = groups.find_consumer(id_);
    if (group == nullptr) {
        if (!records_.empty() || topology_) return "the group of the log is not in memory";
        return {};
    }
    const auto in_memory = group->records();
    for (const auto& record : in_memory) {
        const auto it = records_.find({record.value.index(), record.name});
        if (it == records_.end() || it->second != record)
            return "memory differs from the log in record " + std::to_string(record.value.index()) +
                   " of '" + record.name + "'";
    }
    if (in_memory.size() != records_.size()) return "memory lacks a record of the log";
    if (records_.empty()) return "the consumer group in memory is not in the log";
    return {};
}

StoredGroup::Broken StoredGroup::differs_from(const share::Group& group) const {
    if (group.state_partitions() != state_partitions_)
        return "memory differs from the log in the partitions that have state";
    auto in_memory = group.records();
    const auto state_key =
        to_record(share::ShareRecord{id_, {}, std::optional<share::StatePartitions>()}).key;
    std::erase_if(in_memory, [&](const Record& record) { return record.key == state_key; });
    for (const auto& [key, record] : records_)
        if (!base::contains(in_memory,
                            to_record(share::ShareRecord{id_, record.name, record.value})))
            return "memory lacks record " + std::to_string(key.first) + " of '" + record.name + "'";
    if (in_memory.size() != records_.size()) return "memory has a record that the log lacks";
    return {};
}

StoredGroup::Broken StoredGroup::differs_from(const streams::Group& group) const {
    std::vector<Record> stored;
    if (topology_) stored.push_back(to_record(streams::StreamsRecord{id_, {}, topology_}));
    for (const auto& [key, record] : records_)
        stored.push_back(to_record(streams::StreamsRecord{id_, record.name, record.value}));
    if (std::ranges::is_permutation(stored, group.records())) return {};
    return "the streams group in memory differs from the log";
}

int32_t StoredGroup::epoch() const {
    const auto* group = find<GroupEpoch>();
    return group == nullptr ? 0 : group->epoch;
}

bool StoredGroup::assigned(const std::string& member, int32_t epoch,
                           const std::optional<PartitionSet>& partitions) const {
    const auto it = history_.find(member);
    return it != history_.end() &&
           std::any_of(it->second.rbegin(), it->second.rend(), [&](const auto& current) {
               return current.epoch == epoch &&
                      (!partitions || current.assigned.partitions == *partitions);
           });
}

bool StoredGroup::has_computed_target() const {
    const auto* target = find<TargetEpoch>();
    return target != nullptr && target->timestamp != 0;
}

}  // namespace groups::sim
