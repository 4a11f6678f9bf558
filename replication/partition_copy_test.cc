// A partition that a link copies from another cluster.
#include <gtest/gtest.h>

#include "replication/partition_fixture.h"
#include "replication/set_aside/archive.h"

namespace replication {
namespace {

class CopiedPartitionTest : public PartitionTest {
  protected:
    using Mode = replica::Copy::Mode;

    CopiedPartitionTest() {
        dir = std::make_shared<LogDir>(shards, disk, "/data", 0);
        archive = std::make_shared<set_aside::Archive>(shards, dir);
        reopen({}, 0);
        partition->set_archive(archive);
    }

    void assign(Mode mode) {
        row.copy.mode = mode;
        row.copy.link = "old";
        ++row.row.version;
        partition->assign(row);
    }
    void reverse(base::Offset offset) {
        row.copy.reversal_epoch = ++row.row.epoch;
        row.copy.reversal_offset = offset;
        assign(Mode::copying);
    }
    /// Whether it was appended.
    bool copy(base::Offset offset, int records, kafka::BatchBuilder::Options options = {}) {
        options.base_offset = offset;
        options.leader_epoch = 50;
        auto bytes = batch(records, options);
        return !partition->append_copied(bytes).error;
    }
    /// Noted as "end=offset/aborted transactions" or "end!code".
    void end_copy() {
        partition->end_copy(kTimeout, [this](const auto& end) {
            done.push_back(end.ok() ? "end=" + std::to_string(end->offset) + "/" +
                                          std::to_string(end->aborted.size())
                                    : "end!" + std::to_string(static_cast<int>(end.error().code)));
        });
    }

    static constexpr kafka::BatchBuilder::Options open_transaction{
        .producer_id = {7}, .producer_epoch = 4, .base_sequence = 0, .transactional = true};
    using Notes = std::vector<std::string>;
    replica::Assignment row = testing::led_alone(0);
    std::shared_ptr<set_aside::Archive> archive;
};

TEST_F(CopiedPartitionTest, TheSourcesRetentionReplacesItsOwn) {
    constexpr base::TimestampMs much_later = base::TimestampMs{1} << 50;
    row.copy.follows_start = true;
    assign(Mode::copying);
    ASSERT_TRUE(copy(0, 2));
    shards.settle();
    partition->apply_retention(much_later);
    EXPECT_EQ(partition->log().start(), 0);
    assign(Mode::writable);
    partition->apply_retention(much_later);
    EXPECT_EQ(partition->log().start(), 2);
}

TEST_F(CopiedPartitionTest, OnlyTheLinkWritesToACopy) {
    EXPECT_FALSE(copy(0, 2));
    assign(Mode::copying);
    ASSERT_TRUE(copy(0, 2, open_transaction));
    shards.settle();
    auto bytes = batch(1);
    partition->append(bytes, Acks::all, kTimeout,
                      [this](const auto& outcome) { done.push_back(outcome.error().message); });
    EXPECT_NE(take_done().at(0).find("link 'old'"), std::string::npos);
    append("a", 1);
    delete_records("d", 1);
    end("marker", 7, true, 4);
    assign(Mode::draining);
    append("b", 1);
    EXPECT_EQ(take_done(), (Notes{"a!44", "d!44", "marker=0-0", "b!19"}));
    EXPECT_EQ(partition->log().end(), 2);
    EXPECT_TRUE(copy(2, 1));
    assign(Mode::stopping);
    EXPECT_FALSE(copy(3, 1)) << "a late response";
    EXPECT_TRUE(partition->extend_copy(9).error);
    EXPECT_EQ(partition->log().end(), 3);
}

TEST_F(CopiedPartitionTest, CopiedRecordsAreReadOnceCommitted) {
    assign(Mode::copying);
    watch("fetch", 0);
    ASSERT_TRUE(copy(100, 5));
    EXPECT_FALSE(partition->follow_start(102));
    EXPECT_EQ(partition->log().start(), 0);
    EXPECT_EQ(take_done(), Notes{});
    shards.settle();
    EXPECT_EQ(take_done(), Notes{"fetch"});
    EXPECT_TRUE(partition->follow_start(102));
    EXPECT_EQ(read_error({.offset = 101, .max_bytes = 1000}),
              kafka::ErrorCode::offset_out_of_range);
    EXPECT_EQ(partition->read({.offset = 102, .max_bytes = 1000})->records.next, 105);
}

TEST_F(CopiedPartitionTest, TheEndIsReportedOnlyOnceItIsCommitted) {
    assign(Mode::copying);
    ASSERT_TRUE(copy(0, 2, open_transaction));
    end_copy();
    assign(Mode::stopping);
    end_copy();
    EXPECT_EQ(take_done(), Notes{"end!42"});
    shards.settle();
    end_copy();
    EXPECT_EQ(take_done(), (Notes{"end=2/1", "end=2/1"}));
    EXPECT_EQ(partition->last_stable_offset(), 3);
    row.copy.promotion_epoch = ++row.row.epoch;
    assign(Mode::writable);
    append("a", 2, Acks::leader, {.producer_id = {7}, .producer_epoch = 0, .base_sequence = 0});
    EXPECT_EQ(take_done(), Notes{"a=3-4"});
}

TEST_F(CopiedPartitionTest, ADeposedLeaderReportsNoEnd) {
    row = testing::assigned(1, 1, {0, 1}, {0, 1});
    assign(Mode::copying);
    ASSERT_TRUE(copy(0, 2));
    assign(Mode::stopping);
    end_copy();
    EXPECT_EQ(take_done(), Notes{"end!19"}) << "the follower may have a longer log";
    partition->receive(replica::Attach{
        .from = {1}, .broker_epoch = testing::kBrokerEpoch, .epoch = 1, .session = 1});
    end_copy();
    shards.settle();
    row = testing::assigned(2, 9, {0, 1}, {1, 0});
    assign(Mode::stopping);
    EXPECT_EQ(take_done(), Notes{"end!6"});
}

TEST_F(CopiedPartitionTest, ALeaderSetsAsideAndCutsBeforeItLeadsAReversedCopy) {
    append("a", 2);
    write(7, 0);
    shards.settle();
    reverse(2);
    assign(Mode::copying);  // during the copy
    EXPECT_FALSE(partition->leading());
    EXPECT_FALSE(copy(4, 1));
    shards.settle();
    EXPECT_TRUE(partition->leading());
    EXPECT_EQ(partition->log().end(), 2);
    EXPECT_EQ(partition->high_watermark(), 2);
    EXPECT_EQ(archive->stats().committed_records, 1);
    EXPECT_TRUE(copy(2, 5));
    shards.settle();
    reopen({}, -1);
    ++row.row.epoch;
    assign(Mode::copying);
    EXPECT_TRUE(partition->leading());
    EXPECT_EQ(partition->log().end(), 7);
}

TEST_F(CopiedPartitionTest, AFollowerCutsBeforeItAttaches) {
    append("a", 2);
    append("b", 2);
    shards.settle();
    row = testing::assigned(0, 5, {0, 1}, {1, 0});
    reverse(2);
    EXPECT_TRUE(peers.sent.empty());
    shards.settle();
    EXPECT_EQ(peers.last<replica::Attach>().end, 2);
}

TEST_F(CopiedPartitionTest, AFailedSetAsideDelaysTheRole) {
    append("a", 2);
    shards.settle();
    disk.fail(io::MemoryDisk::Operation::open, 1, 1, "set-aside");
    reverse(0);
    shards.settle();
    EXPECT_FALSE(partition->leading());
    shards.pass(std::chrono::seconds(1));
    partition->tick();
    shards.settle();
    EXPECT_TRUE(partition->leading());
    EXPECT_EQ(archive->stats().committed_records, 2);
}

TEST_F(CopiedPartitionTest, AReversalTruncatesNothingUntilTheRecordsFit) {
    append("a", 2);
    append("b", 2);
    const auto bytes = static_cast<uint64_t>(partition->describe_reversal(0).bytes);
    archive->set_options({.max_bytes = bytes - 1});
    shards.settle();
    reverse(0);
    const auto retry = [this] {
        shards.settle();
        shards.pass(std::chrono::seconds(1));
        partition->tick();
        shards.settle();
    };
    for (int i = 0; i < 5; ++i) retry();
    EXPECT_EQ(partition->log().end(), 4);
    EXPECT_FALSE(partition->describe_reversal(0).done);
    archive->set_options({.max_bytes = bytes});
    retry();
    EXPECT_TRUE(partition->leading());
    EXPECT_EQ(partition->describe_reversal(0).records, 4);
    EXPECT_EQ(archive->free_bytes(), 0U);
}

TEST_F(CopiedPartitionTest, AReversalSetsAsideATornTransactionWithoutItsNeighbours) {
    write(7, 0);
    write(8, 0);
    append("a", 2, Acks::leader);
    take_done();
    write(7, 1);
    shards.settle();
    row.copy.torn = {{7, 0}};
    reverse(4);
    shards.settle();
    EXPECT_EQ(partition->log().end(), 4);
    EXPECT_EQ(partition->describe_reversal(0).first_offset, 0);
    EXPECT_EQ(partition->describe_reversal(0).records, 2);
}

}  // namespace
}  // namespace replication
