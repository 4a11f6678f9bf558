#include "services/share/leader/sessions.h"

#include <gmock/gmock.h>

namespace share {
namespace {

class ShareSessions : public testing::Test {
  protected:
    using enum kafka::ErrorCode;

    kafka::ErrorCode update(const SessionRequest& request) {
        auto result = sessions->update(request, 0);
        if (!result.ok()) return result.error().code;
        view = *std::move(result);
        return none;
    }
    static base::TopicPartition partition(int32_t index) { return {{1, 2}, index}; }

    std::atomic<size_t> total{0};
    std::unique_ptr<Sessions> sessions =
        std::make_unique<Sessions>(Sessions::Options{.max_sessions = 2}, total);
    SessionView view;
    const SessionKey ann{"g", "ann", 1}, ann_again{"g", "ann", 2}, bob{"g", "bob", 0};
};

TEST_F(ShareSessions, EpochsMustFollowEachOtherOnAnyConnection) {
    EXPECT_EQ(update({ann, 1}), share_session_not_found);
    EXPECT_EQ(update({ann, 0, {partition(0), partition(1)}}), none);
    EXPECT_EQ(update({ann, 2}), invalid_share_session_epoch);
    EXPECT_EQ(update({ann_again, 1, {partition(1), partition(2)}, {partition(0)}}), none);
    EXPECT_THAT(view.partitions, testing::ElementsAre(partition(1), partition(2)));
    EXPECT_THAT(view.added, testing::ElementsAre(partition(2)));
    EXPECT_FALSE(*view.ended);
    EXPECT_EQ(update({ann, -1}), none);
    EXPECT_TRUE(*view.ended);
    EXPECT_EQ(update({ann, -1}), share_session_not_found);
}

TEST_F(ShareSessions, TheLimitCoversAllShardsButNotAReplacement) {
    total = 1;
    EXPECT_EQ(update({ann, 0}), none);
    EXPECT_EQ(update({bob, 0}), share_session_limit_reached);
    EXPECT_EQ(update({ann_again, 0}), none);
    EXPECT_TRUE(sessions->close_connection(ann.connection).empty());
    EXPECT_EQ(sessions->close_connection(ann_again.connection).size(), 1);
    EXPECT_EQ(update({bob, 0}), none);
}

TEST_F(ShareSessions, OnlySessionsWithoutAConnectionExpire) {
    update({ann, 0});
    update({.key = bob, .max_wait_ms = 500});
    EXPECT_TRUE(sessions->expire(Sessions::idle_timeout_ms + 499).empty());
    EXPECT_THAT(sessions->expire(Sessions::idle_timeout_ms + 500),
                testing::ElementsAre(testing::Field(&SessionView::key, bob)));
}

TEST_F(ShareSessions, BehindOneAddressEachConnectionKeepsItsOwn) {
    sessions = std::make_unique<Sessions>(Sessions::Options{.per_connection = true}, total);
    update({ann, 0, {partition(0)}});
    update({ann_again, 0, {partition(1)}});
    EXPECT_EQ(update({ann, 1}), none);
    EXPECT_EQ(update({ann_again, 1}), none);
    EXPECT_THAT(view.partitions, testing::ElementsAre(partition(1)));
}

TEST_F(ShareSessions, AFetchBeginsBehindThePartitionThatWasServedFirst) {
    using testing::ElementsAre;
    const auto order = [this] {
        std::vector<int32_t> indexes;
        for (const auto& id :
             fetch_order(view, [](const auto& p) { return static_cast<size_t>(p.index % 2); }))
            indexes.push_back(id.index);
        return indexes;
    };
    update({ann, 0, {partition(0), partition(1), partition(2), partition(3)}});
    EXPECT_THAT(order(), ElementsAre(0, 2, 1, 3)) << "by shard";
    update({ann, 1});
    EXPECT_THAT(order(), ElementsAre(0, 2, 1, 3)) << "an acknowledgement takes no turn";
    end_turn(view, 2);
    update({ann, 2});
    EXPECT_THAT(order(), ElementsAre(3, 0, 2, 1));
}

TEST_F(ShareSessions, WorkersThatFetchOncePerSessionBeginEverywhere) {
    std::set<size_t> first_of_ann;
    for (int i = 0; i < 20; ++i) {
        update({bob, 0});
        update({ann, 0});
        first_of_ann.insert(view.turn % 4);
    }
    EXPECT_EQ(first_of_ann.size(), 4);
}

TEST_F(ShareSessions, TheirPartitionsAreBounded) {
    SessionRequest request{ann, 0};
    while (request.added.size() <= Sessions::max_partitions)
        request.added.push_back(partition(static_cast<int32_t>(request.added.size())));
    EXPECT_EQ(update(request), invalid_request);
    EXPECT_EQ(total, 0);
}

}  // namespace
}  // namespace share
