#include "broker/metrics/changes.h"

#include <gmock/gmock.h>

#include "common/metadata/records.h"

namespace broker::metrics {
namespace {

using base::BrokerId;
using metadata::Partition;
using testing::ElementsAre;
using testing::Pair;

constexpr BrokerId b0{0}, b1{1}, b2{2};
constexpr base::TopicId topic{1, 1};

/// Three brokers, and a topic of one partition that broker 0 leads.
class ChangesTest : public testing::Test {
  protected:
    ChangesTest() {
        std::vector<metadata::v1::Record> records;
        for (const auto id : {b0, b1, b2}) {
            metadata::Broker broker;
            broker.id = id;
            broker.epoch = 1;
            broker.fenced = false;
            records.push_back(metadata::broker_record(broker));
        }
        records.push_back(metadata::topic_record("t", topic));
        records.push_back(metadata::partition_record(topic, row));
        replay(records);
    }
    void replay(const std::vector<metadata::v1::Record>& records) {
        metadata::Delta delta(image);
        for (const auto& record : records) ASSERT_TRUE(delta.replay(record).ok());
        image = delta.apply();
        changes.take(*image, delta, now);
    }
    void change(const std::function<void(Partition&)>& edit,
                std::vector<metadata::v1::Record> before = {}) {
        const Partition old = *image->partition({topic, 0});
        Partition next = old;
        edit(next);
        next.leader_epoch += next.leader == old.leader ? 0 : 1;
        before.push_back(metadata::partition_change_record(topic, old, next));
        replay(before);
    }

    const Partition row{.replicas = {b0, b1, b2}, .isr = {b0, b1, b2}, .leader = b0};
    metadata::ImagePtr image = metadata::Image::empty();
    base::InstantMs now = 1000;
    Changes changes{b0};
};

TEST_F(ChangesTest, SaysWhyAnIsrChanges) {
    EXPECT_TRUE(changes.isr().empty()) << "what is new has not changed";
    change([](Partition& p) { p.isr = {b0, b1}; });
    metadata::Broker gone;
    gone.id = b1;
    gone.epoch = 1;
    change([](Partition& p) { p.isr = {b0}; },
           {metadata::broker_change_record(gone, true, std::nullopt)});
    change([](Partition& p) { p.isr = {b0, b1, b2}; });
    EXPECT_THAT(changes.isr(), ElementsAre(Pair(Pair(Changes::Isr::shrinks, "fenced"), 1u),
                                           Pair(Pair(Changes::Isr::shrinks, "lagging"), 1u),
                                           Pair(Pair(Changes::Isr::expands, "caught_up"), 2u)));
    EXPECT_EQ(changes.isr(Changes::Isr::shrinks), 2u);
    change([](Partition& p) {
        p.leader = b1;
        p.isr = {b1};
    });
    EXPECT_EQ(changes.isr(Changes::Isr::shrinks), 2u) << "another broker leads, and tells of it";
}

TEST_F(ChangesTest, OnlyTheActiveControllerCountsElections) {
    const auto unclean = [&](BrokerId leader) {
        change([&](Partition& p) {
            p.leader = leader;
            p.isr = {leader};
        });
    };
    change([](Partition& p) { p.isr = {b0}; });
    unclean(b1);
    EXPECT_EQ(changes.unclean_elections(), 0u);
    changes.set_active(true, *image, now);
    unclean(b2);
    EXPECT_EQ(changes.unclean_elections(), 1u);
    change([](Partition& p) { p.isr = {b0, b2}; });
    change([](Partition& p) { p.leader = b0; });
    EXPECT_EQ(changes.unclean_elections(), 1u) << "who is in sync may lead";
}

TEST_F(ChangesTest, ALostSoleReplicaCountsAsAnUncleanElection) {
    const auto replace_disk = [&](uint64_t disk) {
        metadata::Broker broker = *image->broker(b0);
        ++broker.epoch;
        broker.new_disk = true;
        broker.log_dirs = {{disk, disk}};
        replay({metadata::broker_record(broker)});
    };
    changes.set_active(true, *image, now);
    replace_disk(1);
    EXPECT_EQ(changes.unclean_elections(), 0u) << "other replicas have the records";
    change([](Partition& p) { p.replicas = p.isr = {b0}; });
    replace_disk(2);
    EXPECT_EQ(changes.unclean_elections(), 1u);
    replace_disk(2);
    EXPECT_EQ(changes.unclean_elections(), 1u) << "it has only restarted";
}

TEST_F(ChangesTest, CountsTheTimeWithoutALeader) {
    change([](Partition& p) { p.leader = metadata::kNoBroker; });
    now += 5000;
    EXPECT_TRUE(changes.unavailable_seconds(now).empty()) << "the active controller tells";
    changes.set_active(true, *image, now);
    now += 2000;
    EXPECT_THAT(changes.unavailable_seconds(now), ElementsAre(Pair("t", 2)));
    change([](Partition& p) { p.leader = b0; });
    now += 2000;
    EXPECT_THAT(changes.unavailable_seconds(now), ElementsAre(Pair("t", 2)));
    change([](Partition& p) { p.leader = metadata::kNoBroker; });
    now += 500;
    changes.set_active(false, *image, now);
    now += 2000;
    EXPECT_THAT(changes.unavailable_seconds(now), ElementsAre(Pair("t", 2.5)));
    replay({metadata::remove_topic_record(topic)});
    EXPECT_TRUE(changes.unavailable_seconds(now).empty());
}

}  // namespace
}  // namespace broker::metrics
