// The offsets of topics that are deleted and undeleted: see parked_name().
#include "services/groups/groups.h"

namespace groups {

std::map<OffsetKey, const OffsetCommitValue*> Groups::unparked_offsets(
    const std::string& group) const {
    std::map<OffsetKey, const OffsetCommitValue*> out;
    const auto& all = offsets_.durable();
    for (auto it = all.lower_bound({group, std::string(parked_prefix)});
         it != all.end() && it->first.group == group && is_parked(it->first); ++it)
        if (const auto topic = cluster_->topic(it->second.topic_id))
            out[{group, std::string(topic->name), it->first.partition}] = &it->second;
    return out;
}

std::optional<Offsets::Change> Groups::displaced_offset(const OffsetKey& key,
                                                        const base::TopicId& topic) const {
    const OffsetCommitValue* old = offsets_.find(key);
    if (old == nullptr || topic.is_zero() || old->topic_id == topic ||
        !cluster_->live_or_deleted_topic(old->topic_id))
        return std::nullopt;
    return Offsets::Change{{key.group, parked_name(old->topic_id), key.partition}, *old};
}

Effects Groups::relocate(Now now, const NewHome& new_home, const base::KeyRange& range) {
    Turn turn(now, last_write_);
    const auto moves = [&](const OffsetKey& key, const OffsetCommitValue& value) {
        return new_home(key, value).has_value();
    };
    for (const auto& from : offsets_.keys_where(moves, range)) {
        if (offsets_.changing(from)) continue;
        OffsetCommitValue value = *offsets_.find(from);
        const Home home = *new_home(from, value);
        value.topic_id = home.id;
        const OffsetKey to{from.group, home.name, from.partition};
        const auto* occupant = is_parked(to) ? nullptr : offsets_.find(to);
        if (offsets_.changing(to) || (occupant != nullptr && moves(to, *occupant))) continue;

        std::vector<Record> records{tombstone(from)};
        std::vector<Offsets::Change> changes{{from, std::nullopt}};
        if (occupant == nullptr || occupant->topic_id != home.id) {
            records.push_back(to_record(to, value));
            changes.push_back({to, std::move(value)});
        }
        const WriteId write = turn.write(std::move(records));
        offsets_.start(write, std::move(changes));
        waiting_.emplace(write, Waiting{0, {}, from.group, {}});
    }
    return std::move(turn.effects);
}

}  // namespace groups
