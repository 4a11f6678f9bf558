#include "client/cluster/topic_id.h"

#include <gtest/gtest.h>

namespace client {
namespace {

TEST(TopicIdTest, ADeletedTopicDoesNotComeBack) {
    const base::Uuid first{0, 1}, second{0, 2}, third{0, 3};
    TopicId id;
    EXPECT_TRUE(id.update(first));
    EXPECT_TRUE(id.update(first));
    EXPECT_TRUE(id.update(second));
    EXPECT_FALSE(id.update(first)) << "by a broker that lags behind";
    EXPECT_EQ(id.current(), second);
    EXPECT_TRUE(id.update(third));
    EXPECT_FALSE(id.update(second));
    EXPECT_FALSE(id.update(first));
}

}  // namespace
}  // namespace client
