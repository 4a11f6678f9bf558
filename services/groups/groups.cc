#include "services/groups/groups.h"

#include <algorithm>

namespace groups {

using kafka::ErrorCode;

void Groups::replay(AnyRecord record, Now now) {
    if (auto* offset = std::get_if<OffsetRecord>(&record)) {
        offsets_.replay(offset->key, std::move(offset->value), offset->producer);
        offsets_changed(offset->key.group, now);
    } else if (const auto* end = std::get_if<TransactionEnd>(&record)) {
        transaction_ended(*end, now);
    } else if (auto* group = std::get_if<GroupRecord>(&record)) {
        if (!group->value && find_classic(group->key.group) == nullptr) return;
        erase(group->key.group);
        if (!group->value) return keep_group_of_offsets(group->key.group, now);
        AnyGroup restored(classic::Group(group->key.group, *config_, *group->value, now));
        const auto it = groups_.emplace(group->key.group, Entry{std::move(restored)}).first;
        set_alarm(it->first, it->second, it->second.group.alarm());
    } else if (auto* consumer = std::get_if<consumer::ConsumerRecord>(&record)) {
        replay_into<consumer::Group>(std::move(*consumer), now);
    } else if (auto* share = std::get_if<share::ShareRecord>(&record)) {
        replay_into<share::Group>(std::move(*share), now);
    } else if (auto* streams = std::get_if<streams::StreamsRecord>(&record)) {
        replay_into<streams::Group>(std::move(*streams), now);
    }
}

base::KeyRange Groups::next_range(const std::string& from) const {
    return offsets_.narrowed(base::next_range(groups_, from, max_groups_in_a_turn),
                             max_positions_in_a_turn);
}

std::vector<std::string> Groups::ids_in(const base::KeyRange& range) const {
    std::vector<std::string> ids;
    for (const auto& [id, entry] : base::entries_in(groups_, range)) ids.push_back(id);
    return ids;
}

Effects Groups::loaded(Now now, const base::KeyRange& range) {
    Turn turn(now, last_write_);
    for (const auto& id : ids_in(range)) {
        groups_.at(id).group.resume(turn);
        settle(id, turn);
    }
    return std::move(turn.effects);
}

AnyGroup& Groups::add(const std::string& id, Now now) {
    const auto it = groups_.find(id);
    if (it != groups_.end()) return it->second.group;
    // A deleted group whose tombstone is on its way: should that fail, its generation must not come
    // after a lower one in the log.
    int32_t generation = 0;
    for (const auto& [write, waiting] : waiting_)
        if (waiting.removed && waiting.group == id)
            generation = std::max(generation, waiting.removed->generation());
    return groups_.emplace(id, Entry{AnyGroup(classic::Group(id, *config_, now.wall, generation))})
        .first->second.group;
}

const AnyGroup* Groups::find(const std::string& id) const {
    const auto it = groups_.find(id);
    return it == groups_.end() ? nullptr : &it->second.group;
}

std::optional<AnyGroup> Groups::replace(const std::string& id, AnyGroup group) {
    auto previous = take(id);
    groups_.emplace(id, Entry{std::move(group)});
    return previous;
}

std::string Groups::not_found_message(const std::string& id, std::string_view type) const {
    if (!groups_.contains(id)) return "Group " + id + " not found.";
    return "Group " + id + " is not a " + std::string(type) + " group.";
}

ErrorCode Groups::check_creation(const std::string& id, Now now) const {
    if (lacks_memory_for(id, now)) return ErrorCode::coordinator_not_available;
    // A write in flight may fail, and the group that it belongs to must then be there.
    const auto* classic = find_classic(id);
    const bool busy = (classic != nullptr && classic->writing()) ||
                      std::ranges::any_of(waiting_, [&](const auto& write) {
                          return write.second.removed && write.second.group == id;
                      });
    if (busy) return ErrorCode::coordinator_load_in_progress;
    const bool full = !groups_.contains(id) && groups_.size() >= config_->max_groups;
    return full ? ErrorCode::group_max_size_reached : ErrorCode::none;
}

void Groups::set_alarm(const std::string& id, Entry& entry, base::InstantMs alarm) {
    if (entry.alarm == alarm) return;
    if (entry.alarm != no_alarm) alarms_.erase({entry.alarm, id});
    if (alarm != no_alarm) alarms_.emplace(alarm, id);
    entry.alarm = alarm;
}

void Groups::erase(const std::string& id) {
    const auto it = groups_.find(id);
    if (it == groups_.end()) return;
    set_alarm(id, it->second, no_alarm);
    unsettled_.erase(id);
    groups_.erase(it);
}

std::optional<AnyGroup> Groups::take(const std::string& id) {
    const auto it = groups_.find(id);
    if (it == groups_.end()) return std::nullopt;
    std::optional<AnyGroup> group = std::move(it->second.group);
    erase(id);
    return group;
}

void Groups::settle(const std::string& id, Turn& turn) {
    // Backwards, up to the writes of the group that was settled before in this turn.
    const auto& writes = turn.effects.writes;
    for (auto write = writes.rbegin(); write != writes.rend(); ++write)
        if (!waiting_.contains(write->id) && !owners_.try_emplace(write->id, id).second) break;
    const auto it = groups_.find(id);
    if (it == groups_.end()) return;
    const auto& group = it->second.group;
    if (group.is_placeholder() && !offsets_.any_of(id)) return erase(id);
    set_alarm(id, it->second, is_stalled(id) ? no_alarm : group.alarm());
    if (group.is_settled()) unsettled_.erase(id);
    else unsettled_.insert(id);
}

void Groups::keep_group_of_offsets(const std::string& id, Now now) {
    if (!groups_.contains(id) && offsets_.any_of(id)) add(id, now);
}

void Groups::offsets_changed(const std::string& id, Now now) {
    // Whoever follows the log for long must not keep the names of all that ever was.
    const auto* known = find(id);
    if (known != nullptr && known->is_placeholder() && !known->protocol_type() &&
        !offsets_.any_of(id))
        return erase(id);
    keep_group_of_offsets(id, now);
}

void Groups::transaction_ended(const TransactionEnd& end, Now now) {
    for (const auto& group : offsets_.end_transaction(end.producer, end.committed))
        offsets_changed(group, now);
}

Effects Groups::persisted(Now now, WriteId id, ErrorCode error) {
    Turn turn(now, last_write_);
    offsets_.finish(id, error == ErrorCode::none);
    if (auto owner = owners_.extract(id); !owner.empty()) {
        const auto journal = journals_.find(owner.mapped());
        const auto it = groups_.find(owner.mapped());
        if (journal != journals_.end() && journal->second.write == id)
            journal_persisted(owner.mapped(), error, turn);
        else if (it != groups_.end()) it->second.group.persisted(id, error, turn);
        // A group that is being deleted comes back if that fails, and must not still await this.
        for (auto& [write, waiting] : waiting_)
            if (waiting.removed && waiting.group == owner.mapped())
                waiting.removed->persisted(id, error, turn);
        settle(owner.mapped(), turn);
    }
    auto node = waiting_.extract(id);
    if (node.empty()) return std::move(turn.effects);
    auto& waiting = node.mapped();
    if (error != ErrorCode::none) {
        // Only a classic group that has had a member overwrites the deleted group's record. One
        // without a protocol type writes none, and would be forgotten while the log has the old.
        const auto* successor = find(waiting.group);
        if (waiting.removed && (successor == nullptr || !successor->protocol_type() ||
                                !std::holds_alternative<classic::Group>(waiting.removed->kind())))
            replace(waiting.group, *std::move(waiting.removed));
        refuse_all(waiting.response, answer_for_failed_write(error));
    } else if (waiting.end) {
        transaction_ended(*waiting.end, now);
    }
    keep_group_of_offsets(waiting.group, now);
    turn.answer(waiting.request, std::move(waiting.response));
    settle(waiting.group, turn);
    return std::move(turn.effects);
}

Effects Groups::tick(Now now) {
    Effects effects;
    for (size_t left = max_groups_in_a_turn; left > 0 && alarm() <= now.instant; --left) {
        const std::string id = alarms_.begin()->second;
        Turn turn(now, last_write_);
        groups_.at(id).group.tick(turn);
        stage(id, turn);
        append(effects, std::move(turn.effects));
        if (turn.exhausted) break;
    }
    return effects;
}

Effects Groups::end(Now now, ErrorCode why) {
    Turn turn(now, last_write_);
    for (const auto& id : unsettled_) groups_.at(id).group.end(why, turn);
    for (auto& [id, waiting] : waiting_) {
        refuse_all(waiting.response, why);
        turn.answer(waiting.request, std::move(waiting.response));
    }
    for (auto& [id, journal] : journals_)
        for (auto& step : journal.steps) refuse_held(step, why, turn);
    turn.effects.writes.clear();
    return std::move(turn.effects);
}

kafka::DescribeGroupsResponse::DescribedGroup Groups::describe(const std::string& id,
                                                               int16_t version,
                                                               bool as_classic) const {
    if (const auto* group = find_classic(id)) return group->describe();
    if (const auto* group = find_consumer(id);
        as_classic && group != nullptr && group->passes_as_classic())
        return group->describe_as_classic();
    kafka::DescribeGroupsResponse::DescribedGroup missing;
    missing.group_id = id;
    missing.group_state = "Dead";
    if (version >= 6) {
        missing.error_code = ErrorCode::group_id_not_found;
        missing.error_message = not_found_message(id, "classic");
    }
    return missing;
}

std::map<std::pair<std::string_view, std::string_view>, size_t> Groups::counts() const {
    std::map<std::pair<std::string_view, std::string_view>, size_t> counts;
    for (const auto& [id, entry] : groups_)
        ++counts[{entry.group.type_name(), entry.group.state_name()}];
    return counts;
}

std::vector<kafka::ListGroupsResponse::ListedGroup> Groups::list(
    const kafka::ListGroupsRequest& request, const base::KeyRange& range) const {
    auto same = [](std::string_view a, std::string_view b) {
        return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                          [](char x, char y) { return std::tolower(x) == std::tolower(y); });
    };
    auto wanted = [&](const std::vector<std::string>& filter, std::string_view value) {
        return filter.empty() || std::any_of(filter.begin(), filter.end(),
                                             [&](const std::string& f) { return same(f, value); });
    };
    std::vector<kafka::ListGroupsResponse::ListedGroup> listed;
    for (const auto& [id, entry] : base::entries_in(groups_, range)) {
        if (!wanted(request.types_filter, entry.group.type_name())) continue;
        if (!wanted(request.states_filter, entry.group.state_name())) continue;
        kafka::ListGroupsResponse::ListedGroup one;
        one.group_id = id;
        one.protocol_type = entry.group.protocol_type().value_or("");
        one.group_state = entry.group.state_name();
        one.group_type = entry.group.type_name();
        listed.push_back(std::move(one));
    }
    return listed;
}

}  // namespace groups
