#include "replication/set_aside/files.h"

#include <gmock/gmock.h>

#include "replication/partition_fixture.h"

namespace replication::set_aside {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// A log of ten batches of two records, in several segments.
class SetAsideFilesTest : public PartitionTest {
  protected:
    SetAsideFilesTest() {
        config.segment_bytes = static_cast<uint32_t>(3 * batch_bytes);
        partition->set_config(config, {});
        for (int i = 0; i < 10; ++i) append("", 2);
        shards.settle();
    }

    Tail tail(base::Offset from, base::Offset high_watermark = 0) {
        return tail_of(partition->log(), kId, from, high_watermark);
    }
    base::Result<Copy> add(base::Offset from, base::Offset high_watermark = 0) {
        return files.add({tail(from, high_watermark)}, options, 1000).at(0);
    }
    /// The base offsets of all batches that are set aside.
    static std::vector<base::Offset> stored(io::Disk& on) {
        std::vector<base::Offset> out;
        const auto paths = list(on, "/data").value();
        for (const auto& path : paths) {
            const auto note = [&](const auto& one) { out.push_back(one.base_offset()); };
            EXPECT_EQ(Reader::open(on, path).value().each_batch(note), base::ok());
        }
        return out;
    }

    const uint64_t batch_bytes = batch(2).size();
    const uint64_t header_bytes = serialize({.id = kId, .topic = "/data/p"}).size();
    Options options;
    Files files{std::make_shared<LogDir>(shards, disk, "/data", 0)};
};

TEST_F(SetAsideFilesTest, CopiesWholeBatchesAndCountsTheCommittedRecords) {
    const auto copy = add(11, 14).value();
    EXPECT_THAT(stored(disk), ElementsAre(10, 12, 14, 16, 18));
    EXPECT_EQ(copy.header, (Header{kId, "/data/p", 1000, 10, 20, 10, 4, true}));
    EXPECT_EQ(copy.shortfall, "");
    EXPECT_EQ(files.stats().bytes, header_bytes + 5 * batch_bytes);
    EXPECT_EQ(files.stats().committed_records, 4);
}

TEST_F(SetAsideFilesTest, TheSameTailIsCopiedOnce) {
    EXPECT_TRUE(add(16)->created);
    EXPECT_FALSE(add(16)->created);
    EXPECT_THAT(stored(disk), ElementsAre(16, 18));
}

TEST_F(SetAsideFilesTest, KeepsTheNewestBatchesThatFitAndEvictsNothing) {
    options.max_bytes = header_bytes + 5 * batch_bytes - 1;
    const auto copy = add(0).value();
    EXPECT_FALSE(copy.header.value().complete);
    EXPECT_THAT(copy.shortfall, HasSubstr("log.set.aside.bytes"));
    const auto second = add(2).value();
    EXPECT_FALSE(second.header);
    EXPECT_THAT(second.shortfall, HasSubstr("log.set.aside.bytes"));
    EXPECT_THAT(stored(disk), ElementsAre(12, 14, 16, 18));

    ASSERT_EQ(disk.remove(copy.path), base::ok());
    EXPECT_TRUE(add(2)->header) << "an operator has made room";
}

TEST_F(SetAsideFilesTest, LeavesTheReserveOfTheDisk) {
    disk.set_capacity(1 << 20);
    const uint64_t reserve = disk.free_bytes("/data").value() - header_bytes - batch_bytes;
    Files tight(std::make_shared<LogDir>(shards, disk, "/data", reserve));
    EXPECT_EQ(tight.add({tail(0)}, options, 0).at(0)->shortfall, "the disk is full");
    EXPECT_THAT(stored(disk), ElementsAre(18));
}

TEST_F(SetAsideFilesTest, SkipsACorruptSegment) {
    ASSERT_TRUE(partition->log().repair().mark_damaged(
        partition->log().repair().closed_segment(6, 20).value()));
    EXPECT_THAT(add(4)->shortfall, HasSubstr("damaged"));
    EXPECT_THAT(stored(disk), ElementsAre(4, 12, 14, 16, 18));
}

TEST_F(SetAsideFilesTest, FailsIfASegmentCouldNotBeOpened) {
    for (int round = 0; round < 3; ++round) {
        partition->maintain(io::wall_clock());
        shards.settle();
    }
    disk.take_descriptors();
    const Tail without_descriptors = tail(4);
    disk.heal();
    EXPECT_TRUE(
        absl::IsResourceExhausted(files.add({without_descriptors}, options, 1000).at(0).status()));
    EXPECT_EQ(add(4)->shortfall, "");
}

TEST_F(SetAsideFilesTest, APowerLossLeavesAllOrNothingAndAllOnceItIsReported) {
    for (uint64_t steps = 0;; ++steps) {
        io::MemoryDisk target;
        ASSERT_EQ(target.make_directories("/data"), base::ok());
        ASSERT_EQ(target.sync_directory("/"), base::ok());
        target.stop_after(steps);
        Files before(std::make_shared<LogDir>(shards, target, "/data", 0));
        const bool reported = before.add({tail(16)}, options, 0).at(0).ok();
        for (uint64_t seed = 0; seed < 10; ++seed) {
            const auto left = target.after_power_loss(seed);
            if (reported || !stored(*left).empty()) {
                EXPECT_THAT(stored(*left), ElementsAre(16, 18));
            }
            Files after(std::make_shared<LogDir>(shards, *left, "/data", 0));
            EXPECT_TRUE(after.add({tail(16)}, options, 0).at(0).ok());
            EXPECT_THAT(stored(*left), ElementsAre(16, 18));
        }
        if (reported) break;
    }
}

TEST_F(SetAsideFilesTest, FilesExpire) {
    ASSERT_TRUE(add(18).ok());
    files.sweep(options, 1'000'000);
    options.retention_ms = 500;
    files.sweep(options, 1500);
    EXPECT_THAT(stored(disk), ElementsAre(18));
    files.sweep(options, 1501);
    EXPECT_THAT(stored(disk), IsEmpty());
    EXPECT_EQ(files.stats().bytes, 0U);
}

TEST_F(SetAsideFilesTest, FilesAreDeletedWithTheirTopicButNotOnReassignmentOrLostMetadata) {
    const std::string replica = "/data/" + owner_of(add(18)->path).value().directory;
    EXPECT_EQ(replica, "/data/" + kId.topic.to_string() + ".0");
    files.sweep(options, 1000);
    options.topic_exists = [](const auto&) { return false; };
    ASSERT_EQ(disk.make_directories(replica), base::ok());
    files.sweep(options, 1000);
    EXPECT_THAT(stored(disk), ElementsAre(18));
    ASSERT_EQ(disk.remove_all(replica), base::ok());
    files.sweep(options, 1000);
    EXPECT_THAT(stored(disk), IsEmpty());
}

}  // namespace
}  // namespace replication::set_aside
