#include "common/io/memory_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace io {
namespace {

constexpr uint32_t mib_kib = 1024;

/// A budget of 512 MiB and its queue.
class MemoryQueueTest : public testing::Test {
  protected:
    void enqueue(const std::string& name, uint32_t kib, base::InstantMs at = 0) {
        tickets[name] = queue.add(name, kib, at);
    }
    void hold(uint32_t kib) { use = rules.with(use, kib); }
    void release(uint32_t kib) { use = rules.without(use, kib); }
    /// Grants every reservation that fits, and returns their names.
    std::vector<std::string> granted(base::InstantMs now = 0) {
        std::vector<std::string> out;
        while (const auto* next = queue.next(use, now)) {
            out.push_back(next->waiter);
            hold(next->kib);
            queue.remove(next->ticket);
        }
        return out;
    }

    const MemoryRules rules{512 << 20};
    MemoryQueue<std::string> queue{rules};
    MemoryUse use;
    std::map<std::string, MemoryQueue<std::string>::Ticket> tickets;
};

using Names = std::vector<std::string>;

TEST_F(MemoryQueueTest, GrantsInTheOrderOfArrival) {
    hold(440 * mib_kib);
    for (const char* name : {"a", "b", "c"}) enqueue(name, 20 * mib_kib);
    EXPECT_EQ(granted(), Names{});
    release(20 * mib_kib);
    EXPECT_EQ(granted(), Names{"a"});
    release(40 * mib_kib);
    EXPECT_EQ(granted(), (Names{"b", "c"}));
}

TEST_F(MemoryQueueTest, AReservationAboveTheBudgetIsGrantedAlone) {
    hold(90 * mib_kib);
    enqueue("huge", 800 * mib_kib);
    EXPECT_EQ(granted(), Names{});
    release(90 * mib_kib);
    EXPECT_EQ(granted(), Names{"huge"});
    enqueue("other", 20 * mib_kib);
    EXPECT_EQ(granted(), Names{});
    release(800 * mib_kib);
    EXPECT_EQ(granted(), Names{"other"});
}

TEST_F(MemoryQueueTest, SmallReservationsOvertakeLargeOnes) {
    for (int i = 0; i < 4; ++i) hold(90 * mib_kib);
    enqueue("large", 90 * mib_kib);
    EXPECT_EQ(granted(), Names{});
    enqueue("small", 20, 60'000);
    EXPECT_EQ(granted(60'000), Names{"small"});
}

TEST_F(MemoryQueueTest, PriorityIsWaitingTimeDividedBySize) {
    hold(440 * mib_kib);
    enqueue("large", 200 * mib_kib, 0);
    enqueue("smaller", 20 * mib_kib, 10'000);
    EXPECT_EQ(granted(10'500), Names{});
    release(440 * mib_kib);
    EXPECT_EQ(queue.next(use, 10'500)->waiter, "large");
    EXPECT_EQ(queue.next(use, 12'000)->waiter, "smaller");
}

/// A hundred clients keep one small request each in flight.
TEST_F(MemoryQueueTest, SmallOnesDoNotStarveALargeOne) {
    for (int i = 0; i < 100; ++i) hold(5 * mib_kib);
    enqueue("large", 400 * mib_kib);
    base::InstantMs now = 0;
    for (bool waits = true; waits; now += 10) {
        ASSERT_LT(now, 17'000);
        if (use.small > 0) release(5 * mib_kib);
        enqueue("small", 5 * mib_kib, now);
        for (const auto& name : granted(now)) waits = waits && name != "large";
    }
}

TEST_F(MemoryQueueTest, RemovingAWaiterUnblocksTheNext) {
    hold(400 * mib_kib);
    enqueue("large", 100 * mib_kib);
    enqueue("behind", 40 * mib_kib, 60'000);
    EXPECT_EQ(granted(60'000), Names{});
    EXPECT_TRUE(queue.remove(tickets["large"]));
    EXPECT_FALSE(queue.remove(tickets["large"]));
    EXPECT_EQ(granted(60'000), Names{"behind"});
}

/// For any mix of sizes, every reservation is eventually granted and the bound holds.
TEST_F(MemoryQueueTest, NoReservationStarves) {
    for (uint32_t seed = 0; seed < 50; ++seed) {
        std::mt19937 random(seed);
        std::vector<uint32_t> sizes, held;
        for (int i = 0; i < 300; ++i) {
            const uint32_t max_kib = random() % 3 == 0 ? 900 * mib_kib : 3 * mib_kib;
            sizes.push_back(1 + random() % max_kib);
            enqueue(std::to_string(i), sizes.back(), i);
        }
        size_t served = 0;
        base::InstantMs now = 300;
        while (served < sizes.size()) {
            const auto names = granted(now += 50);
            ASSERT_FALSE(names.empty() && held.empty()) << "seed " << seed;
            for (const auto& name : names) held.push_back(sizes[std::stoul(name)]);
            served += names.size();
            const uint32_t largest = *std::ranges::max_element(held);
            ASSERT_LE(use.all(), std::max(512 * mib_kib, largest + 64 * mib_kib))
                << "seed " << seed;
            std::swap(held[random() % held.size()], held.back());
            release(held.back());
            held.pop_back();
        }
        for (const uint32_t kib : held) release(kib);
        EXPECT_EQ(use.all(), 0u);
    }
}

}  // namespace
}  // namespace io
