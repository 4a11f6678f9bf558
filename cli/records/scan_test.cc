#include "cli/records/scan.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

struct PartitionScanTest : testing::Test {
    const TopicPartition a{"t", 0}, b{"t", 1};
};

TEST_F(PartitionScanTest, StopsBeforeTheOffset) {
    PartitionScan scan(PartitionScan::Stop::at_offset);
    EXPECT_TRUE(scan.add(a, {8, 10}));
    EXPECT_FALSE(scan.add(b, {3, 3}));
    EXPECT_TRUE(scan.on_record(a, 8));
    EXPECT_EQ(scan.percent(), 50);
    EXPECT_FALSE(scan.is_finished());
    EXPECT_TRUE(scan.on_record(a, 9));
    EXPECT_TRUE(scan.is_finished());
    EXPECT_FALSE(scan.on_record(a, 10));
}

TEST_F(PartitionScanTest, StopsIfTheLastOffsetsHaveNoRecords) {
    PartitionScan scan(PartitionScan::Stop::at_offset);
    scan.add(a, {0, 10});
    scan.add(b, {0, 10});
    EXPECT_FALSE(scan.on_record(a, 12));
    EXPECT_FALSE(scan.is_finished());
    scan.on_log_end(a);
    scan.on_log_end(b);
    EXPECT_TRUE(scan.is_finished());
}

TEST_F(PartitionScanTest, FollowsAGrowingLogToItsEnd) {
    PartitionScan scan(PartitionScan::Stop::at_log_end);
    scan.add(a, {0, 1});
    EXPECT_TRUE(scan.on_record(a, 0));
    EXPECT_TRUE(scan.on_record(a, 1));
    EXPECT_FALSE(scan.is_finished());
    scan.on_log_end(a);
    EXPECT_TRUE(scan.is_finished());
}

TEST_F(PartitionScanTest, WaitsForNewRecordsWithoutAStop) {
    PartitionScan scan(PartitionScan::Stop::never);
    EXPECT_TRUE(scan.add(a, {5, 5}));
    scan.on_log_end(a);
    EXPECT_FALSE(scan.is_finished());
    EXPECT_TRUE(scan.on_record(a, 5));
    EXPECT_EQ(scan.percent(), std::nullopt);
}

}  // namespace
}  // namespace cli
