#include "broker/network/idle_heap.h"

#include "gtest/gtest.h"

namespace broker {
namespace {

constexpr uint64_t kSteadyBytes = 40u << 20;

int count_returns(IdleHeap& heap, uint64_t resident_bytes, uint64_t calls) {
    int returns = 0;
    for (uint64_t i = 0; i < calls; ++i) returns += heap.should_return(0, resident_bytes) ? 1 : 0;
    return returns;
}

TEST(IdleHeap, ReturnsOnceAfterABurstHasEnded) {
    IdleHeap heap;
    EXPECT_FALSE(heap.should_return(0, kSteadyBytes));
    EXPECT_FALSE(heap.should_return(IdleHeap::kBurstBytes, kSteadyBytes));
    EXPECT_TRUE(heap.should_return(IdleHeap::kBurstBytes, kSteadyBytes));
    EXPECT_FALSE(heap.should_return(IdleHeap::kBurstBytes, kSteadyBytes));
}

TEST(IdleHeap, LeavesAHeapAloneThatLittleWentThrough) {
    IdleHeap heap;
    EXPECT_FALSE(heap.should_return(IdleHeap::kBurstBytes - 1, kSteadyBytes));
    EXPECT_FALSE(heap.should_return(IdleHeap::kBurstBytes - 1, kSteadyBytes));
}

TEST(IdleHeap, WaitsWhileRequestsKeepComing) {
    IdleHeap heap;
    uint64_t taken = 0;
    for (int i = 0; i < 100; ++i)
        EXPECT_FALSE(heap.should_return(taken += IdleHeap::kRestBytes, kSteadyBytes));
    EXPECT_TRUE(heap.should_return(taken, kSteadyBytes));
}

TEST(IdleHeap, ReturnsAfterEachGrowthWithoutRequests) {
    IdleHeap heap;
    for (int i = 0; i < 100; ++i) {
        EXPECT_EQ(count_returns(heap, kSteadyBytes, 100), 0);
        EXPECT_EQ(count_returns(heap, 2 * kSteadyBytes, IdleHeap::kGrowthCalls), 1);
    }
}

TEST(IdleHeap, IgnoresSmallOrBriefGrowth) {
    IdleHeap heap;
    for (int i = 0; i < 2; ++i) {
        EXPECT_EQ(count_returns(heap, kSteadyBytes, 1), 0);
        EXPECT_EQ(
            count_returns(heap, kSteadyBytes + kSteadyBytes / IdleHeap::kGrowthDivisor - 1, 100),
            0);
        EXPECT_EQ(count_returns(heap, 2 * kSteadyBytes, IdleHeap::kGrowthCalls - 1), 0);
    }
}

TEST(IdleHeap, RetriesUntilTheNewSizeIsSteady) {
    IdleHeap heap;
    EXPECT_EQ(count_returns(heap, kSteadyBytes, 1), 0);
    EXPECT_GT(count_returns(heap, 2 * kSteadyBytes, 120), 10);
    EXPECT_EQ(count_returns(heap, 2 * kSteadyBytes, 1000), 0);
}

TEST(IdleHeap, ReturnsWhatTheStartHasFreed) {
    IdleHeap heap(0);
    EXPECT_GT(count_returns(heap, kSteadyBytes, 150), 10);
    EXPECT_EQ(count_returns(heap, kSteadyBytes, 1000), 0);
}

TEST(IdleHeap, IgnoresGrowthDuringABurst) {
    IdleHeap heap;
    for (uint64_t i = 1; i < 100; ++i)
        EXPECT_FALSE(heap.should_return(i * IdleHeap::kRestBytes, i * kSteadyBytes));
}

}  // namespace
}  // namespace broker
