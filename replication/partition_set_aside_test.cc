// A follower whose new leader lacks committed records.
#include <gtest/gtest.h>

#include "replication/partition_fixture.h"
#include "replication/set_aside/archive.h"

namespace replication {
namespace {

/// Broker 0 has committed offsets 0 to 3 alone; then broker 1 leads, which has none of them.
class DivergedFollowerTest : public PartitionTest {
  protected:
    DivergedFollowerTest() {
        dir = std::make_shared<LogDir>(shards, disk, "/data", 0);
        archive = std::make_shared<set_aside::Archive>(shards, dir);
        reopen({}, 2);
        partition->set_archive(archive);
        append("a", 4);
        shards.settle();
        EXPECT_EQ(disk.sync_directory("/"), base::ok());  // for the log directory itself
        follow(3);
    }

    void follow(base::LeaderEpoch epoch) {
        partition->assign(testing::assigned(epoch, epoch, {0, 1}, {1}));
    }
    replica::Attach attach() const { return peers.last<replica::Attach>(); }
    void diverge() {
        partition->receive(replica::AttachReply{.epoch = attach().epoch,
                                                .session = attach().session,
                                                .outcome = replica::Diverged{{1, 0}}});
    }
    void wait_for_retry() {
        const auto session = attach().session;
        shards.pass(std::chrono::seconds(1));
        partition->tick();
        ASSERT_GT(attach().session, session);
    }
    size_t files() { return set_aside::list(disk, "/data").value().size(); }

    std::shared_ptr<set_aside::Archive> archive;
};

TEST_F(DivergedFollowerTest, TruncatesOnlyOnceTheCopyIsDurable) {
    diverge();
    shards.run_posted();
    EXPECT_EQ(files(), 0U) << "the shard does not copy";
    shards.run_one_blocking();
    EXPECT_EQ(set_aside::list(*disk.after_power_loss(1), "/data").value().size(), 1U);
    EXPECT_EQ(partition->log().end(), 4);
    shards.settle();
    EXPECT_EQ(partition->log().end(), 0);
    EXPECT_EQ(attach().end, 0) << "it asks again";
    EXPECT_EQ(archive->stats().committed_records, 4);
}

TEST_F(DivergedFollowerTest, KeepsItsLogIfItBecomesLeaderDuringTheCopy) {
    diverge();
    partition->assign(testing::led_alone(4));
    shards.settle();
    EXPECT_EQ(partition->log().end(), 4);
    EXPECT_EQ(files(), 0U);
}

TEST_F(DivergedFollowerTest, ANewLeadersTruncationWaitsForTheCopyThatIsRunning) {
    diverge();
    follow(4);
    diverge();
    shards.settle();
    EXPECT_EQ(partition->log().end(), 4);
    wait_for_retry();
    diverge();
    shards.settle();
    EXPECT_EQ(partition->log().end(), 0);
    EXPECT_EQ(files(), 1U);
}

TEST_F(DivergedFollowerTest, TruncatesWithoutACopyAfterThreeFailures) {
    disk.fail(io::MemoryDisk::Operation::open, 1, 100, "set-aside");
    for (int attempt = 1; attempt < 3; ++attempt) {
        diverge();
        shards.settle();
        EXPECT_EQ(partition->log().end(), 4);
        wait_for_retry();
    }
    diverge();
    shards.settle();
    EXPECT_EQ(partition->log().end(), 0);
}

TEST_F(DivergedFollowerTest, TruncatesIfNothingFits) {
    archive->set_options({.max_bytes = 0});
    diverge();
    shards.settle();
    EXPECT_EQ(partition->log().end(), 0);
    EXPECT_EQ(files(), 0U);
}

TEST_F(DivergedFollowerTest, DiscardingAFileOfTheLogIsABug) {
    const auto discard = [this] {
        archive->discard("/data/p/00000000000000000000.log");
        shards.settle();
    };
    EXPECT_DEATH(discard(), "is not a set-aside file");
}

TEST_F(DivergedFollowerTest, MayBeDeletedDuringTheCopy) {
    diverge();
    partition->abandon();
    partition.reset();
    shards.settle();
    archive->set_options({.topic_exists = [](const auto&) { return false; }});
    archive->sweep(0);
    shards.settle();
    EXPECT_EQ(files(), 0U);
}

}  // namespace
}  // namespace replication
