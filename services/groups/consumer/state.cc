// A consumer group's stored state, which only records change.
#include <algorithm>

#include "services/groups/consumer/group.h"

namespace groups::consumer {

using kafka::ErrorCode;

namespace {

/// Swaps one of a member's records with `value`.
template <class T>
void swap_part(T& part, bool& present, std::optional<T>& value) {
    auto previous = present ? std::optional<T>(std::move(part)) : std::nullopt;
    present = value.has_value();
    part = std::move(value).value_or(T{});
    value = std::move(previous);
}

template <class T>
Record tombstone_of(const std::string& group, const std::string& name = {}) {
    return to_record({group, name, std::optional<T>()});
}

}  // namespace

ConsumerRecord Group::apply(ConsumerRecord record) {
    ++revision_;
    auto* const value = &record.value;
    if (auto* epoch = std::get_if<std::optional<GroupEpoch>>(value)) {
        epoch_.swap(*epoch);
    } else if (auto* target_epoch = std::get_if<std::optional<TargetEpoch>>(value)) {
        target_epoch_.swap(*target_epoch);
    } else if (auto* obsolete = std::get_if<std::optional<PartitionMetadata>>(value)) {
        partition_metadata_.swap(*obsolete);
    } else if (auto* pattern = std::get_if<std::optional<ResolvedPattern>>(value)) {
        auto previous = patterns_.extract(record.name);
        if (pattern->has_value()) patterns_.emplace(record.name, std::move(**pattern));
        *pattern = previous.empty() ? std::nullopt : std::optional(std::move(previous.mapped()));
    } else {
        auto& m = members_[record.name];
        if (auto* metadata = std::get_if<std::optional<MemberMetadata>>(value)) {
            swap_part(m.metadata, m.has_metadata, *metadata);
        } else if (auto* target = std::get_if<std::optional<Target>>(value)) {
            swap_part(m.target, m.has_target, *target);
        } else {
            index(m.current, false);
            swap_part(m.current, m.has_current, std::get<std::optional<CurrentAssignment>>(*value));
            index(m.current, true);
        }
        if (!m.has_metadata && !m.has_target && !m.has_current) members_.erase(record.name);
    }
    return record;
}

void Group::replay(ConsumerRecord record) {
    // Part-way through a compacted log, two members may hold the same partition.
    held_.reset();
    apply(std::move(record));
}

void Group::write_value(const std::string& name, ConsumerRecord::Value value, Turn& turn) {
    ConsumerRecord record{id_, name, std::move(value)};
    auto encoded = encode(record);
    auto previous = encode(apply(std::move(record)));
    if (encoded != previous) turn.change(std::move(encoded), std::move(previous));
}

void Group::erase_member(const std::string& member_id, Turn& turn) {
    erase<CurrentAssignment>(member_id, turn);
    erase<Target>(member_id, turn);
    erase<MemberMetadata>(member_id, turn);
}

bool Group::is_vacant() const {
    return !epoch_ && !target_epoch_ && !partition_metadata_ && members_.empty() &&
           patterns_.empty();
}

std::vector<ConsumerRecord> Group::records() const {
    std::vector<ConsumerRecord> all;
    for (const auto& [id, m] : members_)
        if (m.has_metadata) all.push_back({id_, id, std::optional(m.metadata)});
    for (const auto& [pattern, resolved] : patterns_)
        all.push_back({id_, pattern, std::optional(resolved)});
    if (epoch_) all.push_back({id_, {}, epoch_});
    if (partition_metadata_) all.push_back({id_, {}, partition_metadata_});
    for (const auto& [id, m] : members_)
        if (m.has_target) all.push_back({id_, id, std::optional(m.target)});
    if (target_epoch_) all.push_back({id_, {}, target_epoch_});
    for (const auto& [id, m] : members_)
        if (m.has_current) all.push_back({id_, id, std::optional(m.current)});
    return all;
}

std::vector<Record> Group::tombstones() const {
    std::vector<Record> all;
    for (const auto& [id, m] : members_) all.push_back(tombstone_of<CurrentAssignment>(id_, id));
    for (const auto& [id, m] : members_) all.push_back(tombstone_of<Target>(id_, id));
    all.push_back(tombstone_of<TargetEpoch>(id_));
    for (const auto& [id, m] : members_) all.push_back(tombstone_of<MemberMetadata>(id_, id));
    for (const auto& [pattern, resolved] : patterns_)
        all.push_back(tombstone_of<ResolvedPattern>(id_, pattern));
    all.push_back(tombstone_of<PartitionMetadata>(id_));
    all.push_back(tombstone_of<GroupEpoch>(id_));
    return all;
}

void Group::index(const CurrentAssignment& current, bool held) {
    if (!held_) return;
    for (const auto* holdings : {&current.assigned, &current.revoking})
        for (const auto& partition : holdings->partitions) {
            if (held) held_->insert(partition);
            else held_->erase(partition);
        }
}

bool Group::is_held(const base::TopicPartition& partition) {
    if (held_) return held_->contains(partition);
    const auto& held = held_.emplace();
    for (const auto& [id, member] : members_) index(member.current, true);
    return held.contains(partition);
}

const Group::Entry* Group::static_member(const std::string& instance_id) const {
    const auto it = std::ranges::find_if(
        members_, [&](const Entry& e) { return e.second.metadata.instance_id == instance_id; });
    return it == members_.end() ? nullptr : &*it;
}

ErrorCode Group::check_member(const std::string& member_id,
                              const std::optional<std::string>& instance_id) const {
    const auto it = members_.find(member_id);
    if (it != members_.end() && (!instance_id || it->second.metadata.instance_id == instance_id))
        return ErrorCode::none;
    return instance_id && static_member(*instance_id) != nullptr ? ErrorCode::fenced_instance_id
                                                                 : ErrorCode::unknown_member_id;
}

const config::ConsumerGroupSettings& Group::settings() const {
    return cluster_->consumer_settings(id_);
}

}  // namespace groups::consumer
