#include "services/groups/sim/streams_simulation.h"

#include <algorithm>
#include <array>
#include <format>
#include <map>
#include <set>

namespace groups::sim {

using streams::Role;

namespace {

constexpr std::array task_roles{Role::active, Role::standby, Role::warmup};

/// Subtopology 0 repartitions a1. Subtopology 1 joins the result with a2, and has a store.
kafka::StreamsTopology simulated_topology() {
    return {
        .subtopologies = {
            {.subtopology_id = "0", .source_topics = {"a1"}, .repartition_sink_topics = {"by-key"}},
            {.subtopology_id = "1",
             .source_topics = {"a2"},
             .state_changelog_topics = {{.name = "changelog"}},
             .repartition_source_topics = {{.name = "by-key"}},
             .copartition_groups = {{.source_topics = {0}, .repartition_source_topics = {0}}}}}};
}

auto& tasks_in(auto& message, Role role) {
    return role == Role::active    ? message.active_tasks
           : role == Role::standby ? message.standby_tasks
                                   : message.warmup_tasks;
}

kafka::ConsumerGroupHeartbeatResponse translated(
    const kafka::StreamsGroupHeartbeatResponse& response) {
    kafka::ConsumerGroupHeartbeatResponse out{
        .error_code = response.error_code,
        .member_id = response.member_id,
        .member_epoch = response.member_epoch,
        .heartbeat_interval_ms = response.heartbeat_interval_ms};
    if (!response.active_tasks) return out;
    PartitionSet tasks;
    for (const Role role : task_roles)
        for (const auto& entry :
             tasks_in(response, role).value_or(std::vector<kafka::StreamsTaskIds>()))
            for (const int32_t partition : entry.partitions)
                tasks.push_back({streams::packed_id(entry.subtopology_id, role), partition});
    out.assignment = {by_topic<kafka::TopicIdPartitions>(sorted_set(std::move(tasks)))};
    return out;
}

std::string listed(const PartitionSet& tasks) {
    std::string text;
    for (const auto& task : tasks)
        text += std::format(" {}_{}{}", streams::subtopology_of(task), task.index,
                            streams::role_of(task) == Role::active ? "" : " (standby)");
    return text;
}

}  // namespace

StreamsSimulation::StreamsSimulation(uint64_t seed, bool trace) : MembershipHarness(seed, trace) {
    cluster_.change_streams_settings() = {
        .membership = membership_,
        .standby_replicas = static_cast<int32_t>(world_.below(3)),
        .initial_rebalance_delay_ms = static_cast<int32_t>(world_.below(3'000))};
    processes_ = 1 + world_.below(4);
    const int members = 1 + static_cast<int>(world_.below(world_.chance(30) ? 2 : 7));
    for (int i = 0; i < members; ++i) {
        Member::Traits traits{.index = i, .group = group_id};
        if (world_.chance(20)) traits.instance_id = "instance-" + std::to_string(i);
        members_.push_back(std::make_unique<Member>(world_, *this, std::move(traits)));
        world_.after(world_.below(3'000), [member = members_.back().get()] {
            if (!member->up()) member->start();
        });
    }
    load();
    chaos();
    maintain();
    follow();
}

std::string StreamsSimulation::process_of(const std::string& member_id) const {
    return std::to_string((member_id.at(1) - '0') % processes_);
}

void StreamsSimulation::send(kafka::ConsumerGroupHeartbeatRequest sent, int16_t version,
                             int64_t timeout, Reply reply) {
    Call call{[reply = std::move(reply)](const Answer::Body* body) {
                  if (body == nullptr) return reply(nullptr);
                  const Answer::Body response =
                      translated(std::get<streams::HeartbeatResult>(*body).response);
                  reply(&response);
              },
              group_id, sent.member_id, sent.member_epoch};
    call.kind = Call::consumer_heartbeat;
    call.instance_id = sent.instance_id;
    kafka::StreamsGroupHeartbeatRequest request{.group_id = group_id,
                                                .member_id = sent.member_id,
                                                .member_epoch = sent.member_epoch,
                                                .instance_id = sent.instance_id};
    if (sent.member_epoch == 0) {
        request.rebalance_timeout_ms = sent.rebalance_timeout_ms;
        request.topology = simulated_topology();
        request.process_id = process_of(sent.member_id);
    }
    if (sent.topic_partitions) {
        const PartitionSet& owned = call.owned.emplace(partition_set(*sent.topic_partitions));
        for (const Role role : task_roles)
            tasks_in(request, role) = streams::by_subtopology<kafka::StreamsTaskIds>(owned, role);
    }
    transport(std::move(call), timeout, [this, request, version](RequestId id) {
        return groups_->streams_heartbeat(world_.clocks(), request, caller(id, version));
    });
}

void StreamsSimulation::chaos() {
    if (quiet_) return;
    world_.after(100 + world_.below(300), [this] { chaos(); });
    auto& member = *world_.one_of(members_);
    if (world_.chance(crashes_) && groups_) crash(world_.chance(70));
    if (world_.chance(1)) change_topic();
    if (!member.up()) {
        if (world_.chance(10)) member.start();
        return;
    }
    if (!world_.chance(2 * unrest_)) return;
    switch (world_.below(6)) {
        case 0:
            return member.crash();
        case 1:
            return member.pause(world_.below(15'000));
        case 2:
            cluster_.change_streams_settings().standby_replicas =
                static_cast<int32_t>(world_.below(3));
            return;
        default:
            return member.leave();
    }
}

void StreamsSimulation::maintain() {
    if (quiet_) return;
    world_.after(200 + world_.below(2'000), [this] { maintain(); });
    if (world_.chance(50)) disturb_log();
    if (world_.chance(30)) repair_topics();
    if (!groups_) return;
    serve_now({[](const Answer::Body*) {}, group_id}, [this](RequestId id) {
        return groups_->delete_group(world_.clocks(), group_id, id);
    });
}

void StreamsSimulation::repair_topics() {
    for (const char* name : {"a1", "a2"})
        if (!cluster_.topic(name))
            cluster_.set_topic(name, 1 + static_cast<int32_t>(world_.below(5)));
    const auto joined = cluster_.topic("a2");
    for (const char* name : {"by-key", "changelog"})
        if (const auto topic = cluster_.topic(name);
            topic && joined && topic->partitions != joined->partitions)
            cluster_.delete_topic(name);
}

void StreamsSimulation::check_answer(const Answer& outgoing, const Call& call) {
    const auto* result = std::get_if<streams::HeartbeatResult>(&outgoing.body);
    if (result == nullptr) return;
    check_heartbeat(outgoing.to, call, translated(result->response));
    for (const auto& topic : result->missing_topics)
        world_.after(world_.below(500), [this, topic] {
            if (!cluster_.topic(topic.name)) cluster_.set_topic(topic.name, topic.partitions);
        });
}

void StreamsSimulation::supervise() {
    world_.after(1'000, [this] { supervise(); });
    repair_topics();
    for (size_t i = 0; i < members_.size(); ++i) {
        const bool should_run = std::cmp_less(i, membership_.max_size);
        if (should_run && !members_[i]->up()) members_[i]->start();
        if (!should_run && members_[i]->up()) members_[i]->crash();
    }
}

/// Each task has one active owner, and its standbys are in as many other processes as possible.
void StreamsSimulation::check_tasks(const std::vector<const Consumer*>& running) {
    std::map<streams::Task, size_t> owners, expected;
    std::set<std::string> processes;
    for (const auto* member : running) {
        processes.insert(process_of(member->member_id()));
        for (const auto& task : member->owned()) ++owners[task];
    }
    const size_t standbys =
        std::min(static_cast<size_t>(cluster_.streams_settings(group_id).standby_replicas),
                 processes.size() - 1);
    for (const auto& [name, topic] : cluster_.topics())
        for (int32_t partition = 0; partition < topic.partitions; ++partition) {
            if (name == "a1") expected[{streams::packed_id("0", Role::active), partition}] = 1;
            if (name != "a2") continue;
            expected[{streams::packed_id("1", Role::active), partition}] = 1;
            if (standbys > 0)
                expected[{streams::packed_id("1", Role::standby), partition}] = standbys;
        }
    if (owners == expected) return;
    for (const auto* member : running)
        world_.trace("member %s of process %s owns%s, and is assigned%s",
                     member->member_id().c_str(), process_of(member->member_id()).c_str(),
                     listed(member->owned()).c_str(),
                     listed(assigned_members(*groups_, group_id)
                                ->at(member->member_id())
                                .current.assigned.partitions)
                         .c_str());
    broken("a task has too many or too few owners in the end");
}

std::optional<std::string> StreamsSimulation::run() {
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
    check_tasks(running);
    return broken_;
}

}  // namespace groups::sim
