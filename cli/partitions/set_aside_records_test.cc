#include "cli/partitions/set_aside_records.h"

#include <gtest/gtest.h>

#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"

namespace cli {
namespace {

class SetAsideRecordsTest : public ::testing::Test {
  protected:
    /// A batch of one record, transactional if it has a producer.
    static base::Bytes batch(std::string_view value, int64_t producer = -1) {
        kafka::BatchBuilder builder({.compression = {kafka::Codec::lz4, std::nullopt},
                                     .producer_id = {producer},
                                     .transactional = producer >= 0});
        builder.add(1000, "k", value);
        return std::move(builder).build();
    }
    static base::Bytes marker(int64_t producer, bool committed) {
        return kafka::build_marker({{producer}, 0, 0, committed}, 1000);
    }
    /// Reads `batches` as one file whose offsets start at `first`.
    void read(base::Offset first, base::LeaderEpoch epoch, std::vector<base::Bytes> batches) {
        std::string content = replication::set_aside::serialize({.id = {}, .topic = "orders"});
        for (auto& bytes : batches) {
            kafka::BatchEditor(bytes).set_base_offset(first++);
            kafka::BatchEditor(bytes).set_leader_epoch(epoch);
            content += base::as_text(bytes);
        }
        io::MemoryDisk disk;
        ASSERT_EQ(io::replace_file(disk, "/file", base::as_bytes(content)), base::ok());
        EXPECT_EQ(records.read(replication::set_aside::Reader::open(disk, "/file").value()),
                  base::ok());
    }

    std::string shown;
    SetAsideRecords records{
        [this](const RecordView& record) { shown += record_text(record, "%o=%s "); }};
};

TEST_F(SetAsideRecordsTest, RecordsOfSeveralBrokersAreShownOnce) {
    read(5, 1, {batch("a"), batch("b")});
    read(5, 1, {batch("a"), batch("b"), batch("c")});
    read(5, 2, {batch("other")});
    EXPECT_EQ(shown, "5=a 6=b 7=c 5=other ");
}

TEST_F(SetAsideRecordsTest, AbortedRecordsAndMarkersAreLeftOut) {
    read(0, 1,
         {batch("aborted", 1), batch("committed", 2), marker(1, false), batch("open", 1),
          marker(2, true)});
    EXPECT_EQ(shown, "1=committed 3=open ");
    EXPECT_EQ(records.aborted(), 1);
    EXPECT_EQ(records.undecided(), 1);
}

}  // namespace
}  // namespace cli
