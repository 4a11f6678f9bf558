#include "broker/registry/worker.h"

#include <gtest/gtest.h>

#include "common/io/fake_shards.h"

namespace broker::schemas {
namespace {

class WorkerTest : public testing::Test {
  protected:
    void submit(const std::string& user = "a", double seconds = 0) {
        worker.run(user, [this, user, seconds](registry::SchemaCache* cache) {
            ++(cache ? ran : rejected);
            if (cache == nullptr) return;
            cpu_seconds += seconds;
            order += cache->time_limit().allows_long_work() ? user : "!";
        });
    }

    io::FakeShards shards;
    double cpu_seconds = 0;
    Worker worker{shards.at(0), {}, [this] { return cpu_seconds; }};
    std::string order;
    size_t ran = 0, rejected = 0;
};

TEST_F(WorkerTest, RejectsJobsBeyondItsQueueAtOnce) {
    for (size_t i = 0; i <= Worker::kMaxWaiting; ++i) submit();
    submit("b");
    EXPECT_EQ(rejected, 1);
    shards.settle();
    EXPECT_EQ(ran, Worker::kMaxWaiting + 1) << "another user still has room";
    EXPECT_EQ(worker.waiting(), 0);
}

TEST_F(WorkerTest, UsersTakeTurnsByCpuTime) {
    for (int i = 0; i < 2; ++i) submit("a", 2.5);
    for (int i = 0; i < 4; ++i) submit("b", 1);
    shards.settle();
    EXPECT_EQ(order, "abbbab");
}

TEST_F(WorkerTest, EachJobHasItsOwnTimeLimit) {
    submit("a", Worker::kMaxJobSeconds + 1);
    submit("a", 1);
    shards.settle();
    EXPECT_EQ(order, "!a");
}

TEST_F(WorkerTest, SkipsAJobThatHasWaitedTooLong) {
    submit();
    shards.pass(std::chrono::milliseconds(Worker::kMaxWaitMs + 1));
    submit();
    shards.settle();
    EXPECT_EQ(rejected, 1);
    EXPECT_EQ(ran, 1);
}

TEST_F(WorkerTest, StoppingRejectsWaitingAndLaterJobs) {
    submit();
    worker.stop();
    submit();
    shards.settle();
    EXPECT_EQ(rejected, 2);
}

}  // namespace
}  // namespace broker::schemas
