#include <gtest/gtest.h>

#include "common/config/broker_options.h"
#include "common/metadata/drained.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/partitions.h"
#include "controller/decisions/placement.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/rebalance.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace controller {
namespace {

using base::BrokerId;
using kafka::ErrorCode;
using Ids = std::vector<BrokerId>;

/// What a broker leads while broker.drained is set of it.
class Drains : public testing::Test {
  protected:
    static constexpr base::TopicId kTopic{7, 7};  // others are drawn
    Drains() { cluster.replay({metadata::topic_record("t", kTopic)}); }
    int32_t add(Ids replicas, Ids isr) {
        metadata::Partition p;
        p.index = count++;
        p.leader = isr.front();
        p.replicas = std::move(replicas);
        p.isr = std::move(isr);
        cluster.replay({metadata::partition_record(kTopic, p)});
        return p.index;
    }
    ErrorCode set(const std::string& broker, std::optional<std::string> value) {
        constexpr int8_t broker_resource = 4, set = 0, remove = 1;
        kafka::IncrementalAlterConfigsRequest request;
        auto& r = request.resources.emplace_back();
        r.resource_type = broker_resource;
        r.resource_name = broker;
        r.configs.push_back({config::kDrained, value ? set : remove, value});
        auto decision = incremental_alter_configs(cluster.state(), request);
        return cluster.commit(std::move(decision)).responses.at(0).error_code;
    }
    ErrorCode drain(BrokerId id) { return set(std::to_string(id.value), "true"); }
    ErrorCode undrain(BrokerId id) { return set(std::to_string(id.value), std::nullopt); }
    const metadata::Partition& at(int32_t i) { return *cluster.image()->partition({kTopic, i}); }
    void start(BrokerId id) {
        metadata::Broker broker;
        broker.id = id;
        broker.incarnation = {9, 9};
        const int64_t next = cluster.image()->position().index + 1;
        cluster.commit(*register_broker(cluster.state(), {broker, 1}, next, false));
        cluster.commit(*beat(cluster.state(), id, next));
    }
    /// The leader takes these into the ISR.
    ErrorCode propose(int32_t index, const Ids& isr) {
        const auto& p = at(index);
        kafka::AlterPartitionRequest request;
        request.broker_id = p.leader.value;
        request.broker_epoch = cluster.image()->broker(p.leader)->epoch;
        auto& topic = request.topics.emplace_back();
        topic.topic_id = kTopic;
        auto& row = topic.partitions.emplace_back();
        row.partition_index = index;
        row.leader_epoch = p.leader_epoch;
        row.partition_epoch = p.partition_epoch;
        for (const auto id : isr) row.new_isr_with_epochs.push_back({id.value, -1});
        return cluster.commit(alter_partitions(cluster.state(), request))
            .topics.at(0)
            .partitions.at(0)
            .error_code;
    }

    TestCluster cluster{3};
    int32_t count = 0;
};

TEST_F(Drains, OthersLeadAtOnceAndTheBrokerFollows) {
    const auto whole = add({k0, k1, k2}, {k0, k1, k2});
    const auto alone = add({k0, k1}, {k0});
    const auto single = add({k0}, {k0});
    const auto other = add({k1, k0}, {k1, k0});
    EXPECT_EQ(drain(k0), ErrorCode::none);
    EXPECT_EQ(at(whole).leader, k1);
    EXPECT_EQ(at(whole).leader_epoch, 1);
    EXPECT_EQ(at(whole).isr, (Ids{k0, k1, k2})) << "it stays in sync";
    EXPECT_EQ(at(alone).leader, k0) << "nobody else is in sync";
    EXPECT_EQ(at(single).leader, k0);
    EXPECT_EQ(at(other).partition_epoch, 0) << "it does not concern this one";
    EXPECT_EQ(cluster.image()->position().index, 7) << "one decision";
}

TEST_F(Drains, WhoComesIntoSyncLeadsInItsPlace) {
    const auto p = add({k0, k1}, {k0});
    drain(k0);
    ASSERT_EQ(at(p).leader, k0);
    EXPECT_EQ(propose(p, {k0, k1}), ErrorCode::new_leader_elected);
    EXPECT_EQ(at(p).leader, k1);
    EXPECT_EQ(at(p).isr, (Ids{k0, k1}));
}

TEST_F(Drains, NothingGivesLeadershipBack) {
    const auto p = add({k0, k1, k2}, {k0, k1, k2});
    drain(k0);
    EXPECT_TRUE(rebalance(cluster.state(), 0).records.empty());
    kafka::ElectLeadersRequest elect;
    elect.topic_partitions->push_back({"t", {p}});
    EXPECT_EQ(cluster.commit(elect_leaders(cluster.state(), elect))
                  .replica_election_results.at(0)
                  .partition_result.at(0)
                  .error_code,
              ErrorCode::election_not_needed);
    kafka::AlterPartitionReassignmentsRequest move;
    move.topics.push_back({"t", {{p, std::vector<int32_t>{0, 2}}}});
    cluster.commit(alter_reassignments(cluster.state(), move));
    EXPECT_EQ(at(p).replicas, (Ids{k0, k2}));
    EXPECT_EQ(at(p).leader, k2) << "the first one is drained";
}

TEST_F(Drains, ItLeadsWhereTheOthersAreGone) {
    const auto p = add({k0, k1}, {k0, k1});
    drain(k0);
    cluster.commit(*fence_broker(cluster.state(), k1, 1));
    EXPECT_EQ(at(p).leader, k0);
}

TEST_F(Drains, AmongDrainedOnesTheLeaderStays) {
    const auto p = add({k0, k1}, {k0, k1});
    drain(k0);
    drain(k1);
    EXPECT_EQ(at(p).leader, k1);
    EXPECT_TRUE(rebalance(cluster.state(), 0).records.empty());
    undrain(k0);
    EXPECT_EQ(at(p).leader, k0) << "one can lead that is not drained";
}

TEST_F(Drains, AShutdownThatIsCalledOffRelievesADrainedLeader) {
    const auto first = add({k1, k0}, {k1, k0}), second = add({k0, k1}, {k0, k1});
    Heartbeat shutdown{.broker = k1, .epoch = 1, .metadata_index = 9, .wants_shutdown = true};
    cluster.commit(*heartbeat(cluster.state(), shutdown, {}, 1));
    ASSERT_EQ(at(first).leader, k0);
    ASSERT_TRUE(contains(at(second).isr, k1)) << "one at a time";
    drain(k0);
    EXPECT_EQ(at(second).leader, k0) << "k1 is about to stop";
    cluster.commit(*beat(cluster.state(), k1, 1));
    EXPECT_EQ(at(second).leader, k1);
    EXPECT_EQ(at(first).leader, k0) << "k1 has left its ISR";
}

TEST_F(Drains, WhatListsItFirstComesBackAtOnce) {
    const auto first = add({k0, k1}, {k0, k1}), second = add({k1, k0}, {k0, k1});
    const auto lagging = add({k0, k1}, {k1});
    drain(k0);
    ASSERT_EQ(at(first).leader, k1);
    undrain(k0);
    EXPECT_EQ(at(first).leader, k0);
    EXPECT_EQ(at(second).leader, k1) << "it was never to lead that one";
    EXPECT_EQ(at(lagging).leader, k1) << "it has to catch up first";
    drain(k0);
    EXPECT_EQ(set("0", "false"), ErrorCode::none);
    EXPECT_EQ(at(first).leader, k0) << "said in the other way";
}

TEST_F(Drains, TheNextStartEndsIt) {
    const auto p = add({k0, k1}, {k0, k1});
    drain(k0);
    start(k0);
    EXPECT_FALSE(metadata::drained(*cluster.image(), k0));
    EXPECT_TRUE(cluster.image()->broker_configs(k0).empty());
    ASSERT_EQ(propose(p, {k1, k0}), ErrorCode::none);
    EXPECT_EQ(rebalance(cluster.state(), 0).records.size(), 1u);
}

TEST_F(Drains, NewPartitionsGoToOthersWhereTheyCan) {
    drain(k0);
    for (const size_t replicas : {1, 2, 3}) {
        const auto placed = place(*cluster.image(), 6, replicas, 0);
        ASSERT_TRUE(placed.ok());
        for (const auto& ids : *placed) {
            EXPECT_NE(ids.front(), k0);
            EXPECT_EQ(contains(ids, k0), replicas == 3);
        }
    }
    kafka::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = "by-hand";
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    topic.assignments.push_back({0, {0, 1}});
    const auto ids = cluster.next_ids(1);
    cluster.commit(create_topics(cluster.state(), request, ids, 0));
    EXPECT_EQ(cluster.image()->partition({ids[0], 0})->leader, k1);
}

TEST_F(Drains, ADrainedOneGetsReplicasBeforeOneThatIsOutOfService) {
    drain(k0);
    cluster.fence(1);
    const auto two = place(*cluster.image(), 4, 2, 0);
    ASSERT_TRUE(two.ok());
    for (const auto& ids : *two) EXPECT_EQ(ids, (Ids{k2, k0}));
    drain(k2);
    EXPECT_TRUE(place(*cluster.image(), 4, 2, 0).ok()) << "somebody has to take it";
}

TEST_F(Drains, IsSaidOfOneBrokerAtATime) {
    EXPECT_EQ(set("", "true"), ErrorCode::invalid_request);
    EXPECT_EQ(set("0", "perhaps"), ErrorCode::invalid_config);
    EXPECT_EQ(set("7", "true"), ErrorCode::broker_id_not_registered);
}

}  // namespace
}  // namespace controller
