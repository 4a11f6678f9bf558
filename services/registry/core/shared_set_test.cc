#include "services/registry/core/shared_set.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace registry {
namespace {

using Pair = std::pair<int, int>;
struct FirstOf {
    int operator()(const Pair& pair) const { return pair.first; }
};
using PairSet = SharedSet<Pair, FirstOf>;

void expect_same(const PairSet& set, const std::map<int, int>& expected) {
    std::vector<Pair> items;
    for (auto at = set.lower_bound(-1); at; ++at) items.push_back(*at);
    EXPECT_EQ(items, std::vector<Pair>(expected.begin(), expected.end()));
    EXPECT_EQ(set.size(), expected.size());
}

TEST(SharedSet, BehavesLikeAMapAndLeavesSnapshotsUnchanged) {
    std::mt19937 random(1);
    PairSet set;
    std::map<int, int> expected;
    std::vector<std::pair<PairSet, std::map<int, int>>> snapshots;
    for (int step = 0; step < 12'000; ++step) {
        const int key = static_cast<int>(random() % 1000);
        // It grows, shrinks until it is almost empty, and grows again.
        if (step / 2000 % 5 == 0 && random() % 4 != 0) {
            set.put({key, step});
            expected[key] = step;
        } else {
            set.erase(key);
            expected.erase(key);
        }
        const Pair* found = set.find(key + 1);
        ASSERT_EQ(found != nullptr, expected.contains(key + 1));
        if (step % 500 == 0) snapshots.emplace_back(set.snapshot(), expected);
    }
    expect_same(set, expected);
    for (const auto& [snapshot, then] : snapshots) expect_same(snapshot, then);
}

}  // namespace
}  // namespace registry
