#include "cli/partitions/reassign.h"

#include <gmock/gmock.h>

namespace cli {
namespace {

kafka::MetadataResponse one_partition_on(std::vector<int32_t> replicas) {
    kafka::MetadataResponse out;
    auto& topic = out.topics.emplace_back();
    topic.name = "orders";
    topic.partitions.emplace_back().replica_nodes = std::move(replicas);
    return out;
}

/// Empty if the caller has to retry.
std::vector<int32_t> settled_replicas(std::vector<int32_t> before, const std::vector<Moving>& moves,
                                      std::vector<int32_t> after) {
    const auto out =
        settle(one_partition_on(std::move(before)), moves, one_partition_on(std::move(after)));
    return out.ok() ? out->topics[0].partitions[0].replica_nodes : std::vector<int32_t>{};
}

TEST(Settle, NeverCountsTheExtraReplicaOfAMove) {
    using testing::ElementsAre;
    const Moving move{.topic = "orders", .replicas = {0, 2, 1}, .adding = {2}, .removing = {1}};
    EXPECT_THAT(settled_replicas({0, 2, 1}, {move}, {0, 2, 1}), ElementsAre(0, 2));
    EXPECT_THAT(settled_replicas({0, 2, 1}, {}, {0, 2}), ElementsAre(0, 2)) << "it ended";
    EXPECT_THAT(settled_replicas({0, 1}, {}, {0, 2, 1}), ElementsAre(0, 1)) << "it began";
    EXPECT_THAT(settled_replicas({0, 2, 1}, {}, {3, 2, 0}), ElementsAre()) << "both";
    EXPECT_THAT(settled_replicas({0, 1}, {}, {1, 0}), ElementsAre(1, 0)) << "another leader";
}

}  // namespace
}  // namespace cli
