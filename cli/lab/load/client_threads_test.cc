#include "cli/lab/load/client_threads.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

namespace lab::load {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class ClientThreadsTest : public testing::Test {
  protected:
    static ClientThreads::Deadline now() { return std::chrono::steady_clock::now(); }
    static ClientThreads::Deadline much_later() { return now() + std::chrono::minutes(1); }

    ClientThreads threads_;
    std::promise<void> unblock_;
    std::shared_future<void> unblocked_ = unblock_.get_future().share();
};

TEST_F(ClientThreadsTest, JoinsAThreadThatEnds) {
    const auto result = std::make_shared<int>(0);
    threads_.start("quick", [result] { *result = 7; });
    EXPECT_THAT(threads_.join(much_later()), IsEmpty());
    EXPECT_EQ(*result, 7);
    EXPECT_EQ(result.use_count(), 1);
}

TEST_F(ClientThreadsTest, AClientThatNeverClosesHasFinishedItsWork) {
    threads_.start("closing", [unblocked = unblocked_] {
        begin_closing();
        unblocked.wait();
    });
    EXPECT_TRUE(threads_.wait_for_work(much_later()));
    EXPECT_THAT(threads_.abandon_working(), IsEmpty());
    EXPECT_THAT(threads_.join(now()), ElementsAre("closing"));
}

TEST_F(ClientThreadsTest, AnAbandonedThreadKeepsWhatItOwns) {
    std::promise<int> result;
    std::future<int> seen = result.get_future();
    threads_.start("blocked", [unblocked = unblocked_, state = std::make_unique<int>(7),
                               result = std::move(result)]() mutable {
        unblocked.wait();
        result.set_value(*state);
    });
    EXPECT_FALSE(threads_.wait_for_work(now()));
    EXPECT_THAT(threads_.abandon_working(), ElementsAre("blocked"));
    EXPECT_THAT(threads_.join(now()), IsEmpty());
    unblock_.set_value();
    EXPECT_EQ(seen.get(), 7);
}

}  // namespace
}  // namespace lab::load
