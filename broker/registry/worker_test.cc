#include "broker/registry/worker.h"

#include <gtest/gtest.h>

#include "io/fake_shards.h"

namespace broker::schemas {
namespace {

class WorkerTest : public testing::Test {
  protected:
    void submit() {
        worker.run([this](const registry::SchemaCache* cache) { ++(cache ? ran : rejected); });
    }

    io::FakeShards shards;
    Worker worker{shards.at(0), {}};
    size_t ran = 0, rejected = 0;
};

TEST_F(WorkerTest, RejectsJobsBeyondItsQueueAtOnce) {
    for (size_t i = 0; i <= Worker::kMaxWaiting; ++i) submit();
    EXPECT_EQ(rejected, 1);
    shards.settle();
    EXPECT_EQ(ran, Worker::kMaxWaiting);
    EXPECT_EQ(worker.waiting(), 0);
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
