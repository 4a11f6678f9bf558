#include "common/base/fair_queue.h"

#include <gtest/gtest.h>

namespace base {
namespace {

/// Each letter is an item, and its lower case the user. A capital costs as much as three others.
class FairQueueTest : public testing::Test {
  protected:
    void push(std::string_view items) {
        for (const char item : items) queue.push({static_cast<char>(item | 0x20)}, item);
    }
    std::string run(size_t count) {
        std::string order;
        while (order.size() < count) {
            order += queue.pop();
            queue.charge(order.back() < 'a' ? 3 : 1);
        }
        return order;
    }

    FairQueue<char> queue;
};

TEST_F(FairQueueTest, UsersTakeTurnsByCost) {
    push("AaAbbbbbc");
    EXPECT_EQ(run(9), "AbcbbabAb");
    EXPECT_TRUE(queue.empty());
}

TEST_F(FairQueueTest, AUserThatSendsOneItemAtATimeKeepsItsCost) {
    push("Abbbb");
    EXPECT_EQ(run(1), "A");
    push("A");
    EXPECT_EQ(run(5), "bbbbA");
}

TEST_F(FairQueueTest, AnIdleUserSavesNothingUp) {
    push("aaaaaa");
    run(3);
    push("bbb");
    EXPECT_EQ(run(6), "bababa");
}

TEST_F(FairQueueTest, OneUserCannotFillIt) {
    push(std::string(32, 'a'));
    EXPECT_FALSE(queue.has_room("a", 32));
    EXPECT_TRUE(queue.has_room("b", 32));
    push("bbb");
    EXPECT_FALSE(queue.has_room("b", 32));
    push(std::string(29, 'c'));
    EXPECT_FALSE(queue.has_room("d", 32));
}

}  // namespace
}  // namespace base
