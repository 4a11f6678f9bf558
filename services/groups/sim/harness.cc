#include "services/groups/sim/harness.h"

#include <algorithm>
#include <set>

#include "common/base/endian.h"

namespace groups::sim {

using kafka::ErrorCode;

Harness::Harness(uint64_t seed, bool trace) : world_(seed, trace) {
    // Swarm: each run has its own mix of troubles.
    loss_ = world_.chance(30) ? 0 : world_.below(8);
    slowest_ = 5 + world_.below(world_.chance(20) ? 3'000 : 200);
    slow_disk_ = 1 + world_.below(world_.chance(30) ? 3'000 : 50);
    failing_disk_ = world_.chance(40) ? world_.below(25) : 0;
    crashes_ = world_.chance(60) ? world_.below(6) : 0;
    unrest_ = 1 + world_.below(12);
}

// ------------------------------------------------------------------------------------- network

void Harness::transport(Call call, int64_t timeout, const Serve& serve) {
    struct Once {
        Reply reply;
        bool done = false;
        void operator()(const Answer::Body* body) {
            if (!std::exchange(done, true)) reply(body);
        }
    };
    auto once = std::make_shared<Once>(Once{std::move(call.reply)});
    world_.after(timeout, [once] { (*once)(nullptr); });
    auto lost = [this] { return !quiet_ && world_.chance(loss_); };
    auto delay = [this] { return 1 + world_.below(quiet_ ? 20 : slowest_); };
    call.reply = [this, once, lost, delay](const Answer::Body* body) {
        if (lost()) return;
        world_.after(delay(), [once, body = *body] { (*once)(&body); });
    };
    call.sent = ++last_sent_;
    const int copies = lost() ? 0 : lost() ? 2 : 1;
    for (int i = 0; i < copies; ++i)
        world_.after(delay(), [this, call, serve] {
            if (groups_) serve_now(call, serve);
        });
}

void Harness::serve_now(Call call, const Serve& serve) {
    const auto id = ++last_request_;
    call.served_at = world_.now();
    call.cluster_version = cluster_.version();
    arrived(id, calls_.emplace(id, std::move(call)).first->second);
    carry_out(serve(id));
}

Caller Harness::caller(RequestId id, int16_t version) {
    return {.request = id,
            .version = version,
            .client_id = "c",
            .client_host = "/h",
            .member_suffix = std::to_string(++last_suffix_)};
}

base::TopicId Harness::topic_id(const std::string& name) const {
    return cluster_.topic(name).value_or(TopicInfo{}).id;
}

void Harness::send(kafka::JoinGroupRequest request, int16_t version, int64_t timeout, Reply reply) {
    Call call{std::move(reply), request.group_id,         request.member_id, -1, {},
              Call::join,       request.group_instance_id};
    transport(std::move(call), timeout,
              [this, request = std::move(request), version](RequestId id) {
                  return groups_->join(world_.clocks(), request, caller(id, version));
              });
}

void Harness::send(kafka::SyncGroupRequest request, int16_t version, int64_t timeout, Reply reply) {
    Call call{std::move(reply), request.group_id, request.member_id, request.generation_id, {},
              Call::sync};
    transport(std::move(call), timeout,
              [this, request = std::move(request), version](RequestId id) {
                  return groups_->sync(world_.clocks(), request, id, version);
              });
}

void Harness::send(kafka::HeartbeatRequest request, int64_t timeout, Reply reply) {
    Call call{std::move(reply), request.group_id, request.member_id, request.generation_id, {},
              Call::heartbeat};
    transport(std::move(call), timeout, [this, request = std::move(request)](RequestId id) {
        return groups_->heartbeat(world_.clocks(), request, id);
    });
}

void Harness::send(kafka::LeaveGroupRequest request, int16_t version, int64_t timeout,
                   Reply reply) {
    Call call{std::move(reply),
              request.group_id,
              request.member_id,
              -1,
              {},
              Call::leave,
              request.members.at(0).group_instance_id};
    transport(std::move(call), timeout,
              [this, request = std::move(request), version](RequestId id) {
                  return groups_->leave(world_.clocks(), request, id, version);
              });
}

void Harness::send(kafka::ConsumerGroupHeartbeatRequest request, int16_t version, int64_t timeout,
                   Reply reply) {
    Call call{
        std::move(reply),         request.group_id,   request.member_id, request.member_epoch, {},
        Call::consumer_heartbeat, request.instance_id};
    if (request.topic_partitions) call.owned = partition_set(*request.topic_partitions);
    transport(std::move(call), timeout,
              [this, request = std::move(request), version](RequestId id) {
                  return groups_->consumer_heartbeat(world_.clocks(), request, caller(id, version));
              });
}

// --------------------------------------------------------------------------------- coordinator

void Harness::carry_out(Effects effects) {
    decided(effects);
    for (auto& write : effects.writes) append(std::move(write));
    for (const auto& outgoing : effects.answers) {
        auto node = calls_.extract(outgoing.to);
        if (node.empty()) {
            broken("two answers to one request");
            continue;
        }
        check_acknowledged(outgoing, node.mapped());
        check_answer(outgoing, node.mapped());
        node.mapped().reply(&outgoing.body);
    }
    wake();
}

void Harness::append(Write write) {
    ++unfinished_writes_;
    if (overdue_after_ms_ > 0)
        world_.after(overdue_after_ms_, [this, id = write.id, life = life_] {
            if (life == life_ && groups_) carry_out(groups_->overdue(world_.clocks(), id));
        });
    if (!quiet_ && world_.chance(failing_disk_)) {
        // Refused for certain. The news may come at once or late, but the log never had it.
        world_.after(world_.below(2) * world_.below(slow_disk_),
                     [this, id = write.id, life = life_] {
                         if (life != life_ || !groups_) return;
                         world_.trace("write %llu failed", static_cast<unsigned long long>(id));
                         const auto why = world_.chance(80) ? ErrorCode::not_enough_replicas
                                                            : ErrorCode::message_too_large;
                         finish_write(id, why);
                     });
        return;
    }
    if (const auto& marker = write.marker)
        tail_.push_back({{{}, marker->marker.producer, marker->marker.committed}, write.id});
    for (size_t i = 0; i < write.records.size(); ++i)
        tail_.push_back({{std::move(write.records[i]), write.producer.id},
                         i + 1 == write.records.size() ? write.id : 0});
    world_.after(1 + world_.below(quiet_ ? 5 : slow_disk_),
                 [this, life = life_] { make_durable(life); });
}

/// A sync makes everything appended so far durable, or some of it.
void Harness::make_durable(uint64_t life) {
    if (life != life_ || !groups_) return;
    size_t writes = 0;
    for (const auto& a : tail_) writes += a.last_of != 0 ? 1 : 0;
    for (auto left = writes == 0 ? 0 : 1 + world_.below(static_cast<int64_t>(writes));
         left > 0 && !tail_.empty();) {
        const auto write = tail_.front().last_of;
        commit_to_log(std::move(tail_.front()));
        tail_.pop_front();
        if (write == 0) continue;
        --left;
        finish_write(write, ErrorCode::none);
    }
    if (!tail_.empty())
        world_.after(1 + world_.below(quiet_ ? 5 : slow_disk_),
                     [this, life] { make_durable(life); });
}

void Harness::commit_to_log(Appended appended) {
    if (auto what = ghost_.durable(appended.entry)) broken(*what);
    became_durable(appended.entry, appended.last_of != 0);
    log_.push_back(std::move(appended.entry));
}

void Harness::finish_write(WriteId id, ErrorCode error) {
    --unfinished_writes_;
    if (error != ErrorCode::none) write_failed();
    carry_out(groups_->persisted(world_.clocks(), id, error));
    persisted();
}

void Harness::wake() {
    if (!groups_) return;
    const auto at = groups_->alarm();
    if (at == no_alarm || at >= woken_at_) return;
    woken_at_ = at;
    world_.after(std::max<int64_t>(at - world_.now(), 0), [this, at, life = life_] {
        if (life != life_ || !groups_ || woken_at_ != at) return;
        woken_at_ = no_alarm;
        carry_out(groups_->tick(world_.clocks()));
    });
}

/// The coordinator ends; what was appended but not durable is kept from the front, or lost.
void Harness::crash(bool loses_tail) {
    world_.trace("the coordinator ends, %zu records not durable", tail_.size());
    ++totals_.failovers;
    if (world_.chance(50)) carry_out(groups_->end(world_.clocks(), ErrorCode::not_coordinator));
    ++life_;
    groups_.reset();
    calls_.clear();
    unfinished_writes_ = 0;
    woken_at_ = no_alarm;
    // A batch is whole or not there.
    size_t keep = loses_tail
                      ? static_cast<size_t>(world_.below(static_cast<int64_t>(tail_.size()) + 1))
                      : tail_.size();
    while (keep > 0 && tail_[keep - 1].last_of == 0) --keep;
    tail_.resize(keep);
    world_.after(loses_tail ? world_.below(8'000) : 0, [this] { load(); });
}

void Harness::load() {
    for (auto& appended : tail_) commit_to_log(std::move(appended));
    tail_.clear();
    const bool takes_over = replica_ != nullptr && world_.chance(70);
    groups_ = takes_over ? std::move(replica_) : std::make_unique<Groups>(config_, cluster_);
    replay(*groups_, takes_over ? replica_next_ : 0, log_.size());
    totals_.taken_over += takes_over ? 1 : 0;
    replica_ = std::make_unique<Groups>(config_, cluster_);
    replica_next_ = 0;
    if (auto what = ghost_.check_loaded(*groups_)) broken("after loading: " + *what);
    replayed();
    carry_out(groups_->loaded(world_.clocks()));
    resumed();
}

void Harness::replay(Groups& groups, size_t from, size_t to) const {
    for (size_t i = from; i < to; ++i) {
        if (log_[i].compacted) continue;
        if (auto record = read(log_[i])) groups.replay(*std::move(record), world_.clocks());
    }
}

void Harness::follow() {
    world_.after(50 + world_.below(2'000), [this] { follow(); });
    if (!replica_) return;
    const auto to =
        replica_next_ +
        static_cast<size_t>(world_.below(static_cast<int64_t>(log_.size() - replica_next_) + 1));
    replay(*replica_, replica_next_, to);
    replica_next_ = to;
}

/// The replica may be in the middle of the prefix, as a load that overlaps with cleaning is. It is
/// never so far behind that a tombstone goes before it has seen it.
void Harness::compact() {
    const auto end = static_cast<size_t>(world_.below(static_cast<int64_t>(log_.size()) + 1));
    const size_t tombstones_end = world_.chance(50) ? 0 : replica_next_ == 0 ? end : replica_next_;
    std::set<std::string_view> later_keys;
    for (size_t i = end; i-- > 0;) {
        auto& entry = log_[i];
        if (entry.compacted || entry.committed) continue;
        const auto& [key, value] = entry.record;
        const bool is_offset = base::load_be<int16_t>(key.data()) < 2;
        if (is_offset) continue;
        const bool superseded = !later_keys.insert(base::as_text(key)).second;
        entry.compacted = superseded || (!value && i < tombstones_end);
        totals_.compacted += entry.compacted ? 1 : 0;
    }
}

}  // namespace groups::sim
