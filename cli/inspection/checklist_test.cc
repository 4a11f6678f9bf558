#include "cli/inspection/checklist.h"

#include <gmock/gmock.h>

#include "cli/inspection/bundle.h"
#include "common/config/pseudo_options.h"

namespace cli {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

void set_option(Inspection::Options& options, const std::string& name, const std::string& value) {
    options[name].value = value;
}

/// Starts with three brokers in three racks, which pass every check.
class ChecklistTest : public testing::Test {
  protected:
    ChecklistTest() {
        cluster.health.registered = cluster.health.answering = 3;
        cluster.health.controller = 0;
        cluster.health.has_node_reports = true;
        cluster.balance->state = BalanceStatus::balanced;
        cluster.quotas = size_t{1};
        for (const int32_t id : {0, 1, 2}) add_node(id);
        topic().metadata.name = "orders";
        topic().metadata.partitions.emplace_back().replica_nodes = {0, 1, 2};
        topic().min_isr = 2;
        set_option(*topic().options, "cleanup.policy", "delete");
        set_option(*topic().options, "retention.ms", "1000");
        set_option(*topic().options, "retention.bytes", "-1");
    }

    void add_node(int32_t id) {
        cluster.quorum->voters.emplace_back().replica_id = id;
        cluster.brokers->push_back({.id = id, .host = "host", .rack = "r" + std::to_string(id)});
        Inspection::Broker& added = cluster.brokers->back();
        added.log_dirs->push_back(
            {{"path", "/data"}, {"replicas", 1000}, {"free_bytes", 20}, {"total_bytes", 100}});
        for (const auto& [name, value] :
             std::map<std::string, std::string>{{"auto.create.topics.enable", "false"},
                                                {"backup.interval.ms", "1000"},
                                                {"default.replication.factor", "3"},
                                                {"deleted.topic.retention.ms", "1000"},
                                                {"min.insync.replicas", "2"},
                                                {"offsets.topic.replication.factor", "3"},
                                                {"transaction.state.log.replication.factor", "3"},
                                                {"unclean.leader.election.enable", "false"},
                                                {"write.caching", "false"},
                                                {config::kExposures, ""},
                                                {config::kMemoryLimitBytes, "0"},
                                                {config::kOpenFilesLimit, "65536"}})
            set_option(*added.options, name, value);
    }
    Inspection::Broker& broker(size_t id) { return cluster.brokers->at(id); }
    Inspection::Topic& topic() {
        cluster.topics->resize(1);
        return cluster.topics->front();
    }

    std::vector<std::string> remarks() const {
        std::vector<std::string> out;
        for (const CheckResult& result : run_checklist(cluster))
            for (const auto& remark : result.remarks)
                out.push_back(std::string(name(remark.outcome)) + " " + std::string(result.name) +
                              ": " + remark.text);
        return out;
    }

    Inspection cluster;
};

TEST_F(ChecklistTest, ASoundClusterPasses) { EXPECT_THAT(remarks(), IsEmpty()); }

TEST_F(ChecklistTest, CountsTheVoters) {
    add_node(3);
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("warn voters: the quorum has 4 voters")));
    cluster.quorum->voters.resize(1);
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("fail voters: the quorum has 1 voter,"),
                                       StartsWith("fail racks: rack r0 has 1 of 1 votes")));
}

TEST_F(ChecklistTest, FindsWhatOneRackTakesWithIt) {
    broker(1).rack = "r0";
    topic().metadata.partitions.emplace_back().replica_nodes = {0, 1};
    EXPECT_THAT(
        remarks(),
        ElementsAre(StartsWith("fail racks: rack r0 has 2 of 3 votes"),
                    "fail racks: topics with all replicas of a partition in one rack: orders",
                    "warn replication: topics with two replicas: orders"));
}

TEST_F(ChecklistTest, NamesABrokerWithoutARackAndVotersOfUnknownRacks) {
    cluster.quorum->voters[2].replica_id = 100;
    EXPECT_THAT(remarks(), ElementsAre("warn racks: controller 100: the rack is unknown"));
    broker(2).rack.reset();
    EXPECT_THAT(remarks(), ElementsAre("fail racks: broker 2: no rack"));
}

TEST_F(ChecklistTest, MinIsrMustLeaveTwoCopiesAndSpareAReplica) {
    topic().min_isr = 1;
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("warn replication: topics that may acknowl")));
    topic().min_isr = 3;
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("warn replication: topics that reject acks")));
}

TEST_F(ChecklistTest, UnlimitedRetentionNeedsCompactionOrTiering) {
    set_option(*topic().options, "retention.ms", "-1");
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("warn retention: topics that grow")));
    set_option(*topic().options, "remote.storage.enable", "true");
    EXPECT_THAT(remarks(), IsEmpty());
    set_option(*topic().options, "remote.storage.enable", "false");
    set_option(*topic().options, "cleanup.policy", "compact");
    EXPECT_THAT(remarks(), IsEmpty());
}

TEST_F(ChecklistTest, ComparesTheLimitsWithTheReplicas) {
    broker(0).log_dirs->at(0)["free_bytes"] = 19;
    set_option(*broker(1).options, config::kOpenFilesLimit, "4096");
    set_option(*broker(2).options, config::kMemoryLimitBytes, std::to_string(512 << 20));
    EXPECT_THAT(remarks(),
                ElementsAre("fail limits: broker 0, /data: the disk is 81 % full",
                            "fail limits: broker 1: it may open 4096 files, and with 1000 replicas "
                            "it needs 12192",
                            StartsWith("fail limits: broker 2: its memory limit is 512 MiB")));
}

TEST_F(ChecklistTest, AMissingNodeLeavesNeitherASpareVoteNorAClock) {
    cluster.health.unheard = {2};
    EXPECT_THAT(remarks(), ElementsAre(StartsWith("fail health: controller 2"),
                                       StartsWith("fail voters: without controller 2, one more"),
                                       "unknown clocks: node 2: no report of the clock"));
}

TEST_F(ChecklistTest, NamesABrokerThatIsDrainedOrTreatsTopicsDifferently) {
    for (const size_t id : {0, 1, 2})
        set_option(*broker(id).options, "message.max.bytes", id == 1 ? "10" : "1000");
    cluster.balance->brokers.emplace_back().state = "drained";
    EXPECT_THAT(
        remarks(),
        ElementsAre(
            StartsWith("warn health: broker 0: drained"),
            "warn options: message.max.bytes differs: '10' on broker 1; '1000' on brokers 0,2"));
}

TEST_F(ChecklistTest, BrokersThatNameUsersDifferentlyAreNamed) {
    set_option(*broker(0).options, "sasl.kerberos.principal.to.local.rules", "DEFAULT");
    set_option(*broker(1).options, "sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]/U");
    EXPECT_THAT(
        remarks(),
        ElementsAre(StartsWith("warn options: sasl.kerberos.principal.to.local.rules differs")));
}

TEST_F(ChecklistTest, UnsafeDefaultsFailBeforeThereIsATopic) {
    cluster.topics->clear();
    set_option(*broker(0).options, "offsets.topic.replication.factor", "1");
    set_option(*broker(1).options, "write.caching", "true");
    EXPECT_THAT(remarks(),
                ElementsAre("fail replication: broker 0: offsets.topic.replication.factor is 1",
                            "fail durability: broker 1: new topics get write.caching=true"));
}

TEST_F(ChecklistTest, AWrongClockFailsOnlyItsOwnCheck) {
    cluster.health.clock_problems = {"the clock of node 1 is ahead"};
    EXPECT_THAT(remarks(), ElementsAre("fail clocks: the clock of node 1 is ahead"));
}

TEST_F(ChecklistTest, WhatCanNotBeReadDoesNotPass) {
    broker(1).options->erase(config::kExposures);
    EXPECT_THAT(remarks(),
                ElementsAre("unknown security: broker 1 is an older release, or not Moldau"));
    const auto error = base::unavailable("no broker answers");
    cluster = {{}, error, error, error, error, error, error};
    for (const CheckResult& result : run_checklist(cluster))
        EXPECT_GT(result.outcome(), CheckResult::Outcome::warn) << result.name;
}

TEST(BundleTest, HidesTheSecretsOfUrls) {
    EXPECT_EQ(without_url_secrets("https://ann:secret@host/keys"), "(hidden)");
    EXPECT_EQ(without_url_secrets("https://host/keys?token=secret"), "(hidden)");
    EXPECT_EQ(without_url_secrets("0@host:1,SSL://host:2"), "0@host:1,SSL://host:2");
}

}  // namespace
}  // namespace cli
