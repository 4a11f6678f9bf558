#include "broker/rpc/gate.h"

#include <gtest/gtest.h>

#include <thread>

namespace broker::rpc {
namespace {

TEST(Gate, LetsInWhenOpenAndNotTooMany) {
    Gate gate(2);
    EXPECT_EQ(gate.enter(7), Gate::Entry::closed);
    gate.open();
    EXPECT_EQ(gate.enter(7), Gate::Entry::in);
    EXPECT_EQ(gate.enter(7), Gate::Entry::in);
    EXPECT_EQ(gate.enter(7), Gate::Entry::full);
    gate.leave(7);
    EXPECT_EQ(gate.enter(7), Gate::Entry::in);
    gate.close();
    EXPECT_EQ(gate.enter(7), Gate::Entry::closed);
    gate.leave(7);
    gate.leave(7);
    gate.wait();
}

TEST(Gate, LeavesAShareForOtherClients) {
    Gate gate(64);
    gate.open();
    const auto fill = [&gate](size_t client) {
        int count = 0;
        while (gate.enter(client) == Gate::Entry::in) ++count;
        return count;
    };
    EXPECT_EQ(fill(1), 48);
    EXPECT_EQ(gate.enter(1), Gate::Entry::over_share);
    EXPECT_EQ(fill(2), 12);
    EXPECT_EQ(fill(3), 3);
    for (int i = 0; i < 48; ++i) gate.leave(1);
    EXPECT_EQ(fill(1), 37) << "three quarters of the 49 that the others leave";
}

TEST(Gate, WaitsForTheLastToLeave) {
    Gate gate(10);
    gate.open();
    ASSERT_EQ(gate.enter(7), Gate::Entry::in);
    std::atomic<bool> left = false;
    std::thread other([&] {
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
        left = true;
        gate.leave(7);
    });
    gate.close();
    gate.wait();
    EXPECT_TRUE(left);
    other.join();
}

}  // namespace
}  // namespace broker::rpc
