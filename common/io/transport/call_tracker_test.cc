#include "common/io/transport/call_tracker.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

namespace transport {
namespace {

TEST(CallTrackerTest, AdmitsCallsOnlyWhileOpen) {
    CallTracker calls(CallTracker::Start::closed);
    EXPECT_EQ(calls.enter(), nullptr);
    calls.open();
    const auto token = calls.enter();
    EXPECT_NE(token, nullptr);
    calls.close();
    EXPECT_EQ(calls.enter(), nullptr) << "even though a call is still in flight";
}

TEST(CallTrackerTest, WaitsForCloseAndForTheLastToken) {
    CallTracker calls;
    std::atomic<bool> finished = false;
    std::thread caller([&, token = calls.enter()]() mutable {
        calls.close();
        finished = true;
        token.reset();
    });
    calls.wait();
    EXPECT_TRUE(finished);
    calls.wait();
    caller.join();
}

}  // namespace
}  // namespace transport
