#include "lab/run/setup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "lab/scenario/scenario.h"

namespace cli::trial {
namespace {

using testing::Contains;
using testing::Key;
using testing::Not;
using testing::Pair;

std::vector<std::pair<std::string, std::string>> first_configs(const std::string& text,
                                                               bool is_foreign) {
    const auto scenario = lab::parse_scenario("test", text);
    EXPECT_TRUE(scenario.ok()) << scenario.status();
    return topics_for(*scenario, "t", is_foreign).at(0).configs;
}

TEST(SetupTest, NoDefaultOfAForeignClusterTakesRecordsAway) {
    const auto foreign = first_configs("load 1s\n", true);
    EXPECT_THAT(foreign, Contains(Pair("cleanup.policy", "delete")));
    EXPECT_THAT(foreign, Contains(Pair("retention.bytes", "-1")));
    EXPECT_THAT(foreign, Contains(Pair("retention.ms", "1209600000")));
    // On local brokers a wrong clock must not make the default retention delete anything.
    EXPECT_THAT(first_configs("load 1s\n", false), Not(Contains(Key("retention.ms"))));
}

TEST(SetupTest, AScenarioMayHaveRetention) {
    for (const bool is_foreign : {false, true})
        EXPECT_THAT(first_configs("retention 500000\nload 1s\n", is_foreign),
                    Contains(Pair("retention.bytes", "500000")));
}

lab::Scenario scenario_with(const std::string& line) {
    return lab::parse_scenario("test", line + "\nload 1s\n").value();
}

TEST(SetupTest, MoldausOwnClientNeedsBrokersOfTheLabAndAllAcknowledgements) {
    EXPECT_TRUE(can_be_native(scenario_with("transactions"), true).ok());
    const auto elsewhere = can_be_native(scenario_with("acks all"), false);
    EXPECT_TRUE(absl::IsInvalidArgument(elsewhere)) << elsewhere;
    EXPECT_THAT(elsewhere.message(), testing::HasSubstr("brokers that the lab starts"));
    const auto weaker = can_be_native(scenario_with("acks 1"), true);
    EXPECT_TRUE(absl::IsInvalidArgument(weaker)) << weaker;
    EXPECT_THAT(weaker.message(), testing::HasSubstr("acks 1"));
}

}  // namespace
}  // namespace cli::trial
