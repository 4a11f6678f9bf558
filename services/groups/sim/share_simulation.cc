#include "services/groups/sim/share_simulation.h"

#include <algorithm>

namespace groups::sim {

using kafka::ErrorCode;
using share::StateCall;

namespace {

constexpr int64_t max_call_delay_ms = 3'000;

kafka::ConsumerGroupHeartbeatResponse translated(
    const kafka::ShareGroupHeartbeatResponse& response) {
    return {.error_code = response.error_code,
            .member_id = response.member_id,
            .member_epoch = response.member_epoch,
            .heartbeat_interval_ms = response.heartbeat_interval_ms,
            .assignment = response.assignment};
}

}  // namespace

ShareSimulation::ShareSimulation(uint64_t seed, bool trace) : MembershipHarness(seed, trace) {
    auto& settings = cluster_.change_share_settings();
    settings.membership = membership_;
    settings.initialize_retry_interval_ms = 8'000;
    failing_calls_ = world_.chance(50) ? world_.below(30) : 0;
    const int members = 1 + static_cast<int>(world_.below(world_.chance(50) ? 2 : 6));
    for (int i = 0; i < members; ++i) {
        members_.push_back(
            std::make_unique<Member>(world_, *this, Member::Traits{.index = i, .group = group_id}));
        world_.after(world_.below(3'000),
                     [this, member = members_.back().get()] { restart(*member); });
    }
    load();
    chaos();
    maintain();
    follow();
}

void ShareSimulation::send(kafka::ConsumerGroupHeartbeatRequest sent, int16_t version,
                           int64_t timeout, Reply reply) {
    Call call{[reply = std::move(reply)](const Answer::Body* body) {
                  if (body == nullptr) return reply(nullptr);
                  const Answer::Body response =
                      translated(std::get<share::HeartbeatResult>(*body).response);
                  reply(&response);
              },
              group_id, sent.member_id, sent.member_epoch};
    call.kind = Call::consumer_heartbeat;
    call.owned.emplace();
    const kafka::ShareGroupHeartbeatRequest request{
        .group_id = group_id,
        .member_id = sent.member_id,
        .member_epoch = sent.member_epoch,
        .subscribed_topic_names = std::move(sent.subscribed_topic_names)};
    transport(std::move(call), timeout, [this, request, version](RequestId id) {
        return groups_->share_heartbeat(world_.clocks(), request, caller(id, version));
    });
}

void ShareSimulation::subscribe(Member& member) {
    auto topics = draw_topics();
    if (topics.empty()) topics = {"a1"};
    member.subscribe({topics});
}

void ShareSimulation::restart(Member& member) {
    if (member.up()) return;
    subscribe(member);
    member.start();
}

void ShareSimulation::chaos() {
    if (quiet_) return;
    world_.after(100 + world_.below(300), [this] { chaos(); });
    auto& member = *world_.one_of(members_);
    if (world_.chance(crashes_) && groups_) crash(world_.chance(70));
    if (world_.chance(2)) change_topic();
    if (!member.up()) {
        if (world_.chance(10)) restart(member);
        return;
    }
    if (!world_.chance(2 * unrest_)) return;
    switch (world_.below(5)) {
        case 0:
            return member.crash();
        case 1:
            return member.pause(world_.below(15'000));
        case 2:
            return subscribe(member);
        default:
            return member.leave();
    }
}

void ShareSimulation::maintain() {
    if (quiet_) return;
    world_.after(200 + world_.below(2'000), [this] { maintain(); });
    if (world_.chance(50)) disturb_log();
    if (groups_) administer();
}

/// Resets offsets, deletes them, or deletes the group.
void ShareSimulation::administer() {
    serve_now({[](const Answer::Body*) {}, group_id}, [this](RequestId id) {
        const auto now = world_.clocks();
        const auto* group = groups_->find_share(group_id);
        if (group == nullptr || group->is_empty()) {
            in_use_.clear();
            last_administration_ = id;
        }
        const auto topic = cluster_.topic("a1");
        const auto choice = world_.below(topic ? 4 : 2);
        if (choice == 0) return groups_->delete_group(now, group_id, id);
        if (choice == 1 || !topic) return groups_->delete_share_offsets(now, {group_id}, id);
        if (choice == 2) return groups_->delete_share_offsets(now, {group_id, {{topic->id}}}, id);
        const base::TopicPartition partition{topic->id,
                                             static_cast<int32_t>(world_.below(topic->partitions))};
        return groups_->alter_share_offsets(now, {group_id, {{partition, 7}}}, id);
    });
}

void ShareSimulation::check_answer(const Answer& outgoing, const Call& call) {
    if (const auto* heartbeat = std::get_if<share::HeartbeatResult>(&outgoing.body)) {
        const auto given = check_heartbeat(outgoing.to, call, translated(heartbeat->response));
        for (const auto& partition : given.value_or(PartitionSet())) {
            if (!state_epochs_.contains(partition) && cluster_.topic(partition.topic))
                broken(call.member_id + " was given a partition that has no state");
            if (outgoing.to > last_administration_) in_use_.insert(partition);
        }
        check_call(heartbeat->call);
    } else if (const auto* state = std::get_if<StateCall>(&outgoing.body)) {
        // The response to a report has no group id in its Call.
        if (!call.group.empty()) check_call(*state);
    } else if (std::get<kafka::DeleteGroupsResponse>(outgoing.body).results[0].error_code ==
               ErrorCode::none) {
        check_deleted();
    }
}

/// A call is handed out once its intent is durable, and never resets a partition that is in use.
void ShareSimulation::check_call(const StateCall& call) {
    if (!call.is_due()) return;
    ++totals_.state_calls;
    world_.trace("state call %d in epoch %d for %zu partitions", static_cast<int>(call.kind),
                 call.epoch, call.partitions.size());
    if (call.epoch > stored_.epoch()) broken("a state call has an epoch that is not durable");
    for (const auto& p : call.partitions) {
        if (!cluster_.topic(p.partition.topic)) continue;
        if (in_use_.contains(p.partition)) broken("a state call resets a partition that is in use");
        if (!stored_.state_partitions().names.contains(p.partition.topic))
            broken("a state call concerns a topic that the log does not list");
    }
    world_.after(1 + world_.below(quiet_ || world_.chance(70) ? 50 : max_call_delay_ms),
                 [this, call, life = life_] {
                     if (life == life_ && groups_) carry_out_call(call);
                 });
}

/// A partition that reports an error may have been changed nevertheless.
void ShareSimulation::carry_out_call(StateCall call) {
    const auto fails = [this] { return !quiet_ && world_.chance(failing_calls_); };
    for (auto& p : call.partitions) {
        if (fails()) p.error = ErrorCode::coordinator_not_available;
        if (p.error != ErrorCode::none && world_.chance(50)) continue;
        if (call.kind == StateCall::Kind::remove) {
            state_epochs_.erase(p.partition);
            continue;
        }
        auto& epoch = state_epochs_[p.partition];
        if (call.epoch < epoch) p.error = ErrorCode::fenced_state_epoch;
        epoch = std::max(epoch, call.epoch);
    }
    if (fails()) return;
    serve_now({[](const Answer::Body*) {}},
              [&](RequestId id) { return groups_->finish_state_call(world_.clocks(), call, id); });
}

void ShareSimulation::check_deleted() {
    for (const auto& [partition, epoch] : state_epochs_)
        if (cluster_.topic(partition.topic)) return broken("a deleted group has left state behind");
}

void ShareSimulation::supervise() {
    world_.after(1'000, [this] { supervise(); });
    for (size_t i = 0; i < members_.size(); ++i) {
        if (std::cmp_less(i, membership_.max_size)) restart(*members_[i]);
        else if (members_[i]->up()) members_[i]->crash();
    }
}

std::optional<std::string> ShareSimulation::run() {
    run_until(faults_until);
    if (broken_) return broken_;
    end_faults();
    supervise();
    std::vector<const Consumer*> running;
    for (const auto& member : members_) {
        refresh_if_misreported(*member);
        if (member->up()) running.push_back(member.get());
    }
    run_until(faults_until + settled_ms);
    check_at_rest(running);
    check_covered(running, false);
    for (const auto* member : running)
        if (member->owned().empty() &&
            std::ranges::any_of(cluster_.topics(), [&](const auto& topic) {
                return member->subscribes_to(topic.first);
            }))
            broken(member->member_id() + " has no partition in the end");
    return broken_;
}

}  // namespace groups::sim
