#include "services/share/leader/sessions.h"

#include <algorithm>
#include <utility>

namespace share {

using kafka::Error;
using kafka::ErrorCode;

namespace {

/// Spreads the first turns of sessions, as a worker may fetch only once in each. A plain counter
/// would keep in step with workers that alternate, so this is Fibonacci hashing.
size_t first_turn(uint64_t session_number) { return (session_number * 0x9e3779b97f4a7c15) >> 32; }

}  // namespace

std::vector<base::TopicPartition> fetch_order(
    const SessionView& session, absl::FunctionRef<size_t(const base::TopicPartition&)> shard_of) {
    std::vector<std::pair<size_t, base::TopicPartition>> by_shard;
    for (const auto& id : session.partitions) by_shard.emplace_back(shard_of(id), id);
    std::ranges::sort(by_shard);
    std::vector<base::TopicPartition> order;
    for (size_t i = 0; i < by_shard.size(); ++i)
        order.push_back(by_shard[(session.turn + i) % by_shard.size()].second);
    return order;
}

void end_turn(const SessionView& session, size_t position) {
    *session.next_turn = (session.turn + position + 1) % session.partitions.size();
}

SessionView Sessions::view_of(const Map::value_type& entry) {
    const Session& session = entry.second;
    return {.key = entry.first,
            .partitions = {session.partitions.begin(), session.partitions.end()},
            .added = {},
            .ended = session.ended,
            .turn = session.turn->load(),
            .next_turn = session.turn};
}

/// The member's session on that connection, or else on another.
Sessions::Map::iterator Sessions::find(const SessionKey& key) {
    if (const auto own = sessions_.find(key); own != sessions_.end()) return own;
    const auto any = sessions_.lower_bound({key.group, key.member, 0});
    const bool found =
        any != sessions_.end() && any->first.group == key.group && any->first.member == key.member;
    return found ? any : sessions_.end();
}

kafka::Outcome<Sessions::Map::iterator> Sessions::open(const SessionKey& key) {
    const auto old = options_.per_connection ? sessions_.find(key) : find(key);
    if (old != sessions_.end()) end(old);
    if (broker_total_.fetch_add(1) < options_.max_sessions) {
        const auto session = sessions_.try_emplace(key).first;
        *session->second.turn = first_turn(opened_++);
        return session;
    }
    --broker_total_;
    return Error{ErrorCode::share_session_limit_reached,
                 "The broker has " + std::to_string(options_.max_sessions) +
                     " share sessions. Close consumers, or raise group.share.max.share.sessions."};
}

SessionView Sessions::end(Map::iterator session) {
    SessionView view = view_of(*session);
    *session->second.ended = true;
    sessions_.erase(session);
    --broker_total_;
    return view;
}

kafka::Outcome<SessionView> Sessions::update(const SessionRequest& request, base::InstantMs now) {
    const auto found =
        request.epoch == kafka::initial_session_epoch ? open(request.key) : find(request.key);
    if (!found.ok()) return found.error();
    if (*found == sessions_.end())
        return Error{ErrorCode::share_session_not_found,
                     "The member has no share session on this broker. Open one with epoch 0."};
    if (request.epoch == kafka::final_session_epoch) return end(*found);
    Session& session = (*found)->second;
    if (request.epoch != session.epoch)
        return Error{ErrorCode::invalid_share_session_epoch, "The share session expects epoch " +
                                                                 std::to_string(session.epoch) +
                                                                 ". Open a new one with epoch 0."};
    std::vector<base::TopicPartition> added;
    for (const auto& partition : request.added)
        if (session.partitions.insert(partition).second) added.push_back(partition);
    for (const auto& partition : request.forgotten) session.partitions.erase(partition);
    if (session.partitions.size() > max_partitions) {
        for (const auto& partition : added) session.partitions.erase(partition);
        if (request.epoch == kafka::initial_session_epoch) end(*found);
        return Error{ErrorCode::invalid_request, "A share session has at most " +
                                                     std::to_string(max_partitions) +
                                                     " partitions. Subscribe to fewer topics."};
    }
    session.epoch = kafka::next_session_epoch(session.epoch);
    session.idle_at =
        std::max(session.idle_at, now + std::max(request.max_wait_ms, 0) + idle_timeout_ms);
    SessionView view = view_of(**found);
    view.added = std::move(added);
    return view;
}

template <class Predicate>
std::vector<SessionView> Sessions::end_if(Predicate ends) {
    std::vector<SessionView> ended;
    for (auto next = sessions_.begin(); next != sessions_.end();) {
        const auto session = next++;
        if (ends(session->first, session->second)) ended.push_back(end(session));
    }
    return ended;
}

std::vector<SessionView> Sessions::close_connection(ConnectionId connection) {
    return end_if(
        [&](const SessionKey& key, const Session&) { return key.connection == connection; });
}

std::vector<SessionView> Sessions::expire(base::InstantMs now) {
    return end_if([&](const SessionKey& key, const Session& session) {
        return key.connection == 0 && session.idle_at <= now;
    });
}

}  // namespace share
