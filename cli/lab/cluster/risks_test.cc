#include "cli/lab/cluster/risks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lab {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::IsEmpty;

kafka::MetadataResponse topics_with(const std::vector<std::pair<std::string, int32_t>>& replicas) {
    kafka::MetadataResponse out;
    for (const auto& [name, count] : replicas) {
        auto& topic = out.topics.emplace_back();
        topic.name = name;
        auto& partition = topic.partitions.emplace_back();
        for (int32_t broker = 0; broker < count; ++broker)
            partition.replica_nodes.push_back(broker);
    }
    return out;
}

TEST(RisksTest, TopicsThatCanNotSpareABrokerAreNamed) {
    const auto metadata = topics_with({{"alone", 1}, {"orders", 3}, {"strict", 3}, {"pair", 2}});
    const cli::MinIsr min_isr{{"alone", 1}, {"orders", 2}, {"strict", 3}, {"pair", 2}};
    EXPECT_THAT(risks_of(metadata, min_isr),
                ElementsAre(EndsWith("while their broker is: alone"),
                            EndsWith("the number of their replicas: strict, pair")));
}

TEST(RisksTest, ALongListOfTopicsIsTruncated) {
    const auto metadata =
        topics_with({{"a", 1}, {"b", 1}, {"c", 1}, {"d", 1}, {"e", 1}, {"f", 1}, {"g", 1}});
    EXPECT_THAT(risks_of(metadata, cli::MinIsr{}), ElementsAre(EndsWith(": a, b, c, d, e, ...")));
}

TEST(RisksTest, ATopicThatCanSpareABrokerIsNoRisk) {
    EXPECT_THAT(risks_of(topics_with({{"orders", 3}}), cli::MinIsr{{"orders", 2}}), IsEmpty());
}

}  // namespace
}  // namespace lab
