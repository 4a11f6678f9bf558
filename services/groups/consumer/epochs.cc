// The group epoch, and the target assignment that follows it.
#include <algorithm>

#include "services/groups/assignment/assignor.h"
#include "services/groups/consumer/group.h"
#include "spdlog/fmt/fmt.h"

namespace groups::consumer {

namespace {

/// The time until the member's next heartbeat. One that is late has probably died, and releases its
/// partitions only when its session expires.
int64_t heartbeat_due_ms(const Member& member, Now now) {
    constexpr int64_t max_lateness_ms = 1'000;
    const bool late = now.instant > member.heartbeat_due + max_lateness_ms;
    return std::max<int64_t>((late ? member.session_deadline : member.heartbeat_due) - now.instant,
                             0);
}

}  // namespace

/// Raises the epoch if the subscribed topics have changed. Does nothing while the metadata has not.
void Group::refresh(Turn& turn) {
    const int64_t version = cluster_->version();
    if (std::exchange(seen_version_, version) == version) return;
    if (partition_metadata_) erase<PartitionMetadata>({}, turn);
    const auto epoch = epoch_.value_or(GroupEpoch{});
    if (epoch.metadata_hash != input_hash()) bump_epoch("subscribed topics changed", turn);
    else if (!epoch_) write({}, epoch, turn);
}

void Group::bump_epoch(std::string reason, Turn& turn) {
    write({}, GroupEpoch{epoch() + 1, input_hash()}, turn);
    rebalancing_ = !members_.empty();
    report(GroupEvent::preparing_rebalance, turn, std::move(reason));
}

void Group::report(GroupEvent::Kind kind, Turn& turn, std::string reason) const {
    turn.effects.events.push_back({kind, id_, epoch(), members_.size(), std::move(reason), type()});
}

void Group::report_if_stable(Turn& turn) {
    if (turn.changes.records.empty() || state() != State::stable) return;
    held_.reset();
    if (std::exchange(rebalancing_, false)) report(GroupEvent::stable, turn, problem());
}

void Group::remove(const std::vector<std::string>& member_ids, std::string_view why, Turn& turn) {
    if (member_ids.empty()) return;
    for (const auto& id : member_ids) {
        const std::string pattern = members_.at(id).metadata.pattern;
        erase_member(id, turn);
        forget_if_unused(pattern, turn);
    }
    const auto others =
        member_ids.size() == 1 ? "" : fmt::format(" and {} more", member_ids.size() - 1);
    bump_epoch(fmt::format("member {}{} {}", member_ids.front(), others, why), turn);
    if (!members_.empty()) return;
    // Without a timestamp, the next member does not wait for the assignment interval.
    write({}, TargetEpoch{.epoch = epoch()}, turn);
    held_.reset();
    report(GroupEvent::empty, turn);
}

/// The time until the next target may be computed.
int64_t Group::target_delay_ms(Now now) const {
    if (!target_epoch_ || target_epoch_->timestamp <= 0) return 0;
    // A timestamp in the future is from another clock, and must not delay the group.
    const int64_t age = now.wall - target_epoch_->timestamp;
    return age < 0 ? 0 : std::max<int64_t>(membership().assignment_interval_ms - age, 0);
}

/// The assignor that most members ask for; of equals, the first in the settings.
std::string_view Group::assignor() const {
    const auto& names = settings().assignors;
    return *std::ranges::max_element(names, {}, [this](const std::string& name) {
        return std::ranges::count_if(
            members_, [&](const Entry& e) { return e.second.metadata.assignor == name; });
    });
}

assignment::Output Group::assign(assignment::Input& input) const {
    return assignor() == "range" ? assignment::range(input) : assignment::uniform(input);
}

/// Called for each heartbeat and join. No member could learn of a target earlier, so there is no
/// timer for it.
void Group::update_target(const std::string& caller_id, Turn& turn) {
    if (assignment_epoch() >= epoch() || target_delay_ms(turn.now) > 0) return;
    assignment::Input input;
    const MemberMetadata* last = nullptr;
    std::vector<base::TopicId> topics;  // those of `last`
    for (const auto& [id, member] : members_) {
        const auto& m = member.metadata;
        if (last == nullptr || last->topics != m.topics || last->pattern != m.pattern) {
            topics.clear();
            for (const auto* names : {&m.topics, &pattern_topics(m)})
                for (const auto& name : *names)
                    if (const auto topic = cluster_->topic(name)) {
                        topics.push_back(topic->id);
                        input.partition_counts[topic->id] = topic->partitions;
                    }
            topics = sorted_set(std::move(topics));
            last = &m;
        }
        input.members.push_back({id, m.instance_id, topics, member.target.partitions,
                                 id == caller_id ? 0 : heartbeat_due_ms(member, turn.now)});
    }
    auto targets = assign(input);
    auto target = targets.begin();
    for (const auto& [id, member] : members_) {
        if (!member.has_target || member.target.partitions != *target)
            write(id, Target{std::move(*target)}, turn);
        ++target;
    }
    write({}, TargetEpoch{epoch(), turn.now.wall}, turn);
}

}  // namespace groups::consumer
