#include "services/groups/sim/ghost.h"

#include <algorithm>

#include "common/kafka/consumer_assignment.h"

namespace groups::sim {

std::optional<AnyRecord> read(const Entry& entry) {
    if (entry.committed) return TransactionEnd{entry.producer, *entry.committed};
    const auto& [key, value] = entry.record;
    auto parsed = parse(key, value ? std::optional<base::View>(*value) : std::nullopt);
    if (!parsed.ok()) return std::nullopt;
    if (auto* offset = std::get_if<OffsetRecord>(&*parsed)) offset->producer = entry.producer;
    return *std::move(parsed);
}

bool Ghost::counts(const OffsetKey& key, const Pending& pending) const {
    const auto held = written_at_.find(key);
    return held == written_at_.end() || pending.at > held->second;
}

bool Ghost::unstable(const OffsetKey& key) const {
    return std::ranges::any_of(pending_, [&](const auto& of_producer) {
        const auto it = of_producer.second.find(key);
        return it != of_producer.second.end() && counts(key, it->second);
    });
}

void Ghost::durable_offset(const OffsetRecord& record) {
    const auto& [key, value, producer] = record;
    if (value) commits_.insert({key, value->offset});
    if (value && producer.value >= 0) {
        pending_[producer][key] = {*value, records_};
    } else if (value) {
        offsets_[key] = *value;
        written_at_[key] = records_;
    } else {
        offsets_.erase(key);
        written_at_.erase(key);
        for (auto& [id, positions] : pending_) positions.erase(key);
    }
}

void Ghost::end_transaction(const TransactionEnd& end) {
    const auto node = pending_.extract(end.producer);
    if (node.empty() || !end.committed) return;
    for (const auto& [key, pending] : node.mapped()) {
        if (!counts(key, pending)) continue;
        offsets_[key] = pending.value;
        written_at_[key] = pending.at;
    }
}

Ghost::Broken Ghost::durable(const Entry& entry) {
    ++records_;
    const auto parsed = read(entry);
    if (!parsed) return "a record that can't be read back";
    if (const auto* end = std::get_if<TransactionEnd>(&*parsed)) {
        end_transaction(*end);
        return {};
    }
    if (const auto* offset = std::get_if<OffsetRecord>(&*parsed)) {
        durable_offset(*offset);
        return {};
    }
    const auto* group = std::get_if<GroupRecord>(&*parsed);
    if (group == nullptr) return {};
    if (group->value) return durable_group(group->key.group, *group->value);
    groups_.erase(group->key.group);
    lives_.erase(group->key.group);
    return {};
}

Ghost::Broken Ghost::durable_group(const std::string& id, const GroupMetadataValue& value) {
    auto& life = lives_[id];
    if (value.generation < life.generation)
        return id + ": generation " + std::to_string(value.generation) + " after " +
               std::to_string(life.generation);
    life.generation = value.generation;
    std::set<std::pair<std::string, base::PartitionIndex>> owned;
    for (const auto& m : value.members) {
        const auto [it, fresh] =
            life.assignments.try_emplace({value.generation, m.member_id}, m.assignment);
        if (!fresh && it->second != m.assignment)
            return id + ": two assignments of " + m.member_id + " in one generation";
        for (const auto& partition : kafka::assigned_partitions(m.assignment))
            if (!owned.insert(partition).second)
                return id + ": partition " + std::to_string(partition.second) +
                       " has two owners in generation " + std::to_string(value.generation);
    }
    groups_[id] = value;
    return {};
}

Ghost::Broken Ghost::check_offsets(const Groups& groups) const {
    for (const auto& [producer, positions] : pending_)
        for (const auto& [key, pending] : positions)
            if (counts(key, pending) && !groups.offsets().unstable(key))
                return key.group + ": a position is told as stable that a transaction may change";
    for (const auto& [key, entries] : groups.offsets().pending().all())
        if (!unstable(key)) return key.group + ": a position waits for a transaction for nothing";
    if (groups.offsets().durable() == offsets_) return {};
    for (const auto& [key, value] : offsets_) {
        const auto* seen = groups.offsets().find(key);
        const auto what = key.group + " " + key.topic + "-" + std::to_string(key.partition);
        if (seen == nullptr) return "the durable position of " + what + " is not seen";
        if (!(*seen == value))
            return what + " is at " + std::to_string(seen->offset) + ", the log says " +
                   std::to_string(value.offset);
    }
    return "a position is seen that the log does not hold";
}

Ghost::Broken Ghost::check_groups(const Groups& groups) const {
    for (const auto& [id, value] : groups_) {
        const auto* group = groups.find_classic(id);
        if (group == nullptr || group->state() != classic::Group::State::stable || group->writing())
            continue;
        if (group->generation() != value.generation)
            return id + ": stable in generation " + std::to_string(group->generation()) +
                   ", the log has " + std::to_string(value.generation);
        auto live = group->metadata(group->assignments());
        if (live.members.size() != value.members.size())
            return id + ": other members than in the log";
        for (size_t i = 0; i < live.members.size(); ++i)
            if (live.members[i].member_id != value.members[i].member_id ||
                live.members[i].assignment != value.members[i].assignment)
                return id + ": member " + live.members[i].member_id + " is not as in the log";
    }
    return {};
}

Ghost::Broken Ghost::check_loaded(const Groups& groups) const {
    if (auto broken = check_offsets(groups)) return broken;
    for (const auto& [id, value] : groups_) {
        const auto* group = groups.find_classic(id);
        if (group == nullptr) return id + ": forgotten by the failover";
        auto live = group->metadata(group->assignments());
        live.current_state_timestamp = value.current_state_timestamp;
        if (!(live == value)) return id + ": not as the log has it";
    }
    for (const auto& [key, value] : offsets_)
        if (groups.find(key.group) == nullptr)
            return key.group + ": has positions but is not there";
    for (const auto& [producer, positions] : pending_)
        for (const auto& [key, pending] : positions)
            if (groups.find(key.group) == nullptr)
                return key.group + ": has pending positions but is not there";
    return {};
}

bool Ghost::assigned(const std::string& group, int32_t generation, const std::string& member,
                     const base::Bytes& assignment) const {
    const auto life = lives_.find(group);
    if (life == lives_.end()) return false;
    const auto it = life->second.assignments.find({generation, member});
    return it != life->second.assignments.end() && it->second == assignment;
}

bool Ghost::member(const std::string& group, const std::string& member) const {
    const auto it = groups_.find(group);
    if (it == groups_.end()) return false;
    for (const auto& m : it->second.members)
        if (m.member_id == member) return true;
    return false;
}

}  // namespace groups::sim
