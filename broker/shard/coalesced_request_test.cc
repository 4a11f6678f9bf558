#include "broker/shard/coalesced_request.h"

#include <gmock/gmock.h>

#include <string>

namespace broker {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class SharedQuestionTest : public testing::Test {
  protected:
    bool join(const std::string& name) {
        return question.join([this, name] { done.push_back(name); });
    }
    std::vector<std::string> take() { return std::exchange(done, {}); }

    SharedQuestion question;
    std::vector<std::string> done;
};

TEST_F(SharedQuestionTest, LateCallersWaitForTheNextRequest) {
    EXPECT_TRUE(join("a"));
    EXPECT_FALSE(join("b"));
    EXPECT_FALSE(join("c"));
    EXPECT_TRUE(question.answered());
    EXPECT_THAT(take(), ElementsAre("a"));
    EXPECT_FALSE(join("d"));
    EXPECT_TRUE(question.answered());
    EXPECT_THAT(take(), ElementsAre("b", "c"));
    EXPECT_FALSE(question.answered());
    EXPECT_THAT(take(), ElementsAre("d"));
    EXPECT_TRUE(join("e")) << "nothing is out";
}

TEST_F(SharedQuestionTest, ACallbackMayStartAnotherRequest) {
    bool asks = false;
    EXPECT_TRUE(question.join([&] { asks = join("again"); }));
    EXPECT_FALSE(question.answered());
    EXPECT_TRUE(asks);
    EXPECT_THAT(take(), IsEmpty());
    EXPECT_FALSE(question.answered());
    EXPECT_THAT(take(), ElementsAre("again"));
}

TEST_F(SharedQuestionTest, StopReleasesAllWaiters) {
    EXPECT_TRUE(join("a"));
    EXPECT_FALSE(join("b"));
    question.stop();
    EXPECT_FALSE(join("c"));
    EXPECT_THAT(take(), ElementsAre("a", "b", "c"));
    EXPECT_FALSE(question.answered());
}

}  // namespace
}  // namespace broker
