#include "cli/cluster/health.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace cli {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

using Partition = kafka::MetadataResponse::MetadataResponsePartition;

Partition partition(int32_t leader, std::vector<int32_t> replicas, std::vector<int32_t> isr) {
    Partition out;
    out.leader_id = leader;
    out.replica_nodes = std::move(replicas);
    out.isr_nodes = std::move(isr);
    return out;
}

/// Brokers 0 to 2, of which 1 leads the controllers, and 0 was asked.
class HealthTest : public testing::Test {
  protected:
    HealthTest() {
        Witness& asked = survey.witnesses.emplace_back();
        asked.address = at(0);
        asked.cluster.cluster_id = "cluster";
        for (const int32_t id : {2, 0, 1}) {
            auto& b = asked.cluster.brokers.emplace_back();
            b.broker_id = id;
            b.host = at(id).host;
            b.port = at(id).port;
        }
        metadata.controller_id = 2;
        asked.quorum.emplace();
        asked.quorum->leader_id = 1;
        asked.quorum->leader_epoch = 4;
        add("whole", {partition(0, {0, 1, 2}, {2, 1, 0}), partition(1, {1}, {1})});
    }
    static Endpoint at(int32_t broker) { return {"host", static_cast<uint16_t>(9000 + broker)}; }
    void add(const std::string& name, std::vector<Partition> partitions) {
        auto& topic = metadata.topics.emplace_back();
        topic.name = name;
        topic.partitions = std::move(partitions);
    }
    Witness& asked() { return survey.witnesses.front(); }
    auto& broker(size_t place) { return asked().cluster.brokers[place]; }
    void ask(const Endpoint& address, const std::string& silence) {
        Witness other = asked();
        other.address = address;
        other.silence = silence;
        survey.witnesses.push_back(std::move(other));
    }
    Health health() const { return health_of(survey, metadata, min_isr); }

    Survey survey;
    kafka::MetadataResponse metadata;
    MinIsr min_isr;
};

TEST_F(HealthTest, AGoodClusterIsOneLine) {
    ask(at(1), "");
    EXPECT_THAT(health().problems(), IsEmpty());
    EXPECT_EQ(health().state(), State::healthy);
    EXPECT_EQ(health().line(false),
              "cluster  HEALTHY  3/3 brokers  controller b1  epoch 4  offline 0  "
              "under-min-isr 0  under-replicated 0");
    EXPECT_EQ(health().json()["partitions"], 2);
    EXPECT_EQ(health().json()["healthy"], true);
    EXPECT_EQ(health().json()["state"], "healthy");
    EXPECT_EQ(health().json()["answering"], 2);
    EXPECT_THAT(topics_out_of_sync(metadata), IsEmpty());
}

TEST_F(HealthTest, WhoeverDoesNotAnswerIsNamed) {
    ask(at(2), "host:9002 does not answer");
    ask({"elsewhere", 1}, "can't connect to elsewhere:1: Connection refused");
    const Health h = health();
    EXPECT_EQ(h.state(), State::degraded);
    EXPECT_THAT(h.problems(), ElementsAre("broker 2: host:9002 does not answer"));
    EXPECT_THAT(h.what_to_do(), ElementsAre(testing::HasSubstr("Check the logs")));
    EXPECT_THAT(h.notes(), ElementsAre("can't connect to elsewhere:1: Connection refused; no "
                                       "broker of this cluster has that address"));
    EXPECT_EQ(h.json()["silent"][0]["broker"], 2);
    EXPECT_TRUE(h.json()["silent"][1]["broker"].is_null());
    broker(0).is_fenced = true;
    EXPECT_THAT(health().problems(), ElementsAre("broker 2 is out of service")) << "said once";
    broker(0).is_fenced = false;
    survey.witnesses.erase(survey.witnesses.begin() + 1);
    EXPECT_EQ(health().state(), State::healthy) << "what is not of the cluster is not missed";
}

TEST_F(HealthTest, AnOpenControllerListenerIsNoted) {
    ask(at(2), "");
    asked().mixed = survey.witnesses.back().mixed = true;
    EXPECT_EQ(health().state(), State::healthy);
    EXPECT_THAT(health().notes(),
                ElementsAre(testing::HasSubstr("listener of brokers 0,2 without TLS")));
}

TEST_F(HealthTest, TopicsThatStopAtEachRestartAreNoted) {
    add("pair", {partition(0, {0, 1}, {0, 1})});
    min_isr = {{"whole", 2}, {"pair", 1}};
    EXPECT_THAT(health().notes(), IsEmpty());
    min_isr["pair"] = 2;
    EXPECT_EQ(health().state(), State::healthy);
    EXPECT_THAT(health().notes(), ElementsAre(testing::HasSubstr("all replicas of 'pair'. While")));
}

TEST_F(HealthTest, WithoutAnyAnswerItSaysSo) {
    asked().silence = "host:9000 does not answer";
    ask(at(1), "can't connect to host:9001: Connection refused");
    const Health h = health();
    EXPECT_EQ(h.state(), State::unavailable);
    EXPECT_EQ(h.line(false), "(no id)  UNAVAILABLE  no broker answers");
    EXPECT_THAT(h.problems(), ElementsAre("no broker answers: host:9000 does not answer, can't "
                                          "connect to host:9001: Connection refused"));
    EXPECT_THAT(h.what_to_do(), ElementsAre(testing::StartsWith("Start the brokers")));
    EXPECT_TRUE(h.json()["cluster"].is_null());
    EXPECT_EQ(h.json()["state"], "unavailable");
}

TEST_F(HealthTest, TheBrokerThatKnowsTheNewestControllerIsBelieved) {
    ask(at(2), "");
    survey.witnesses.back().quorum->leader_epoch = 5;
    survey.witnesses.back().quorum->leader_id = 0;
    asked().quorum.reset();
    EXPECT_EQ(health().controller, 0);
    EXPECT_EQ(health().epoch, 5);
    EXPECT_THAT(health().problems(), ElementsAre("broker 0 does not reach the controller"));
}

TEST_F(HealthTest, ControllersThatAreNotHeardAreNamed) {
    for (const int32_t id : {0, 1, 2}) {
        auto& voter = asked().quorum->voters.emplace_back();
        voter.replica_id = id;
        voter.last_caught_up_timestamp = voter.last_fetch_timestamp = 100'000;
    }
    EXPECT_THAT(health().problems(), IsEmpty());
    asked().quorum->voters[2].last_fetch_timestamp = 90'000;
    EXPECT_THAT(health().problems(),
                ElementsAre("controller 2 has no contact with the active controller"));
    asked().quorum->voters[0].last_fetch_timestamp = -1;
    EXPECT_THAT(health().problems(),
                ElementsAre("controllers 0,2 have no contact with the active controller"));
    asked().quorum->voters[1].last_caught_up_timestamp = -1;
    EXPECT_THAT(health().problems(), IsEmpty()) << "it tells no times";
}

TEST_F(HealthTest, TopicsThatCanNotBeReadAreNotTakenForNone) {
    const Health h = health_of(survey, base::unavailable("it closed the connection"), {});
    EXPECT_EQ(h.state(), State::degraded);
    EXPECT_THAT(h.problems(), ElementsAre("the topics can't be read: it closed the connection"));
    EXPECT_THAT(h.line(false), testing::EndsWith("offline ?  under-min-isr ?  under-replicated ?"));
}

TEST_F(HealthTest, DegradedNodesAreNamedWithTheirCause) {
    Health found = health();
    EXPECT_EQ(found.json()["degraded_nodes"].dump(), "[]");
    found.degradations = {
        {1, kafka::Degradation::slow_disk, "/a", "slow disk under /a"},
        {2, kafka::Degradation::stalled_disk, "/b", "disk stalled under /\x1b\n"}};
    EXPECT_EQ(found.state(), State::degraded);
    EXPECT_THAT(found.problems(),
                ElementsAre("node 1: slow disk under /a",
                            testing::MatchesRegex("node 2: disk stalled under /[[:print:]]+")));
    EXPECT_THAT(found.what_to_do(), ElementsAre(testing::StartsWith("Check the disk")));
    EXPECT_THAT(found.blamed_nodes(), ElementsAre(1, 2));
    EXPECT_EQ(found.json()["degraded_nodes"][0].dump(),
              R"({"node":1,"cause":"slow_disk","directory":"/a","message":"slow disk under /a"})");
}

TEST_F(HealthTest, BlockedQueuesAreNamedWithTheirCause) {
    Health found = health();
    found.blocked_queues = {{"workers", "jobs", 0, "why"}, {"workers", "jobs", 2, "why"}};
    EXPECT_EQ(found.state(), State::degraded);
    EXPECT_THAT(found.problems(),
                ElementsAre("share group workers is blocked in jobs-0, jobs-2: why"));
    EXPECT_THAT(found.what_to_do(), ElementsAre(testing::StartsWith("Repair the dead-letter")));
    EXPECT_EQ(found.json()["blocked_queues"][1].dump(),
              R"({"group":"workers","topic":"jobs","partition":2,"cause":"why"})");
}

TEST_F(HealthTest, AWarningIsAFindingButNoProblem) {
    Health found = health();
    found.config_warnings = {"retention differs"};
    EXPECT_EQ(found.state(), State::healthy);
    EXPECT_EQ(found.json()["findings"].dump(),
              R"([{"kind":"options","severity":"warning","symptom":"retention differs",)"
              R"("remedy":"","nodes":[],"alert":"MoldauClusterFinding"}])");
}

TEST_F(HealthTest, FencedBrokersAreNamed) {
    broker(0).is_fenced = broker(1).is_fenced = true;
    EXPECT_THAT(health().problems(), ElementsAre("brokers 0,2 are out of service"));
    EXPECT_EQ(health().line(false),
              "cluster  DEGRADED  1/3 brokers  controller b1  epoch 4  offline 0  "
              "under-min-isr 0  under-replicated 0");
    broker(0).is_fenced = false;
    EXPECT_THAT(health().problems(), ElementsAre("broker 0 is out of service"));
}

TEST_F(HealthTest, AStoppedBrokerThatHasLeftIsNoProblem) {
    broker(0).is_fenced = true;
    BalanceStatus balance{.brokers = {{.id = 1, .state = "cordoned"}, {.id = 2, .state = "left"}}};
    const Health h = health_of(survey, metadata, min_isr, balance);
    EXPECT_EQ(h.state(), State::healthy);
    EXPECT_THAT(h.line(false), testing::EndsWith("under-replicated 0  cordoned 1  left 2"));
    balance.brokers[1].state = "leaving";
    EXPECT_THAT(health_of(survey, metadata, min_isr, balance).problems(),
                ElementsAre("broker 2 is out of service"));
}

TEST_F(HealthTest, PartitionsAreCountedByWhatIsWrong) {
    add("offline", {partition(-1, {1, 2}, {1})});
    add("short", {partition(0, {0, 1, 2}, {0}), partition(0, {0, 1, 2}, {0, 1})});
    add("unasked", {partition(0, {0, 1}, {0})});
    EXPECT_THAT(topics_out_of_sync(metadata), ElementsAre("offline", "short", "unasked"));
    min_isr = {{"offline", 1}, {"short", 2}};
    const Health h = health();
    EXPECT_EQ(h.leaderless.size(), 1u);
    EXPECT_EQ(h.under_replicated, 4u);
    EXPECT_EQ(h.under_min_isr, 1u);
    EXPECT_THAT(h.what_to_do(),
                ElementsAre(testing::StartsWith(
                                "Without a leader: offline-0. No replica in service is known"),
                            testing::StartsWith("Acknowledged records are safe."),
                            "To see more: moldau topic describe offline short unasked"));
    EXPECT_THAT(h.json()["degraded_topics"], ElementsAre("offline", "short", "unasked"));
    EXPECT_THAT(h.problems(), ElementsAre("1 partition has no leader",
                                          "1 partition has too few replicas in sync for acks=all"));
    min_isr.clear();
    metadata.topics.erase(metadata.topics.begin() + 1);
    EXPECT_THAT(health().problems(),
                ElementsAre("3 partitions have replicas that are not in sync"));
}

TEST_F(HealthTest, NamesTheBrokersInServiceThatAreBehind) {
    for (const int32_t id : {0, 2}) metadata.brokers.emplace_back().node_id = id;
    add("short", {partition(0, {0, 1, 2}, {0})});
    EXPECT_THAT(health().what_to_do(),
                testing::Contains(testing::StartsWith("Replicas on broker 2 are behind.")));
}

TEST_F(HealthTest, TellsWhatToDo) {
    EXPECT_THAT(health().what_to_do(), IsEmpty());
    broker(0).is_fenced = true;
    asked().quorum.reset();
    for (int i = 0; i < 7; ++i) add("t" + std::to_string(i), {partition(0, {0, 2}, {0})});
    EXPECT_THAT(
        health().what_to_do(),
        ElementsAre(testing::StartsWith("Start controllers until a majority"),
                    testing::StartsWith("Start the brokers that are not running."),
                    "Further replicas may have failed since.", "To see more: moldau broker list",
                    "To see more: moldau topic describe t0 t1 t2 t3 t4 (and 2 more topics: "
                    "cluster status -o json)"));
    EXPECT_EQ(health().degraded.size(), 7u);
}

TEST_F(HealthTest, NoPartitionNeedsMoreReplicasThanItHas) {
    add("two", {partition(0, {0, 1}, {0, 1}), partition(0, {0, 1}, {0})});
    min_isr = {{"two", 5}};
    EXPECT_EQ(health().under_min_isr, 1u);
}

TEST_F(HealthTest, WithoutAControllerTheClusterIsUnavailable) {
    asked().quorum.reset();
    EXPECT_EQ(health().state(), State::unavailable);
    EXPECT_THAT(health().problems(), ElementsAre("no controller is active"));
    EXPECT_EQ(health().line(false),
              "cluster  UNAVAILABLE  3/3 brokers  no controller  offline 0  under-min-isr 0  "
              "under-replicated 0");
    EXPECT_TRUE(health().json()["controller"].is_null());
}

TEST_F(HealthTest, WithoutABrokerInServiceItIsUnavailable) {
    for (auto& b : asked().cluster.brokers) b.is_fenced = true;
    EXPECT_EQ(health().state(), State::unavailable);
}

TEST_F(HealthTest, BrokersWithoutAQuorumSayWhoTheControllerIs) {
    asked().quorum.reset();
    asked().quorum_known = false;
    EXPECT_THAT(health().problems(), IsEmpty());
    EXPECT_EQ(health().controller, 2);
    EXPECT_EQ(health().epoch, std::nullopt);
}

TEST_F(HealthTest, NamesOfflineReplicasAndWhatAPartitionWaitsFor) {
    metadata.brokers = {{.node_id = 0}, {.node_id = 1}};
    auto waiting = partition(-1, {0, 1, 2}, {});
    waiting.offline_replicas = {1, 2};
    add("orders", {waiting});
    EXPECT_THAT(health().problems(), testing::Contains("offline replicas: orders-0 on broker 1"));
    EXPECT_THAT(health().what_to_do(),
                testing::Contains(testing::AllOf(
                    testing::StartsWith(
                        "Without a leader: orders-0. Waiting for the replicas on brokers 1,2,"),
                    testing::EndsWith("moldau partition elect TOPIC --unclean"))));
    EXPECT_EQ(health().json()["offline_partitions"].dump(), R"(["orders-0"])");
}

}  // namespace
}  // namespace cli
