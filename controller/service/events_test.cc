#include "controller/service/events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/decisions/elections.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

using base::BrokerId;
using testing::ElementsAre;

constexpr base::TopicId kOrders{0, 7};

class EventsTest : public testing::Test {
  protected:
    EventsTest() {
        cluster.replay({metadata::topic_record("orders", kOrders),
                        metadata::partition_record(kOrders, {.index = 0,
                                                             .replicas = {k2, k0, k1},
                                                             .isr = {k2, k0, k1},
                                                             .leader = k2,
                                                             .leader_epoch = 6})});
    }
    const metadata::Partition& row() { return *cluster.image()->partition({kOrders, 0}); }
    v1::Record change_to(const std::function<void(metadata::Partition&)>& change) {
        auto next = row();
        change(next);
        if (next.leader != row().leader) ++next.leader_epoch;
        return metadata::partition_change_record(kOrders, row(), next);
    }
    /// Commits the records and returns their events.
    Events events(const Records& records, const std::string& cause = {}) {
        metadata::Delta delta{cluster.image()};
        for (const auto& r : records) CHECK(delta.replay(r).ok()) << r.ShortDebugString();
        auto out = events_of(delta, *delta.apply(), cause);
        cluster.replay(records);
        return out;
    }

    TestCluster cluster{3};
};

TEST_F(EventsTest, EachElectionIncludesItsCause) {
    const auto fenced = fence_broker(cluster.state(), k2, 1);
    EXPECT_THAT(events(fenced->records, "connection refused"),
                ElementsAre(Event{Event::warning, "broker 2 fenced: connection refused"},
                            Event{Event::info,
                                  "[orders-0 epoch 7] elected leader 0 (was 2), ISR 0,1: "
                                  "broker 2 fenced: connection refused"}));
    const auto back = beat(cluster.state(), k2, 1);
    EXPECT_THAT(
        events(back->records, "caught up with the metadata log"),
        ElementsAre(Event{Event::info, "broker 2 unfenced: caught up with the metadata log"}));
}

TEST_F(EventsTest, ALimitThatIsNotEnforcedIsNamedWhenItIsSet) {
    EXPECT_THAT(events({metadata::topic_config_record("orders", "flush.messages", "1")}),
                ElementsAre(Event{Event::warning,
                                  "topic orders: flush.messages is not enforced: every acks=all "
                                  "produce is synced, unless write.caching is on"}));
    EXPECT_THAT(events({metadata::topic_config_record("orders", "retention.ms", "1")}),
                ElementsAre());
    EXPECT_THAT(events({metadata::broker_config_record(metadata::kNoBroker,
                                                       "max.connections.per.ip.overrides", "a:1")}),
                ElementsAre(Event{Event::warning,
                                  "all brokers: max.connections.per.ip.overrides is not enforced: "
                                  "host names are not resolved; give addresses"}));
}

TEST_F(EventsTest, AControlledShutdownIsNoWarning) {
    const auto leaving =
        heartbeat(cluster.state(), {.broker = k2, .epoch = 1, .wants_shutdown = true}, {});
    EXPECT_THAT(events(leaving->records, "controlled shutdown"),
                ElementsAre(Event{Event::info, "broker 2 started controlled shutdown"},
                            Event{Event::info,
                                  "[orders-0 epoch 7] elected leader 0 (was 2), "
                                  "ISR 0,1: broker 2 started controlled shutdown"}));
    const auto fenced = fence_broker(cluster.state(), k2, 1);
    EXPECT_THAT(events(fenced->records, "controlled shutdown"),
                ElementsAre(Event{Event::info, "broker 2 fenced: controlled shutdown"}));
}

TEST_F(EventsTest, WarnsOfOfflinePartitionsAndUncleanElections) {
    EXPECT_THAT(events({change_to([](auto& p) {
                    p.isr = {};
                    p.elr = {k2};
                    p.leader = metadata::kNoBroker;
                })}),
                ElementsAre(Event{Event::warning,
                                  "[orders-0 epoch 7] partition offline, no eligible leader in "
                                  "service, start one of brokers 2"}));
    EXPECT_THAT(events({change_to([](auto& p) {
                           p.elr = {};
                           p.isr = {k1};
                           p.leader = k1;
                       })},
                       "requested by ElectLeaders"),
                ElementsAre(Event{Event::warning,
                                  "[orders-0 epoch 8] unclean leader election: elected leader 1 "
                                  "(was none), acknowledged records may be lost: requested by "
                                  "ElectLeaders"}));
}

TEST_F(EventsTest, IsrChangesAreLeftToTheLeader) {
    EXPECT_THAT(events({change_to([](auto& p) { p.isr = {k2, k0}; })}), ElementsAre());
}

TEST_F(EventsTest, TopicsAreNamedWithTheirIds) {
    const std::string id = base::TopicId{0, 8}.to_string();
    EXPECT_THAT(
        events({metadata::topic_record("new", {0, 8}),
                metadata::partition_record({0, 8}, {.replicas = {k0}, .isr = {k0}, .leader = k0})}),
        ElementsAre(Event{Event::info, "[new] topic created with 1 partitions, ID " + id}));
    const std::string by = "requested by User:ann from ::1";
    EXPECT_THAT(events({metadata::remove_topic_record({0, 8})}, by),
                ElementsAre(Event{Event::info, "[new] topic deleted, ID " + id + ": " + by}));
}

TEST_F(EventsTest, AReassignmentIsLoggedWhenItStartsAndEnds) {
    EXPECT_THAT(events({change_to([](auto& p) {
                    p.replicas = {k2, k0, k1};
                    p.removing_replicas = {k1};
                })}),
                ElementsAre(Event{Event::info,
                                  "[orders-0 epoch 6] reassignment started, adding replicas [], "
                                  "removing [1]"}));
    EXPECT_THAT(
        events({change_to([](auto& p) {
            p.replicas = p.isr = {k2, k0};
            p.removing_replicas = {};
            ++p.leader_epoch;
        })}),
        ElementsAre(Event{Event::info, "[orders-0 epoch 7] reassignment ended, replicas 2,0"}));
}

TEST(MemberEvents, DescribeAdditionsPromotionsMovesAndRemovals) {
    const raft::Member a{1, {0, 1}}, b{2, {0, 2}}, b_again{2, {0, 3}}, c{3, {0, 4}};
    const raft::Configuration one{.voters = {{a, "a:1"}}, .learners = {}};
    const raft::Configuration two{.voters = {{a, "a:1"}}, .learners = {{b, "b:1"}, {c, "c:1"}}};
    const raft::Configuration three{.voters = {{a, "a:2"}, {b, "b:1"}}, .learners = {}};
    const raft::Configuration four{.voters = {{a, "a:2"}}, .learners = {{b_again, "b:1"}}};
    const auto texts = [](const auto& before, const auto& after) {
        std::vector<std::string> out;
        for (const auto& event : events_of(before, after)) out.push_back(event.text);
        return out;
    };
    EXPECT_THAT(texts(one, two),
                ElementsAre("node 2 added as learner at b:1", "node 3 added as learner at c:1"));
    EXPECT_THAT(texts(two, three), ElementsAre("node 3 removed from the learners",
                                               "node 1 moved to a:2", "node 2 promoted to voter"));
    EXPECT_THAT(texts(three, four),
                ElementsAre("node 2 replaced after a disk change, added as learner"));
    EXPECT_THAT(texts(four, four), ElementsAre());
}

}  // namespace
}  // namespace controller
