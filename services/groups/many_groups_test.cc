// A coordinator with more groups than it handles in one event loop iteration.
#include "services/groups/coordinator_fixture.h"

namespace groups {
namespace {

class ManyGroupsTest : public CoordinatorTest {
  protected:
    static constexpr size_t per_step = Groups::max_groups_in_a_turn;
    static constexpr size_t group_count = 4 * per_step + 7;

    ManyGroupsTest() {
        shards.settle();
        size_t committed = 0;
        for (size_t i = 0; i < group_count; ++i) {
            auto request = commit_request(9, topics.ids["t"]);
            request.group_id = "group-" + std::to_string(i);
            coordinators->commit(shards.at(0), request, client(8),
                                 [&](const auto&) { ++committed; });
        }
        shards.settle();
        EXPECT_EQ(committed, group_count);
    }
    size_t stored_offsets() {
        size_t count = 0;
        coordinators->each_serving(shards.at(0), [&](const Groups& groups) {
            count += groups.offsets().durable().size();
        });
        return count;
    }
};

TEST_F(ManyGroupsTest, AListHasEachGroupOnceInBoundedPages) {
    auto listing = list();
    EXPECT_EQ(listing.error, ErrorCode::none);
    for (const auto& page : listing.pages) EXPECT_LE(page.size(), per_step);
    std::set<std::string> ids;
    for (const auto& row : std::move(listing).rows()) EXPECT_TRUE(ids.insert(row.group_id).second);
    EXPECT_EQ(ids.size(), group_count);
}

TEST_F(ManyGroupsTest, AListFailsIfThePartitionLeavesBetweenTwoPages) {
    std::optional<coordination::Listing<ListedGroup>> listing;
    coordinators->list(
        shards.at(0), {}, [](const auto&) { return true; }, into(listing));
    coordinators->remove(0);
    shards.settle();
    EXPECT_EQ(listing.value().error, ErrorCode::coordinator_load_in_progress);
}

TEST_F(ManyGroupsTest, TombstonesOfADeletedTopicAreWrittenAtThePaceOfTheLog) {
    const auto before = partition->log().end();
    coordinators->topic_deleted("t", topics.ids["t"]);
    shards.run_posted();
    EXPECT_EQ(partition->log().end() - before, base::Offset{per_step});
    shards.settle();
    EXPECT_EQ(stored_offsets(), 0u);
}

TEST_F(ManyGroupsTest, ATopicThatIsDeletedDuringASweepGetsTheNextOne) {
    auto request = commit_request(9, topics.ids["u"] = {8, 1});
    request.group_id = "a";
    request.topics[0].name = "u";
    coordinators->commit(shards.at(0), request, client(8), [](const auto&) {});
    shards.settle();
    coordinators->topic_deleted("t", topics.ids["t"]);
    shards.run_posted();
    coordinators->topic_deleted("u", topics.ids["u"]);
    shards.settle();
    EXPECT_EQ(stored_offsets(), 0u);
}

TEST_F(ManyGroupsTest, TheNextCoordinatorServesAllOfThem) {
    fail_over(1);
    EXPECT_EQ(list().size, group_count);
    EXPECT_EQ(stored_offsets(), group_count);
}

TEST_F(ManyGroupsTest, AllOfThemExpire) {
    clock->time += Config{}.retention_ms;
    shards.pass(milliseconds(Config{}.retention_check_ms));
    shards.settle();
    EXPECT_EQ(list().size, 0u);
}

}  // namespace
}  // namespace groups
