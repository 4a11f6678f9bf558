#include "broker/replicas/deleted_space.h"

#include <gmock/gmock.h>

namespace broker {
namespace {

constexpr SpaceShortage::Stored oldest_deleted{{1, 1}, 2000}, newest_deleted{{2, 2}, 10};

TEST(SpaceShortage, ErasesTheOldestTopicsUntilTheySuffice) {
    EXPECT_THAT(SpaceShortage().topics_to_erase(2000, {oldest_deleted, newest_deleted}, 0),
                testing::ElementsAre(oldest_deleted.topic));
    EXPECT_THAT(SpaceShortage().topics_to_erase(2001, {oldest_deleted, newest_deleted}, 0),
                testing::ElementsAre(oldest_deleted.topic, newest_deleted.topic));
}

TEST(SpaceShortage, RepeatsARequestThatWasLost) {
    SpaceShortage shortage;
    for (const base::InstantMs now : {0, 2000})
        EXPECT_THAT(shortage.topics_to_erase(1000, {oldest_deleted, newest_deleted}, now),
                    testing::ElementsAre(oldest_deleted.topic));
}

TEST(SpaceShortage, WaitsForTheSpaceOfAnErasedTopic) {
    SpaceShortage shortage;
    shortage.topics_to_erase(1000, {oldest_deleted, newest_deleted}, 0);
    EXPECT_THAT(shortage.topics_to_erase(840, {newest_deleted}, 2000), testing::IsEmpty());
    EXPECT_THAT(shortage.topics_to_erase(5, {newest_deleted}, SpaceShortage::freeing_ms + 1),
                testing::ElementsAre(newest_deleted.topic));
}

}  // namespace
}  // namespace broker
