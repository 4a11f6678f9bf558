#include "services/groups/sim/removals.h"

#include <algorithm>

namespace groups::sim {

const consumer::Group::Members* assigned_members(const Groups& groups,
                                                 const std::string& group_id) {
    if (const auto* group = groups.find_consumer(group_id)) return &group->members();
    if (const auto* group = groups.find_share(group_id)) return &group->members();
    if (const auto* group = groups.find_streams(group_id)) return &group->members();
    return nullptr;
}

void Removals::heard_from(const std::string& member, base::InstantMs at) {
    auto& session = timers_[member].session;
    session = std::max(session, at);
}

void Removals::joining(const std::string& member, RequestId request, base::InstantMs now) {
    auto& timers = timers_[member];
    timers.last_join = request;
    timers.rebalance = timers.rebalance.value_or(now);
}

void Removals::synced(const std::string& member, RequestId request) {
    auto& timers = timers_[member];
    if (request > timers.last_join) timers.rebalance.reset();
}

void Removals::upgrading(const classic::Group& group) {
    for (const auto& [id, m] : group.members())
        members_[id] = {m.instance_id, true, false, m.session_timeout_ms, m.rebalance_timeout_ms};
}

void Removals::restart() {
    members_.clear();
    timers_.clear();
}

bool Removals::has_reason(const std::string& member, const Seen& seen, base::InstantMs now) {
    if (undoing_ || cause_.leaves == member) return true;
    if (seen.instance_id && cause_.displaces_instance == seen.instance_id)
        return cause_.classic || seen.classic || seen.away;
    const auto& timers = timers_[member];
    return now >= timers.session + seen.session_timeout_ms ||
           (timers.rebalance && now >= *timers.rebalance + seen.rebalance_timeout_ms);
}

void Removals::see(const consumer::Group::Members& members, int32_t assignment_epoch,
                   int32_t session_timeout_ms, base::InstantMs now) {
    for (const auto& [id, member] : members) {
        const auto& m = member.metadata;
        const auto& current = member.current;
        const auto [seen, is_new] = members_.try_emplace(id);
        seen->second = {m.instance_id, m.classic.has_value(), current.epoch == consumer::away_epoch,
                        m.classic ? m.classic->session_timeout_ms : session_timeout_ms,
                        m.rebalance_timeout_ms};
        auto& timers = timers_[id];
        if (is_new && !undoing_) timers.session = now;
        const bool behind =
            current.state != consumer::MemberState::stable || current.epoch != assignment_epoch;
        const bool holds_up = m.classic ? behind || (is_new && cause_.classic)
                                        : current.state == consumer::MemberState::unrevoked;
        if (holds_up) timers.rebalance = timers.rebalance.value_or(now);
        else if (!m.classic) timers.rebalance.reset();
    }
}

base::Result<std::vector<std::string>> Removals::observe(const Groups& groups,
                                                         const std::string& group_id,
                                                         int32_t session_timeout_ms,
                                                         base::InstantMs now) {
    const auto* consumers = groups.find_consumer(group_id);
    const auto* members = assigned_members(groups, group_id);
    const auto* classic = groups.find_classic(group_id);
    std::vector<std::string> removed;
    for (const auto& [id, seen] : members_) {
        if (members != nullptr && members->contains(id)) continue;
        if (classic != nullptr && classic->members().contains(id)) continue;
        if (!has_reason(id, seen, now)) return base::invalid(id + " was removed without a reason");
        removed.push_back(id);
    }
    for (const auto& id : removed) members_.erase(id);
    if (members == nullptr) members_.clear();
    else
        see(*members, consumers == nullptr ? 0 : consumers->assignment_epoch(), session_timeout_ms,
            now);
    cause_ = {};
    undoing_ = false;
    return removed;
}

}  // namespace groups::sim
