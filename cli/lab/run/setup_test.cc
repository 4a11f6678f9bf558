#include "cli/lab/run/setup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "cli/lab/scenario/scenario.h"

namespace lab {
namespace {

using testing::Contains;
using testing::Not;
using testing::Pair;

std::vector<std::pair<std::string, std::string>> first_configs(const std::string& text,
                                                               bool is_external) {
    const auto scenario = parse_scenario("test", text);
    EXPECT_TRUE(scenario.ok()) << scenario.status();
    return topics_for(*scenario, "t", is_external).at(0).configs;
}

TEST(SetupTest, OverridesTheRetentionOfAnExternalCluster) {
    const auto external = first_configs("load 1s\n", true);
    EXPECT_THAT(external, Contains(Pair("cleanup.policy", "delete")));
    EXPECT_THAT(external, Contains(Pair("retention.bytes", "-1")));
    EXPECT_THAT(external, Contains(Pair("retention.ms", "1209600000")));
    // On local brokers a wrong clock must not make the default retention delete anything.
    EXPECT_THAT(first_configs("load 1s\n", false), Not(Contains(testing::Key("retention.ms"))));
}

TEST(SetupTest, AScenarioMayHaveRetention) {
    for (const bool is_external : {false, true})
        EXPECT_THAT(first_configs("retention 500000\nload 1s\n", is_external),
                    Contains(Pair("retention.bytes", "500000")));
}

Scenario scenario_with(const std::string& line) {
    return parse_scenario("test", line + "\nload 1s\n").value();
}

TEST(SetupTest, TheBalancerRunsOnlyInScenariosThatUseIt) {
    constexpr const char* off = "balancer.enable=false";
    EXPECT_THAT(brokers_for(scenario_with("kill the leader"), 0).options, Contains(off));
    EXPECT_THAT(brokers_for(scenario_with("add broker 3"), 0).options, Not(Contains(off)));
}

TEST(SetupTest, BrokersDependOnDnsOnlyInScenariosThatSlowIt) {
    EXPECT_FALSE(brokers_for(scenario_with("kill the leader"), 0).dns_faults);
    EXPECT_TRUE(brokers_for(scenario_with("slow the dns of all to 10s"), 0).dns_faults);
}

TEST(SetupTest, ABucketTiersTheTopicsThatAreNotCompacted) {
    for (const cli::NewTopic& one : topics_for(scenario_with("bucket\ntransactions"), "t", false))
        EXPECT_EQ(is_tiered(one), one.name != "t-keys") << one.name;
    EXPECT_FALSE(is_tiered(topics_for(scenario_with("transactions"), "t", false).at(0)));
}

TEST(SetupTest, TopicsInheritADefaultThatAMistakeCouldLower) {
    const auto own_min_isr = Contains(testing::Key("min.insync.replicas"));
    EXPECT_THAT(first_configs("kill broker 1\n", false), own_min_isr);
    EXPECT_THAT(first_configs("unregister broker 1\n", false), Not(own_min_isr));
    EXPECT_THAT(first_configs("min isr 3\nunregister broker 1\n", false), own_min_isr);
}

TEST(SetupTest, TheNativeClientNeedsLocalBrokersAndAcksAll) {
    EXPECT_TRUE(check_native_client(scenario_with("transactions"), true).ok());
    const auto elsewhere = check_native_client(scenario_with("acks all"), false);
    EXPECT_TRUE(absl::IsInvalidArgument(elsewhere)) << elsewhere;
    EXPECT_THAT(elsewhere.message(), testing::HasSubstr("brokers that the lab starts"));
    const auto weaker = check_native_client(scenario_with("acks 1"), true);
    EXPECT_TRUE(absl::IsInvalidArgument(weaker)) << weaker;
    EXPECT_THAT(weaker.message(), testing::HasSubstr("acks 1"));
}

}  // namespace
}  // namespace lab
