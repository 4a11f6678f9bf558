#include <gmock/gmock.h>

#include "services/groups/coordinator_fixture.h"

namespace groups {
namespace {

/// The group has committed offset 9 in the topic "t".
class ParkedOffsetsTest : public CoordinatorTest {
  protected:
    using Stored = std::map<std::string, int64_t>;

    ParkedOffsetsTest() : first(create()) {
        shards.settle();
        commit(9, first);
    }

    base::TopicId create() { return topics.ids["t"] = topics.metadata.set_topic("t", 1); }
    void remove() {
        const base::TopicId id = topics.ids.extract("t").mapped();
        topics.metadata.keep_deleted("t");
        coordinators->topic_deleted("t", id);
    }
    void undelete(const base::TopicId& id, const std::string& name) {
        topics.ids[name] = id;
        topics.metadata.undelete(id, name);
    }
    void sweep() {
        coordinators->check_topics();
        shards.settle();
    }
    Stored stored() {
        Stored out;
        coordinators->each_replayed(shards.at(0), [&](int32_t, const Groups& groups) {
            for (const auto& [key, value] : groups.offsets().durable())
                out[key.topic] = value.offset;
        });
        return out;
    }

    const base::TopicId first;
};

TEST_F(ParkedOffsetsTest, AreHiddenUntilTheTopicIsBack) {
    remove();
    shards.settle();
    EXPECT_EQ(fetched(), -1);
    EXPECT_EQ(positions(), 0u);
    fail_over(1);
    EXPECT_EQ(stored(), (Stored{{parked_name(first), 9}}));

    undelete(first, "t");
    EXPECT_EQ(fetched(), 9) << "before the coordinator is notified";
    EXPECT_EQ(positions(), 1u);
    sweep();
    EXPECT_EQ(stored(), (Stored{{"t", 9}}));
}

TEST_F(ParkedOffsetsTest, SurviveCommitsToANewTopicOfTheName) {
    remove();
    shards.settle();
    const auto second = create();
    EXPECT_EQ(fetched(), -1);
    commit(2, second);
    undelete(first, "old");
    sweep();
    EXPECT_EQ(stored(), (Stored{{"old", 9}, {"t", 2}}));
}

TEST_F(ParkedOffsetsTest, ACommitInFlightAtTheDeletionSurvivesANewTopic) {
    std::optional<kafka::OffsetCommitResponse> response;
    coordinators->commit(shards.at(0), commit_request(10, first), client(8), into(response));
    shards.run_posted();
    remove();
    shards.run_posted();
    ASSERT_FALSE(response);
    shards.settle();
    commit(2, create());
    undelete(first, "old");
    sweep();
    EXPECT_EQ(stored(), (Stored{{"old", 10}, {"t", 2}}));
}

TEST_F(ParkedOffsetsTest, TwoTopicsCanSwapAName) {
    remove();
    shards.settle();
    const auto second = create();
    commit(2, second);
    remove();
    undelete(first, "t");
    EXPECT_EQ(fetched(), 9);
    sweep();
    EXPECT_EQ(fetched(), 9);
    sweep();
    EXPECT_EQ(stored(), (Stored{{parked_name(second), 2}, {"t", 9}}));
}

TEST_F(ParkedOffsetsTest, DoNotReplaceALaterCommit) {
    remove();
    shards.settle();
    undelete(first, "t");
    commit(12, first);
    sweep();
    EXPECT_EQ(stored(), (Stored{{"t", 12}}));
}

TEST_F(ParkedOffsetsTest, ALateNoticeOfTheDeletionDropsNothing) {
    remove();
    undelete(first, "t");
    shards.settle();
    EXPECT_EQ(stored(), (Stored{{"t", 9}}));
}

TEST_F(ParkedOffsetsTest, AnOffsetWithoutATopicIdGetsOne) {
    commit(10, {});
    remove();
    shards.settle();
    undelete(first, "t");
    EXPECT_EQ(fetched(), 10);
}

TEST_F(ParkedOffsetsTest, ExpireOnlyWithTheirTopic) {
    remove();
    shards.settle();
    clock->time += Config{}.retention_ms;
    pass(100);
    shards.pass(milliseconds(Config{}.retention_check_ms));
    shards.settle();
    EXPECT_EQ(stored(), (Stored{{parked_name(first), 9}}));
    topics.metadata.erase(first);
    sweep();
    EXPECT_EQ(stored(), Stored{});
}

}  // namespace
}  // namespace groups
