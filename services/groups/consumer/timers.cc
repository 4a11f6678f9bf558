// Sessions, rebalance timeouts and heartbeat intervals.
#include <algorithm>

#include "common/kafka/grpc_member.h"
#include "services/groups/consumer/group.h"
#include "services/groups/consumer/pattern_search.h"

namespace groups::consumer {

int32_t Group::session_timeout_ms(const Entry& entry) const {
    if (const auto& classic = entry.second.metadata.classic) return classic->session_timeout_ms;
    return kafka::is_grpc_member(entry.first) ? kafka::grpc_session_timeout_ms
                                              : membership().session_timeout_ms;
}

void Group::renew_session(Entry& entry, int32_t next_heartbeat_ms, Now now) {
    entry.second.heartbeat_due = now.instant + next_heartbeat_ms;
    entry.second.session_deadline = now.instant + session_timeout_ms(entry);
    wake_by(entry.second.session_deadline);
}

/// Does nothing if it is running.
void Group::start_rebalance_timer(Member& member, Now now) {
    if (member.rebalance_deadline != no_alarm) return;
    member.rebalance_deadline = now.instant + member.metadata.rebalance_timeout_ms;
    wake_by(member.rebalance_deadline);
}

/// A member that waits for something gets a short heartbeat interval. See docs/decisions/0038.
int32_t Group::next_interval_ms(Entry& entry, Now now) const {
    constexpr int64_t min_interval_ms = 100;
    constexpr int64_t waited_per_interval = 8;
    auto& member = entry.second;
    const int64_t normal = membership().heartbeat_interval_ms;
    // Kafka Streams waits two intervals for a missing source topic, and then stops.
    const bool awaits_user = !problem().empty() && !awaits_topics(member);
    if (!config_->short_heartbeat_intervals || awaits_user) return static_cast<int32_t>(normal);
    int64_t interval = normal;
    if (member.current.state == MemberState::unreleased || awaits_topics(member)) {
        member.waiting_since = std::min(member.waiting_since, now.instant);
        interval = (now.instant - member.waiting_since) / waited_per_interval;
    } else if (epoch() > assignment_epoch()) {
        member.waiting_since = now.instant;
        interval = target_delay_ms(now);
    } else if (std::exchange(member.waiting_since, no_alarm) != no_alarm) {
        // Waits tend to end together. Spread the heartbeats again, so that one is always due soon.
        interval = static_cast<int64_t>(hash_of(entry.first) % static_cast<uint64_t>(normal));
        member.spread_until = now.instant + interval;
    } else if (member.spread_until > now.instant + min_interval_ms) {
        // It acknowledges its new partitions at once, which must not undo that.
        interval = member.spread_until - now.instant;
    }
    return static_cast<int32_t>(std::min(std::max(interval, min_interval_ms), normal));
}

void Group::resume(Turn& turn) {
    for (auto& [id, member] : members_)
        member.session_deadline = member.rebalance_deadline = no_alarm;
    start_missing_timers(turn.now);
}

void Group::undone(Turn& turn) {
    seen_version_ = -1;
    // The result of any search may have been lost.
    search_.reset();
    std::erase_if(pattern_checks_, [this](const auto& check) { return !is_in_use(check.first); });
    for (auto& [pattern, check] : pattern_checks_) check.topic_set.reset();
    start_missing_timers(turn.now);
}

void Group::start_missing_timers(Now now) {
    rebalancing_ = !is_empty() && state() != State::stable;
    for (auto& entry : members_) {
        auto& member = entry.second;
        if (member.session_deadline == no_alarm)
            renew_session(entry, membership().heartbeat_interval_ms, now);
        if (member.current.state == MemberState::unrevoked) start_rebalance_timer(member, now);
        else member.rebalance_deadline = no_alarm;
    }
}

/// Removes the members whose deadline has passed, but no more than fit in a batch.
void Group::expire(base::InstantMs Member::*deadline, std::string_view why, Turn& turn) {
    constexpr size_t max_tombstones = 4, tombstone_overhead = 48;
    std::vector<std::string> expired;
    size_t bytes = 0;
    for (const auto& [id, member] : members_) {
        if (member.*deadline > turn.now.instant) continue;
        bytes += max_tombstones * (id_.size() + id.size() + tombstone_overhead) +
                 member.metadata.pattern.size();
        if (!expired.empty() && bytes > static_cast<size_t>(config_->max_batch_bytes) / 2) break;
        expired.push_back(id);
    }
    remove(expired, why, turn);
}

void Group::tick(Turn& turn) {
    if (turn.now.instant < alarm_) return;
    // One change a turn. If more is due, so is the alarm.
    const auto unchanged = [&turn] { return turn.changes.records.empty(); };
    expire(&Member::session_deadline, "removed, session expired", turn);
    if (unchanged())
        expire(&Member::rebalance_deadline, "removed, rebalance timeout expired", turn);
    if (unchanged() && search_ && continue_search(turn)) bump_epoch(pattern_matches_changed, turn);
    alarm_ = search_ ? turn.now.instant + 1 : no_alarm;
    for (const auto& [id, member] : members_)
        wake_by(std::min(member.session_deadline, member.rebalance_deadline));
}

}  // namespace groups::consumer
