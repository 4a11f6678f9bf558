// The topics that members subscribe to, by name or by pattern.
#include <algorithm>

#include "services/groups/consumer/group.h"
#include "services/groups/consumer/pattern_search.h"

namespace groups::consumer {

const std::vector<std::string>& Group::pattern_topics(const MemberMetadata& metadata) const {
    static const std::vector<std::string> none;
    const auto it = patterns_.find(metadata.pattern);
    return it == patterns_.end() ? none : it->second.topics;
}

bool Group::awaits_pattern(const Member& member) const {
    return !member.metadata.pattern.empty() && !patterns_.contains(member.metadata.pattern);
}

bool Group::subscribes(const MemberMetadata& metadata, std::string_view topic) const {
    const auto& matches = pattern_topics(metadata);
    return std::binary_search(metadata.topics.begin(), metadata.topics.end(), topic) ||
           std::binary_search(matches.begin(), matches.end(), topic);
}

bool Group::subscribed_to(const std::string& topic) const {
    return std::ranges::any_of(
        members_, [&](const Entry& e) { return subscribes(e.second.metadata, topic); });
}

std::set<std::string_view> Group::subscribed_topics() const {
    std::set<std::string_view> topics;
    const std::vector<std::string>* last = nullptr;
    for (const auto& [id, member] : members_) {
        const auto& names = member.metadata.topics;
        if (last == nullptr || *last != names) topics.insert(names.begin(), names.end());
        last = &names;
    }
    for (const auto& [pattern, resolved] : patterns_)
        topics.insert(resolved.topics.begin(), resolved.topics.end());
    return topics;
}

bool Group::is_in_use(const std::string& pattern) const {
    return std::ranges::any_of(
        members_, [&](const Entry& e) { return e.second.metadata.pattern == pattern; });
}

void Group::forget_if_unused(const std::string& pattern, Turn& turn) {
    if (pattern.empty() || is_in_use(pattern)) return;
    erase<ResolvedPattern>(pattern, turn);
    pattern_checks_.erase(pattern);
    if (search_ && search_->pattern() == pattern) search_.reset();
}

/// Starts a search if the pattern is new or its matches may be stale, with the permissions of a
/// member that subscribes to it. Returns whether its matches have changed.
bool Group::resolve(const std::string& pattern, const Caller& caller, Turn& turn) {
    constexpr int64_t min_refresh_interval_ms = 10'000;  // as in Kafka
    if (pattern.empty() || search_) return false;
    if (const auto it = pattern_checks_.find(pattern); it != pattern_checks_.end()) {
        const int64_t age = turn.now.instant - it->second.at;
        if (age < min_refresh_interval_ms || (age < settings().regex_refresh_interval_ms &&
                                              it->second.topic_set == cluster_->topic_set_hash()))
            return false;
    }
    pattern_checks_[pattern] = {turn.now.instant, cluster_->topic_set_hash()};
    search_ = std::make_shared<PatternSearch>(pattern, caller.may_describe);
    return continue_search(turn);
}

/// Returns whether the search has ended with other matches than before.
bool Group::continue_search(Turn& turn) {
    turn.exhausted = true;
    if (!search_->step(*cluster_)) {
        wake_by(turn.now.instant + 1);
        return false;
    }
    const auto search = std::exchange(search_, nullptr);
    const auto known = patterns_.find(search->pattern());
    if (known != patterns_.end() && known->second.topics == search->topics()) return false;
    write(search->pattern(), ResolvedPattern{search->topics(), cluster_->version(), turn.now.wall},
          turn);
    return true;
}

}  // namespace groups::consumer
