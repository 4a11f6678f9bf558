#include "broker/shard/listing_queue.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

class ListingQueueTest : public testing::Test {
  protected:
    void list(const std::string& user) {
        queue.run(user, [this, user](ListingQueue::Permit granted) {
            begun.push_back(user);
            permit = std::move(granted);
        });
    }
    void finish() {
        permit.reset();
        shards.settle();
    }

    io::FakeShards shards;
    ListingQueue queue{shards.at(0)};
    ListingQueue::Permit permit;
    std::vector<std::string> begun;
};

TEST_F(ListingQueueTest, OneRunsAtATimeAndUsersTakeTurns) {
    for (const char* user : {"ann", "ann", "ann", "ann", "bob"}) list(user);
    shards.settle();
    EXPECT_THAT(begun, testing::ElementsAre("ann"));
    finish();
    finish();
    EXPECT_THAT(begun, testing::UnorderedElementsAre("ann", "ann", "bob"));
    for (int i = 0; i < 3; ++i) finish();
    EXPECT_EQ(begun.size(), 5U);
    list("carl");
    EXPECT_EQ(begun.back(), "carl");
    finish();
}

}  // namespace
}  // namespace broker
