#include "broker/shard/topic_waits.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

class TopicWaitsTest : public testing::Test {
  protected:
    /// Mimics an append.
    void append(const std::string& name, TopicWaits::Since since = {}) {
        if (known) done.push_back(name);
        else if (!waits.may_wait(since)) done.push_back(name + " refused");
        else waits.wait(since, [this, name](auto waited) { append(name, waited); });
    }
    std::vector<std::string> take() { return std::exchange(done, {}); }

    io::FakeShards shards;
    TopicWaits waits{shards.at(0)};
    bool known = false;
    std::vector<std::string> done;
};

TEST_F(TopicWaitsTest, WaitersResumeInOrderOnceTheTopicIsKnown) {
    append("a");
    append("b");
    shards.pass(milliseconds(100));
    waits.on_new_image();
    EXPECT_THAT(take(), IsEmpty()) << "that image does not know it either";
    append("c");
    known = true;
    waits.on_new_image();
    EXPECT_THAT(take(), ElementsAre("a", "b", "c"));
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(TopicWaitsTest, AWaitTimesOut) {
    append("a");
    shards.pass(milliseconds(300));
    append("b");
    waits.on_new_image();
    shards.pass(milliseconds(199));
    EXPECT_THAT(take(), IsEmpty());
    shards.pass(milliseconds(1));
    EXPECT_THAT(take(), ElementsAre("a refused"));
    shards.pass(milliseconds(300));
    EXPECT_THAT(take(), ElementsAre("b refused"));
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(TopicWaitsTest, StopReleasesAllWaiters) {
    append("a");
    waits.stop();
    append("b");
    EXPECT_THAT(take(), ElementsAre("a refused", "b refused"));
    EXPECT_EQ(shards.timers(), 0u);
}

}  // namespace
}  // namespace broker
