#include "common/io/memory_budget.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

#include "common/io/fake_shards.h"
#include "common/io/run_on.h"

namespace io {
namespace {

constexpr size_t mib = 1 << 20;

TEST(MemoryBudget, GrantsAWaitingReservationAfterARelease) {
    FakeShards shards;
    MemoryBudget budget(64 * mib);
    auto held = budget.reserve(50 * mib);
    ASSERT_TRUE(held);
    EXPECT_FALSE(budget.reserve(20 * mib));
    MemoryHold granted;
    const auto wait =
        budget.wait(20 * mib, shards.at(0), [&](MemoryHold hold) { granted = std::move(hold); });
    EXPECT_TRUE(budget.contended());
    EXPECT_FALSE(budget.reserve(1)) << "others wait";
    held = {};
    EXPECT_FALSE(budget.contended());
    EXPECT_EQ(budget.used(), 20 * mib) << "nobody may take it meanwhile";
    shards.run_posted();
    EXPECT_TRUE(granted);
    granted = {};
    EXPECT_EQ(budget.used(), 0u);
}

TEST(MemoryBudget, ACancelledWaitLeaksNothing) {
    FakeShards shards;
    MemoryBudget budget(64 * mib);
    auto held = budget.reserve(50 * mib);
    const auto never = [](MemoryHold) { FAIL(); };
    auto waiting = budget.wait(20 * mib, shards.at(0), never);
    auto granted = budget.wait(4 * mib, shards.at(0), never);
    waiting.reset();
    held = {};
    granted.reset();
    shards.run_posted();
    EXPECT_FALSE(budget.contended());
    EXPECT_EQ(budget.used(), 0u);
}

TEST(MemoryBudget, ShrinkingAHoldReleasesMemory) {
    MemoryBudget budget(64 * mib);
    auto hold = budget.reserve(60 * mib);
    hold.shrink(mib);
    EXPECT_EQ(budget.used(), mib);
    hold.shrink(2 * mib);
    EXPECT_EQ(budget.used(), mib);
    hold = {};
    EXPECT_EQ(budget.used(), 0u);
}

TEST(MemoryBudget, EveryShardIsServed) {
    constexpr int rounds = 2000;
    const auto shards = Shards::start(4, 1);
    MemoryBudget budget(8 * mib);
    std::atomic<int> served = 0;
    struct Client {
        std::unique_ptr<MemoryBudget::Wait> wait;
        int left = rounds;
        base::Function<void()> next;
    };
    std::vector<Client> clients(16);
    for (size_t i = 0; i < clients.size(); ++i) {
        auto& client = clients[i];
        auto& shard = shards->at(i % shards->count());
        client.next = [&, i] {
            if (client.left-- == 0) return;
            const size_t bytes = (i + 1) * mib / 2;
            if (const auto hold = budget.reserve(bytes)) {
                ++served;
                shard.post([&client] { client.next(); });
                return;
            }
            client.wait = budget.wait(bytes, shard, [&](const MemoryHold&) {
                client.wait.reset();
                ++served;
                client.next();
            });
        };
        shard.post([&client] { client.next(); });
    }
    const int all = rounds * static_cast<int>(clients.size());
    for (int i = 0; i < 60'000 && served < all; ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    EXPECT_EQ(served, all);
    shards->stop();
    EXPECT_EQ(budget.used(), 0u);
}

}  // namespace
}  // namespace io
