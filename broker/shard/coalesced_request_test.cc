#include "broker/shard/coalesced_request.h"

#include <gmock/gmock.h>

#include <string>

namespace broker {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class CoalescedRequestTest : public testing::Test {
  protected:
    bool join(const std::string& name) {
        return request.join([this, name] { done.push_back(name); });
    }
    std::vector<std::string> take() { return std::exchange(done, {}); }

    CoalescedRequest request;
    std::vector<std::string> done;
};

TEST_F(CoalescedRequestTest, LateCallersWaitForTheNextRequest) {
    EXPECT_TRUE(join("a"));
    EXPECT_FALSE(join("b"));
    EXPECT_FALSE(join("c"));
    EXPECT_TRUE(request.complete());
    EXPECT_THAT(take(), ElementsAre("a"));
    EXPECT_FALSE(join("d"));
    EXPECT_TRUE(request.complete());
    EXPECT_THAT(take(), ElementsAre("b", "c"));
    EXPECT_FALSE(request.complete());
    EXPECT_THAT(take(), ElementsAre("d"));
    EXPECT_TRUE(join("e")) << "nothing is out";
}

TEST_F(CoalescedRequestTest, ACallbackMayStartAnotherRequest) {
    bool must_send = false;
    EXPECT_TRUE(request.join([&] { must_send = join("again"); }));
    EXPECT_FALSE(request.complete());
    EXPECT_TRUE(must_send);
    EXPECT_THAT(take(), IsEmpty());
    EXPECT_FALSE(request.complete());
    EXPECT_THAT(take(), ElementsAre("again"));
}

TEST_F(CoalescedRequestTest, StopReleasesAllWaiters) {
    EXPECT_TRUE(join("a"));
    EXPECT_FALSE(join("b"));
    request.stop();
    EXPECT_FALSE(join("c"));
    EXPECT_THAT(take(), ElementsAre("a", "b", "c"));
    EXPECT_FALSE(request.complete());
}

}  // namespace
}  // namespace broker
