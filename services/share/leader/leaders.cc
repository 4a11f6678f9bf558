#include "services/share/leader/leaders.h"

#include <algorithm>
#include <chrono>

#include "absl/hash/hash.h"
#include "common/io/barrier.h"
#include "replication/partitions.h"

namespace share {

Leaders::Leaders(const ServedPartition::Dependencies& dependencies,
                 const Sessions::Options& options)
    : dependencies_(dependencies) {
    for (size_t i = 0; i < dependencies.shards.count(); ++i)
        locals_.push_back(
            std::make_unique<Local>(dependencies.shards.at(i), options, session_count_));
}

void Leaders::update_session(io::Shard& from, SessionRequest request,
                             base::Function<void(kafka::Outcome<SessionView>)> done) {
    Local& home = *locals_[absl::HashOf(request.key.group, request.key.member) % locals_.size()];
    home.shard.run(
        [this, &home, &from, request = std::move(request), done = std::move(done)]() mutable {
            auto view = home.sessions.update(request, home.shard.now());
            schedule_maintenance(home);
            from.run([view = std::move(view), done = std::move(done)]() mutable {
                done(std::move(view));
            });
        });
}

/// One task per shard: a copy of the group id for each partition could need 300 MB.
void Leaders::release(const SessionView& session) {
    std::vector<std::vector<base::TopicPartition>> by_shard(locals_.size());
    for (const auto& partition : session.partitions)
        by_shard[dependencies_.partitions.home(partition).index()].push_back(partition);
    for (size_t i = 0; i < by_shard.size(); ++i) {
        if (by_shard[i].empty()) continue;
        locals_[i]->shard.run([this, owner = session.key, partitions = std::move(by_shard[i])] {
            Key key{owner.group, {}};
            for (const auto& partition : partitions) {
                key.partition = partition;
                if (const auto served = find(key)) served->release_member(owner.member);
            }
        });
    }
}

void Leaders::close_connection(ConnectionId connection) {
    for (const auto& local : locals_)
        local->shard.post([this, &sessions = local->sessions, connection] {
            for (const SessionView& ended : sessions.close_connection(connection)) release(ended);
        });
}

void Leaders::added_to_session(Key key) {
    io::Shard& home = local_of(key).shard;
    home.run([this, key = std::move(key)] {
        if (const auto served = find(key)) served->validate();
        else static_cast<void>(open(key));  // the fetch reports an error
    });
}

void Leaders::drain(io::Shard& from, const Moves& moves, base::Function<void()> done) {
    std::vector<Moves> by_shard(locals_.size());
    for (const auto& move : moves)
        by_shard[dependencies_.partitions.home(move.first).index()].insert(move);
    const auto all = std::make_shared<io::Barrier>(from, locals_.size(), std::move(done));
    for (const auto& local : locals_) {
        Moves& own = by_shard[local->shard.index()];
        local->shard.run([this, &local = *local, all, own = std::move(own)]() mutable {
            drain_shard(local, std::move(own), [all] { all->arrive(); });
        });
    }
}

void Leaders::drain_shard(Local& local, Moves moves, base::Function<void()> done) {
    if (local.stopped) return done();
    remove_applied(moves);
    for (const auto& [id, epoch] : moves) local.moves[id] = std::max(local.moves[id], epoch);
    schedule_maintenance(local);

    std::vector<ServedPartition*> draining;
    for (const auto& [key, served] : local.partitions)
        if (moves.contains(key.partition)) draining.push_back(served.get());
    const auto all = std::make_shared<io::Barrier>(local.shard, draining.size(), std::move(done));
    for (ServedPartition* served : draining) {
        served->stop_acquiring();
        served->when_drained([all] { all->arrive(); });
    }
}

void Leaders::remove_applied(Moves& moves) {
    std::erase_if(moves, [this](const auto& move) {
        const auto partition = dependencies_.partitions.find(move.first);
        return !partition.ok() || (*partition)->leader_epoch() >= move.second;
    });
}

Leaders::Local& Leaders::local_of(const Key& key) {
    return *locals_[dependencies_.partitions.home(key.partition).index()];
}

std::shared_ptr<ServedPartition> Leaders::find(const Key& key) {
    const auto& partitions = local_of(key).partitions;
    const auto found = partitions.find(key);
    return found == partitions.end() || found->second->replaceable() ? nullptr : found->second;
}

kafka::Outcome<replication::Partition*> Leaders::led_partition(const Key& key) {
    if (local_of(key).stopped) return not_the_leader();
    auto partition = dependencies_.partitions.find(key.partition);
    if (partition.ok() && !(*partition)->leading()) return not_the_leader();
    return partition;
}

kafka::Outcome<std::shared_ptr<ServedPartition>> Leaders::open(const Key& key) {
    if (auto served = find(key)) return served;
    const auto partition = led_partition(key);
    if (!partition.ok()) return partition.error();
    Local& local = local_of(key);
    auto served = std::make_shared<ServedPartition>(dependencies_, local.counts, key, **partition);
    local.partitions.insert_or_assign(key, served);
    if (const auto move = local.moves.find(key.partition);
        move != local.moves.end() && (*partition)->leader_epoch() < move->second)
        served->stop_acquiring();
    served->load();
    schedule_maintenance(local);
    return served;
}

void Leaders::acknowledge(const Key& key, std::string_view member,
                          std::span<const Acknowledgement> acknowledgements,
                          ServedPartition::Acknowledged done) {
    if (const auto partition = led_partition(key); !partition.ok()) return done(partition.error());
    const auto served = find(key);
    if (!served) return done(no_records_acquired());
    served->acknowledge(member, acknowledgements, std::move(done));
}

std::optional<BlockedPartition> Leaders::blocked(const Key& key) {
    const auto served = find(key);
    return served ? served->blocked() : std::nullopt;
}

void Leaders::schedule_maintenance(Local& local) {
    if (local.timer || local.stopped) return;
    local.timer = local.shard.after(std::chrono::seconds(1), [this, &local] { maintain(local); });
}

void Leaders::maintain(Local& local) {
    local.timer.reset();
    for (const SessionView& ended : local.sessions.expire(local.shard.now())) release(ended);
    for (const auto& [key, served] : local.partitions) {
        served->maintain();
        local.counts.keep(key.group);
    }
    const bool has_counts = local.counts.expire(local.shard.now());
    absl::erase_if(local.partitions, [](const auto& entry) { return entry.second->replaceable(); });
    remove_applied(local.moves);
    report_blocked(local);
    if (has_counts || !local.partitions.empty() || !local.moves.empty() ||
        local.sessions.size() > 0)
        schedule_maintenance(local);
}

void Leaders::report_blocked(Local& local) {
    constexpr size_t max_reported = 100;
    std::vector<BlockedPartition> blocked;
    for (const auto& [key, served] : local.partitions) {
        if (blocked.size() == max_reported) break;
        if (auto one = served->blocked()) blocked.push_back(*std::move(one));
    }
    if (blocked == local.blocked) return;
    local.blocked = std::move(blocked);
    dependencies_.environment.report_blocked(local.shard, local.blocked);
}

LeaderStats Leaders::stats(const io::Shard& shard, size_t max_lags) const {
    const Local& local = *locals_[shard.index()];
    LeaderStats stats{local.counts.all(), {}, local.sessions.size()};
    for (const BlockedPartition& one : local.blocked) ++stats.blocked[{one.key.group, one.error}];
    for (const auto& [key, served] : local.partitions) {
        if (stats.lags.size() == max_lags) break;
        if (const auto lag = served->lag()) stats.lags.emplace_back(key, *lag);
    }
    return stats;
}

void Leaders::stop(const io::Shard& shard) {
    Local& local = *locals_[shard.index()];
    local.stopped = true;
    local.timer.reset();
    for (const auto& [key, served] : std::exchange(local.partitions, {}))
        served->close(not_the_leader());
}

}  // namespace share
