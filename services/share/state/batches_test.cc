#include "services/share/state/batches.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <map>
#include <random>
#include <utility>

namespace share::state {
namespace {

using Batches = std::vector<StateBatch>;
using enum DeliveryState;

TEST(MergeBatches, HigherCountWinsThenHigherState) {
    const Batches stored{{0, 9, acknowledged, 1}};
    const Batches changes{{2, 3, available, 2}, {4, 5, available, 1}, {8, 11, archived, 1}};
    EXPECT_EQ(merge(stored, changes, 0), (Batches{{0, 1, acknowledged, 1},
                                                  {2, 3, available, 2},
                                                  {4, 7, acknowledged, 1},
                                                  {8, 11, archived, 1}}));
}

TEST(MergeBatches, CutsAtTheStartOffsetAndKeepsHoles) {
    const Batches changes{{20, 29, archived, 1}, {0, 4, archived, 1}, {5, 9, archived, 1}};
    EXPECT_EQ(merge({}, changes, 7), (Batches{{7, 9, archived, 1}, {20, 29, archived, 1}}));
    EXPECT_EQ(merge({}, changes, 30), Batches{});
}

TEST(MergeBatches, AgreesWithAMergeByOffset) {
    using ByOffset = std::map<base::Offset, std::pair<int16_t, DeliveryState>>;
    std::mt19937 random(1);
    const auto below = [&random](uint32_t n) { return static_cast<int16_t>(random() % n); };
    for (int round = 0; round < 500; ++round) {
        const base::Offset start = below(10) - 1;
        Batches batches;
        ByOffset expected;
        for (int n = below(8); n > 0; --n) {
            const base::Offset first = below(30);
            const StateBatch batch{first, first + below(10), below(2) ? available : archived,
                                   below(3)};
            batches.push_back(batch);
            for (auto offset = std::max(first, start); offset <= batch.last_offset; ++offset)
                expected[offset] = std::max(expected[offset], {batch.delivery_count, batch.state});
        }
        ByOffset found;
        for (const auto& batch : merge({}, batches, start))
            for (auto offset = batch.first_offset; offset <= batch.last_offset; ++offset) {
                ASSERT_TRUE(found.empty() || found.rbegin()->first < offset) << round;
                found[offset] = {batch.delivery_count, batch.state};
            }
        ASSERT_EQ(found, expected) << round;
    }
}

TEST(StateBatch, Validity) {
    EXPECT_TRUE(is_valid({0, 0, archiving, 0}));
    for (const StateBatch& batch :
         Batches{{-1, 0, available, 1},
                 {1, 0, available, 1},
                 {0, std::numeric_limits<base::Offset>::max(), available, 1},
                 {0, 0, acquired, 1},
                 {0, 0, static_cast<DeliveryState>(5), 1},
                 {0, 0, available, -1}})
        EXPECT_FALSE(is_valid(batch)) << batch.first_offset << " " << batch.last_offset;
}

}  // namespace
}  // namespace share::state
