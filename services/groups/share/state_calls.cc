// The initialization and deletion of the state of a group's partitions. The group first records
// its intent, then hands out a call, and records the call's results when they are reported.
#include <algorithm>
#include <iterator>
#include <set>

#include "services/groups/share/group.h"

namespace groups::share {

using kafka::ErrorCode;

namespace {

PartitionSet united(const PartitionSet& a, const PartitionSet& b) {
    PartitionSet both;
    std::ranges::set_union(a, b, std::back_inserter(both));
    return both;
}

template <class Predicate>
void erase_topics(PartitionSet& partitions, Predicate erased) {
    std::erase_if(partitions, [&](const auto& partition) { return erased(partition.topic); });
}

std::set<base::TopicId> failed_topics(const StateCall& call) {
    std::set<base::TopicId> failed;
    for (const auto& p : call.partitions)
        if (p.error != ErrorCode::none) failed.insert(p.partition.topic);
    return failed;
}

/// As in Kafka, share.auto.offset.reset applies only to a topic that is new to the group. A
/// partition that is added later is read from its start, so that none of its records is skipped.
base::Offset initial_offset(const StatePartitions& state, const base::TopicId& topic) {
    const auto first = std::ranges::lower_bound(state.initialized, base::TopicPartition{topic, 0});
    return first != state.initialized.end() && first->topic == topic ? 0 : -1;
}

/// Returns whether any partition has become usable.
bool note_initialized(StatePartitions& state, const StateCall& call) {
    const auto failed = failed_topics(call);
    PartitionSet done;
    // A new topic counts only as a whole, or the retry would take the rest for added partitions.
    for (const auto& p : call.partitions)
        if (p.start_offset < 0 ? !failed.contains(p.partition.topic) : p.error == ErrorCode::none)
            done.push_back(p.partition);
    const size_t before = state.initialized.size();
    // One that has failed stays listed, as its state may exist nevertheless.
    std::erase_if(state.initializing, [&](const auto& partition) { return has(done, partition); });
    state.initialized = united(state.initialized, done);
    return state.initialized.size() > before;
}

void note_removed(StatePartitions& state, const StateCall& call) {
    std::set<base::TopicId> removed;
    for (const auto& p : call.partitions) removed.insert(p.partition.topic);
    for (const auto& topic : failed_topics(call)) removed.erase(topic);
    std::erase_if(state.deleting, [&](const auto& topic) { return removed.contains(topic); });
}

}  // namespace

const StatePartitions& Group::state_partitions() const {
    static const StatePartitions none;
    return state_ ? *state_ : none;
}

int32_t Group::initialized_count(const base::TopicId& topic) const {
    const auto& initialized = state_partitions().initialized;
    base::TopicPartition next{topic, 0};
    auto it = std::ranges::lower_bound(initialized, next);
    for (; it != initialized.end() && *it == next; ++it) ++next.index;
    return next.index;
}

bool Group::is_fully_initialized() const {
    return initialized_at_ == std::pair(cluster().version(), epoch());
}

void Group::write_state(StatePartitions next, Turn& turn) {
    next.names.clear();
    const auto is_deleted = [&](const base::TopicId& id) {
        if (next.names.contains(id)) return false;
        const auto topic = cluster().live_or_deleted_topic(id);
        if (topic) next.names.emplace(id, topic->name);
        return !topic;
    };
    erase_topics(next.initializing, is_deleted);
    erase_topics(next.initialized, is_deleted);
    std::erase_if(next.deleting, is_deleted);
    if (next == state_partitions()) return;
    auto previous = to_record(ShareRecord{id(), {}, std::exchange(state_, std::move(next))});
    turn.change(to_record(ShareRecord{id(), {}, state_}), std::move(previous));
}

StateCall Group::start_call(StateCall::Kind kind, std::vector<StateCall::Partition> partitions,
                            Now now) {
    call_ = {kind, epoch(),
             now.instant + cluster().share_settings(id()).initialize_retry_interval_ms};
    return {.group_id = id(), .kind = kind, .epoch = epoch(), .partitions = std::move(partitions)};
}

StateCall Group::start_initializing(std::vector<StateCall::Partition> partitions, Turn& turn) {
    auto next = state_partitions();
    PartitionSet added;
    for (const auto& p : partitions) {
        added.push_back(p.partition);
        std::erase(next.deleting, p.partition.topic);
    }
    next.initializing = united(next.initializing, added);
    write_state(std::move(next), turn);
    return start_call(StateCall::Kind::initialize, std::move(partitions), turn.now);
}

StateCall Group::initialize_subscribed(bool epoch_is_new, Turn& turn) {
    if (is_fully_initialized() || is_calling(turn.now) || turn.now.instant < retry_at_) return {};
    std::vector<StateCall::Partition> missing;
    for (const auto& name : subscribed_topics())
        if (const auto topic = cluster().topic(name))
            for (auto index = initialized_count(topic->id); index < topic->partitions; ++index)
                if (!has(state_partitions().initialized, {topic->id, index}))
                    missing.push_back(
                        {{topic->id, index}, initial_offset(state_partitions(), topic->id)});
    if (missing.empty()) {
        write_state(state_partitions(), turn);
        initialized_at_ = {cluster().version(), epoch()};
        return {};
    }
    std::ranges::sort(missing, {}, &StateCall::Partition::partition);
    // A call needs an epoch of its own. Being committed first, it also proves that this coordinator
    // has not been replaced.
    if (!epoch_is_new) bump_epoch("initializing share partitions", turn);
    return start_initializing(std::move(missing), turn);
}

std::optional<StateCall> Group::check_offsets_request(Now now) const {
    if (!is_empty())
        return StateCall::rejected(ErrorCode::non_empty_group,
                                   "Group " + id() + " has members. Stop them first.");
    if (is_calling(now))
        return StateCall::rejected(ErrorCode::coordinator_load_in_progress,
                                   "The group's offsets are being changed. Try again.");
    return std::nullopt;
}

void Group::bump_empty_group(Turn& turn) {
    write({}, consumer::GroupEpoch{.epoch = epoch() + 1}, turn);
    write({}, consumer::TargetEpoch{.epoch = epoch()}, turn);
}

StateCall Group::alter_offsets(const OffsetsChange& change, Turn& turn) {
    if (auto rejection = check_offsets_request(turn.now)) return *std::move(rejection);
    if (change.partitions.empty()) return {};
    bump_empty_group(turn);
    return start_initializing(change.partitions, turn);
}

StateCall Group::delete_offsets(const OffsetsDeletion& deletion, Turn& turn) {
    if (auto rejection = check_offsets_request(turn.now)) return *std::move(rejection);
    const auto requested = sorted_set(deletion.topics.value_or(std::vector<base::TopicId>()));
    const auto is_requested = [&](const base::TopicId& topic) {
        return !deletion.topics || std::ranges::binary_search(requested, topic);
    };
    auto next = state_partitions();
    std::vector<StateCall::Partition> partitions;
    for (const auto& [topic_id, name] : next.names) {
        const auto topic =
            is_requested(topic_id) ? cluster().live_or_deleted_topic(topic_id) : std::nullopt;
        if (!topic) continue;
        next.deleting.push_back(topic_id);
        // All of them: the record does not list those that an earlier deletion has left behind.
        for (int32_t index = 0; index < topic->partitions; ++index)
            partitions.push_back({{topic_id, index}});
    }
    next.deleting = sorted_set(std::move(next.deleting));
    erase_topics(next.initializing, is_requested);
    erase_topics(next.initialized, is_requested);
    write_state(std::move(next), turn);
    if (partitions.empty()) return {};
    bump_empty_group(turn);
    return start_call(StateCall::Kind::remove, std::move(partitions), turn.now);
}

StateCall Group::finish(StateCall call, Turn& turn) {
    constexpr int64_t retry_backoff_ms = 500;
    if (!call_ || call_->epoch != call.epoch || call_->kind != call.kind)
        return StateCall::rejected(ErrorCode::coordinator_not_available);
    call_.reset();
    auto next = state_partitions();
    bool assignable = false;
    if (call.kind == StateCall::Kind::remove) note_removed(next, call);
    else assignable = note_initialized(next, call);
    write_state(std::move(next), turn);
    if (assignable && !is_empty()) bump_epoch("share partitions initialized", turn);
    if (!failed_topics(call).empty()) retry_at_ = turn.now.instant + retry_backoff_ms;
    return call;
}

}  // namespace groups::share
