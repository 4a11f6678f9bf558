#include "controller/balancer/planner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/contains.h"
#include "common/metadata/partition_state.h"
#include "controller/balancer/actions.h"
#include "controller/balancer/testing.h"
#include "controller/decisions/rebalance.h"

namespace balancer {
namespace {

using base::BrokerId;
using kafka::BalanceStatus;
using kafka::ErrorCode;
using metadata::MoveReason;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr base::InstantMs settle_ms = 30'000;
constexpr base::InstantMs failure_timeout_ms = 900'000;
constexpr int64_t gibibyte = int64_t{1} << 30;

class PlannerTest : public testing::Test {
  protected:
    void start(int first, int last, int racks = 0) {
        for (int id = first; id <= last; ++id)
            cluster.start(id, racks > 0 ? "r" + std::to_string(id % racks) : "");
    }

    /// Plans after `elapsed_ms`, and carries the plan out.
    Plan tick(base::InstantMs elapsed_ms = 0) {
        now += elapsed_ms;
        Plan plan = planner.plan(cluster.image(), loads, now);
        for (auto& action : actions_of(cluster.state(), plan))
            cluster.replay(std::move(action.records));
        return plan;
    }

    /// All replicas on active brokers join their ISRs.
    void catch_up() {
        controller::Records records;
        for (const auto& [name, topic] : cluster.image()->topics())
            for (const auto& p : topic->partitions) {
                controller::Change change(*p);
                for (const auto id : controller::without(p->replicas, p->isr))
                    if (cluster.image()->active(id)) change.isr.push_back(id);
                controller::append_change(records, topic->id, *p,
                                          cluster.decided(*topic, *p, change));
            }
        cluster.replay(std::move(records));
    }

    /// Returns the replicas that were copied.
    int run_until_idle() {
        int copies = 0;
        for (int n = 0; n < 200; ++n) {
            const Plan plan = tick(settle_ms);
            for (const Move& move : plan.starting) copies += move.leadership ? 0 : 1;
            catch_up();
            if (plan.status.planned_count == 0 && plan.status.moves.empty()) return copies;
        }
        ADD_FAILURE() << "still busy";
        return copies;
    }

    /// Every partition has `bytes`; each broker's disk has 100 GiB, of which `other_bytes` are
    /// foreign.
    void report(int64_t bytes, const std::map<int, int64_t>& other_bytes = {}) {
        for (const auto& [id, broker] : cluster.image()->brokers()) {
            kafka::ReportLoadRequest out{.disk_total_bytes = 100 * gibibyte,
                                         .disk_free_bytes = 100 * gibibyte};
            if (other_bytes.contains(id.value)) out.disk_free_bytes -= other_bytes.at(id.value);
            for (const auto& [name, topic] : cluster.image()->topics())
                for (const auto& p : topic->partitions)
                    if (base::contains(p->isr, id))
                        out.partitions.push_back({topic->id, p->index, bytes, 0, 0});
            out.disk_free_bytes -= std::ssize(out.partitions) * bytes;
            loads[id] = std::make_shared<const kafka::ReportLoadRequest>(std::move(out));
        }
    }

    /// A topic with these replicas for each partition, which the balancer may move.
    void place(const std::string& name, const std::vector<std::vector<int32_t>>& partitions) {
        kafka::CreateTopicsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = -1;
        topic.replication_factor = -1;
        for (const auto& replicas : partitions)
            topic.assignments.push_back({static_cast<int32_t>(topic.assignments.size()), replicas});
        const auto ids = cluster.next_ids(1);
        cluster.commit(controller::create_topics(cluster.state(), request, ids, 0));
        cluster.replay({metadata::topic_config_record(name, config::balancer_mode, "all")});
    }

    /// `count` topics of one partition.
    void place_many(const std::string& prefix, int count, const std::vector<int32_t>& replicas) {
        for (int n = 0; n < count; ++n) place(prefix + std::to_string(n), {replicas});
    }

    /// Runs until nothing is planned, while the topics named jobs* have a little traffic. Returns
    /// how often their leaders have changed.
    int run_with_busy_queues() {
        int changes = 0;
        for (int n = 0; n < 30; ++n) {
            changes = 0;
            kafka::ReportLoadRequest report;
            for (const auto& [name, topic] : cluster.image()->topics()) {
                if (!topic->name.starts_with("jobs")) continue;
                report.partitions.push_back({topic->id, 0, 1, 0, 1});
                changes += topic->partition(0)->leader_epoch;
            }
            loads[BrokerId{0}] = std::make_shared<const kafka::ReportLoadRequest>(report);
            if (tick(settle_ms).status.planned_count == 0) return changes;
        }
        ADD_FAILURE() << "still busy";
        return changes;
    }

    /// The broker stays active, but leaves all ISRs and leads nothing.
    void fall_behind(int broker) {
        cluster.stop(broker);
        cluster.start(broker);
    }

    std::vector<int> per_broker(int32_t BalanceStatus::Broker::*field) {
        std::vector<int> out;
        const Plan plan = tick();
        for (const auto& broker : plan.status.brokers) out.push_back(broker.*field);
        return out;
    }
    const metadata::Partition& row(int index = 0) const {
        return *cluster.image()->topic("t")->partition(index);
    }

    TestCluster cluster{0};
    Planner planner{{}, BrokerId{0}};
    Loads loads;
    base::InstantMs now = 0;
};

TEST_F(PlannerTest, FillsNewBrokersWithTheFewestCopiesOnceTheClusterHasSettled) {
    start(0, 2);
    cluster.create("t", 12, 3);
    start(3, 5);
    EXPECT_EQ(tick().status.state, BalanceStatus::waiting);
    const Plan early = tick(settle_ms - 1);
    EXPECT_TRUE(early.starting.empty());
    EXPECT_GE(early.status.planned_count, 18);
    EXPECT_EQ(run_until_idle(), 18);
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::replicas), testing::Each(6));
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::leaders), testing::Each(2));
    EXPECT_EQ(tick().status.state, BalanceStatus::balanced);
}

TEST_F(PlannerTest, IsOffInAnUpgradedClusterButStillShowsItsPlan) {
    cluster.configure(-1, config::balancer_enable, std::nullopt);
    start(0, 2);
    cluster.create("t", 4, 3);
    start(3, 3);
    tick();
    const Plan plan = tick(settle_ms);
    EXPECT_EQ(plan.status.state, BalanceStatus::off);
    EXPECT_TRUE(plan.starting.empty());
    EXPECT_GE(plan.status.planned.size(), 3U);
    EXPECT_EQ(plan.status.remaining_bytes, -1) << "no broker has reported";
}

TEST_F(PlannerTest, ReplacesADeadBrokerAfterTheTimeoutWithoutAnyReport) {
    start(0, 3);
    cluster.create("t", 4, 3);
    cluster.stop(1);
    tick();
    const Plan early = tick(failure_timeout_ms - 1);
    EXPECT_TRUE(early.starting.empty());
    EXPECT_THAT(early.status.detail, HasSubstr("broker 1 is down"));
    EXPECT_EQ(tick(1).starting.size(), 3U);
    run_until_idle();
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::replicas), ElementsAre(4, 0, 4, 4));
}

TEST_F(PlannerTest, CancelsARepairThatHasCopiedLittleWhenTheBrokerReturns) {
    start(0, 2);
    cluster.create("t", 1, 3);
    start(3, 3);
    cluster.stop(2);
    tick();
    tick(failure_timeout_ms);
    ASSERT_EQ(row().move, MoveReason::broker_dead);
    cluster.start(2);
    controller::Change change(row());
    change.isr.push_back(BrokerId{2});
    const auto topic = cluster.image()->topic("t");
    cluster.replay({metadata::partition_change_record(topic->id, row(),
                                                      cluster.decided(*topic, row(), change))});
    report(gibibyte);
    EXPECT_EQ(tick().cancellations.size(), 1U);
    EXPECT_THAT(row().replicas,
                testing::UnorderedElementsAre(BrokerId{0}, BrokerId{1}, BrokerId{2}));
    EXPECT_EQ(row().move, MoveReason::none);
}

TEST_F(PlannerTest, CancelsAMoveWhoseTargetStaysDown) {
    start(0, 2);
    cluster.create("t", 1, 3);
    const auto replicas = row().replicas;
    start(3, 3);
    cluster.configure(replicas.front().value, config::broker_leaving, "true");
    tick();
    cluster.stop(3);
    EXPECT_TRUE(tick().cancellations.empty());
    const Plan plan = tick(settle_ms);
    ASSERT_EQ(plan.cancellations.size(), 1U);
    EXPECT_EQ(plan.cancellations.front().cause, "broker 3 is down");
    EXPECT_EQ(row().replicas, replicas);
}

TEST_F(PlannerTest, KeepsTheSourceOfAMoveIfAnotherReplicaDiesAndNoOtherBrokerIsLeft) {
    start(0, 1);
    cluster.create("t", 2, 2);
    start(2, 2);
    tick();
    const Move move = tick(settle_ms).starting.at(0);
    cluster.stop(1 - move.from.value);
    catch_up();
    ASSERT_TRUE(row(move.partition.index).is_reassigning()) << "only one replica would be in sync";
    tick();
    tick(failure_timeout_ms);
    EXPECT_THAT(row(move.partition.index).replicas,
                testing::UnorderedElementsAre(move.from, move.to));
}

TEST_F(PlannerTest, TriesAnotherTargetWhenTheNewLogFails) {
    start(0, 0);
    cluster.create("t", 1, 1);
    start(1, 2);
    cluster.configure(0, config::broker_leaving, "true");
    const BrokerId first = tick().starting.at(0).to;
    metadata::Partition failed = row();
    failed.offline_replicas = {first};
    cluster.replay(
        {metadata::partition_change_record(cluster.image()->topic("t")->id, row(), failed)});
    ASSERT_EQ(tick().cancellations.size(), 1U);
    EXPECT_NE(tick().starting.at(0).to, first);
}

TEST_F(PlannerTest, AMoveWithoutALeaderIsAStall) {
    start(0, 0);
    cluster.create("t", 1, 1);
    start(1, 1);
    cluster.configure(0, config::broker_leaving, "true");
    tick();
    cluster.stop(0);
    EXPECT_EQ(tick().status.state, BalanceStatus::stalled);
}

TEST_F(PlannerTest, NamesTheConstraintOfEachStall) {
    start(0, 2);
    cluster.create("t", 1, 3);
    cluster.create("u", 3, 1);
    cluster.stop(1);
    tick();
    const auto status = tick(failure_timeout_ms).status;
    EXPECT_EQ(status.state, BalanceStatus::stalled);
    std::vector<std::string> stalls;
    for (const auto& stall : status.stalls) stalls.push_back(stall.topic + " " + stall.constraint);
    EXPECT_THAT(stalls, ElementsAre("u no-leader", "t no-broker"));
}

TEST_F(PlannerTest, CopiesNothingWhenARackFallsSilentUntilItsBrokersAreUnregistered) {
    start(0, 5, 3);
    cluster.create("t", 2, 3);
    for (const int id : {0, 3}) cluster.stop(id);
    tick();
    const Plan plan = tick(failure_timeout_ms);
    EXPECT_TRUE(plan.starting.empty());
    ASSERT_EQ(plan.status.stall_count, 2);
    EXPECT_EQ(plan.status.stalls.front().constraint, "mass-outage");
    for (const int id : {0, 3})
        cluster.commit(*controller::unregister_broker(cluster.state(), BrokerId{id}));
    tick();
    EXPECT_EQ(tick(settle_ms).starting.size(), 2U);
}

TEST_F(PlannerTest, APartitionWithOneReplicaAcceptsWritesWhileItMoves) {
    start(0, 2);
    cluster.create("t", 1, 1);
    cluster.configure(row().leader.value, config::broker_leaving, "true");
    tick();
    ASSERT_EQ(row().replicas.size(), 2U);
    const metadata::PartitionStates states(*cluster.image(), cluster.static_configs);
    EXPECT_FALSE(states.of(*cluster.image()->topic("t"), row()).under_min_isr);
}

TEST_F(PlannerTest, ElectingTheNewReplicaAsItsMoveCompletesIsNotUnclean) {
    start(0, 1);
    cluster.create("t", 1, 1);
    cluster.configure(row().leader.value, config::broker_leaving, "true");
    tick();
    const metadata::Partition before = row();
    catch_up();
    ASSERT_NE(row().leader, before.leader);
    EXPECT_FALSE(metadata::is_unclean_election(before, row()));
}

TEST_F(PlannerTest, UnregistersALeavingBrokerOnceItIsEmptyAndHasStopped) {
    start(0, 3);
    cluster.create("t", 4, 3);
    cluster.configure(3, config::broker_leaving, "true");
    EXPECT_EQ(run_until_idle(), 3);
    EXPECT_TRUE(tick(settle_ms).departed.empty());
    cluster.stop(3);
    EXPECT_TRUE(tick().departed.empty());
    EXPECT_THAT(tick(settle_ms).departed, ElementsAre(BrokerId{3}));
}

TEST_F(PlannerTest, LeavesAnOperatorsAssignmentUntilTheTopicIsReleased) {
    start(0, 2);
    cluster.create("t", 3, 2);
    for (const int index : {0, 1, 2})
        ASSERT_EQ(cluster.reassign("t", index, {{0, 1}}), ErrorCode::none);
    catch_up();
    cluster.replay(controller::rebalance(cluster.state(), 0).records);
    EXPECT_EQ(run_until_idle(), 0);
    EXPECT_THAT(tick().status.detail, HasSubstr("3 partitions stay"));
    cluster.replay({metadata::topic_config_record("t", config::balancer_mode, "all")});
    EXPECT_EQ(run_until_idle(), 2);
}

TEST_F(PlannerTest, LeavesAnOnlyCopyUntilTheTopicIsReleased) {
    start(0, 0);
    cluster.create("t", 2, 1);
    start(1, 1);
    EXPECT_EQ(run_until_idle(), 0);
    cluster.replay({metadata::topic_config_record("t", config::balancer_mode, "all")});
    EXPECT_EQ(run_until_idle(), 1);
}

TEST_F(PlannerTest, DoesNotRestartAMoveThatAnOperatorHasCancelled) {
    start(0, 1);
    cluster.create("t", 2, 2);
    start(2, 2);
    tick();
    const Plan plan = tick(settle_ms);
    ASSERT_EQ(plan.starting.size(), 1U);
    const int index = plan.starting.front().partition.index;
    ASSERT_EQ(cluster.reassign("t", index, std::nullopt), ErrorCode::none);
    run_until_idle();
    EXPECT_THAT(row(index).replicas, testing::UnorderedElementsAre(BrokerId{0}, BrokerId{1}));
}

TEST_F(PlannerTest, RelievesOneFullDiskAndReportsAStallIfAllAreFull) {
    start(0, 3);
    cluster.create("t", 8, 2);
    report(5 * gibibyte,
           {{0, 65 * gibibyte}, {1, 65 * gibibyte}, {2, 65 * gibibyte}, {3, 65 * gibibyte}});
    const auto status = tick().status;
    ASSERT_EQ(status.stall_count, 4);
    EXPECT_THAT(status.stalls.front().message, HasSubstr("85 % full"));
    report(5 * gibibyte, {{0, 65 * gibibyte}});
    const Plan plan = tick();
    ASSERT_EQ(plan.starting.size(), 2U) << "down to 75 %";
    EXPECT_EQ(plan.starting.front().reason, MoveReason::disk_full);
    for (int round = 0; round < 5; ++round) {
        catch_up();
        report(5 * gibibyte, {{0, 65 * gibibyte}});
        for (const Move& move : tick(settle_ms).starting)
            EXPECT_TRUE(move.leadership || move.to != BrokerId{0});
    }
}

TEST_F(PlannerTest, SwapsLeadersButNoDataWhenOneBrokerLeadsAllBusyPartitions) {
    start(0, 2);
    cluster.create("t", 9, 3);
    std::set<int> busy;
    for (int index = 0; index < 9; ++index)
        if (row(index).leader == BrokerId{0}) busy.insert(index);
    const auto tick_with_traffic = [&](base::InstantMs elapsed_ms) {
        report(1);
        auto first = *loads.at(BrokerId{0});
        for (auto& p : first.partitions)
            p.bytes_in_per_second = busy.contains(p.partition_index) ? 10 << 20 : 0;
        loads[BrokerId{0}] = std::make_shared<const kafka::ReportLoadRequest>(first);
        return tick(elapsed_ms).starting;
    };
    tick_with_traffic(0);
    EXPECT_TRUE(tick_with_traffic(19 * settle_ms).empty()) << "too early to judge the traffic";
    for (int round = 0; round < 6; ++round)
        for (const Move& move : tick_with_traffic(20 * settle_ms))
            EXPECT_EQ(move.reason, MoveReason::leader_traffic);
    std::set<BrokerId> leaders;
    for (const int index : busy) leaders.insert(row(index).leader);
    EXPECT_EQ(leaders.size(), 3U);
}

TEST_F(PlannerTest, EvensOutLeadersWithIdlePartitions) {
    start(0, 2);
    place_many("jobs-a", 20, {0, 1, 2});
    place_many("jobs-b", 18, {1, 2, 0});
    place_many("jobs-c", 18, {2, 0, 1});
    place_many("quiet", 4, {0, 1, 2});
    EXPECT_EQ(run_with_busy_queues(), 0);
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::leaders), testing::Each(20));
}

TEST_F(PlannerTest, PrefersAChainOfIdleLeadersToOneWithTraffic) {
    start(0, 2);
    place_many("jobs-a", 2, {0, 2});
    place("jobs-b", {{1, 2}});
    place("jobs-c", {{2, 1}});
    place("quiet-a", {{0, 1}});
    place("quiet-b", {{1, 2}});
    // With these, each broker has six replicas.
    place("jobs-d", {{0, 1}});
    place("jobs-e", {{1, 0}});
    place("jobs-f", {{2, 0}});
    EXPECT_EQ(run_with_busy_queues(), 0);
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::leaders), testing::Each(3));
}

TEST_F(PlannerTest, MovesOnlyAsManyLeadersWithTrafficAsItMust) {
    start(0, 2);
    place_many("jobs", 4, {0, 1, 2});
    place_many("quiet", 2, {0, 1, 2});
    EXPECT_EQ(run_with_busy_queues(), 2);
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::leaders), testing::Each(2));
}

TEST_F(PlannerTest, MovesNoLeaderWithTrafficToEvenOutAnIdleTopic) {
    start(0, 1);
    place_many("jobs", 2, {0, 1});
    place("t", {{0, 1}, {1, 0}});
    EXPECT_EQ(run_with_busy_queues(), 0);
    EXPECT_THAT(per_broker(&BalanceStatus::Broker::leaders), testing::Each(2));
}

TEST_F(PlannerTest, LetsANewLeaderRestBeforeItMovesAgain) {
    start(0, 1);
    place("t", {{0, 1}});
    place("u", {{0, 1}});
    cluster.replay({metadata::topic_config_record("u", config::balancer_mode, "off")});
    tick();
    ASSERT_EQ(tick(settle_ms).starting.size(), 1U);
    for (const std::string name : {"v", "w"}) {
        place(name, {{1, 0}});
        cluster.replay({metadata::topic_config_record(name, config::balancer_mode, "off")});
    }
    EXPECT_TRUE(tick(250).starting.empty());
    EXPECT_TRUE(tick(9'749).starting.empty());
    EXPECT_EQ(tick(1).starting.size(), 1U);
    EXPECT_EQ(row().leader, BrokerId{0});
}

TEST_F(PlannerTest, EvensOutNothingWhileALiveBrokerIsOutOfSync) {
    start(0, 2);
    place("t", {{2, 0}});
    place("u", {{0, 1}, {1, 0}, {0, 1}, {1, 0}});
    fall_behind(2);
    tick();
    for (const auto elapsed_ms : {settle_ms, 4 * failure_timeout_ms}) {
        const Plan plan = tick(elapsed_ms);
        EXPECT_TRUE(plan.starting.empty());
        EXPECT_THAT(plan.status.detail, HasSubstr("broker 2 is out of sync"));
    }
    EXPECT_THAT(row().replicas, ElementsAre(BrokerId{2}, BrokerId{0}));
    catch_up();
    EXPECT_TRUE(tick().starting.empty()) << "it may fall behind again";
    EXPECT_EQ(run_until_idle(), 2);
}

TEST_F(PlannerTest, RedirectsARepairWhoseTargetStaysOutOfSync) {
    start(0, 3);
    place("t", {{0, 1}});
    place("u", {{2, 3}});
    place("v", {{3, 1}});
    cluster.configure(0, config::broker_leaving, "true");
    ASSERT_EQ(tick().starting.at(0).to, BrokerId{2});
    fall_behind(2);
    EXPECT_TRUE(tick().cancellations.empty());
    EXPECT_EQ(tick(settle_ms).cancellations.at(0).cause, "broker 2 is out of sync");
    EXPECT_EQ(tick().starting.at(0).to, BrokerId{3});
}

TEST_F(PlannerTest, APlanIsDroppedIfABrokerHasChangedSince) {
    start(0, 3);
    cluster.create("t", 4, 3);
    cluster.configure(3, config::broker_leaving, "true");
    const Plan plan = planner.plan(cluster.image(), loads, now);
    EXPECT_FALSE(actions_of(cluster.state(), plan).empty());
    cluster.configure(3, config::broker_leaving, "false");
    EXPECT_TRUE(actions_of(cluster.state(), plan).empty());
}

}  // namespace
}  // namespace balancer
