#include "replication/set_aside/file.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/io/memory_disk.h"

namespace replication::set_aside {
namespace {

/// The example of docs/storage-format.md. Every later version must read it.
const std::string kStoredHeader = absl::HexStringToBytes(
    "0048"
    "0101"
    "00000000000000010000000000000002"
    "00000003"
    "000001a3185c5000"
    "0000000000000078"
    "0000000000000079"
    "0000000000000001"
    "0000000000000001"
    "6f7264657273"
    "65b5c29f");
const std::string kStoredBatch = absl::HexStringToBytes(
    "00000000000000780000003c0000000702d52ca14c000000000000000001a3185c5000000001a318"
    "5c5000ffffffffffffffffffffffffffff000000011400000001086c6f737400");
const Header kHeader{.id = {{1, 2}, 3},
                     .topic = "orders",
                     .written_at = 1'800'000'000'000,
                     .first = 120,
                     .end = 121,
                     .records = 1,
                     .committed_records = 1};

class SetAsideFileTest : public ::testing::Test {
  protected:
    /// The offsets of its intact batches are added to `visited`.
    base::Status read(const std::string& content) {
        RETURN_IF_ERROR(disk.make_directories("/data"));
        RETURN_IF_ERROR(io::replace_file(disk, "/data/file", base::as_bytes(content)));
        ASSIGN_OR_RETURN(const auto reader, Reader::open(disk, "/data/file"));
        EXPECT_EQ(reader.header(), kHeader);
        return reader.each_batch(
            [&](const auto& batch) { visited.push_back(batch.base_offset()); });
    }

    io::MemoryDisk disk;
    std::vector<base::Offset> visited;
};

TEST_F(SetAsideFileTest, TheStoredSampleIsReadAndWritten) {
    EXPECT_EQ(read(kStoredHeader + kStoredBatch), base::ok());
    EXPECT_EQ(visited, std::vector<base::Offset>{120});
    EXPECT_EQ(serialize(kHeader), kStoredHeader);
    EXPECT_EQ(file_name(kHeader.id, 120, 121, 7), "AAAAAAAAAAEAAAAAAAAAAg.3.120-121.7.aside");
}

TEST_F(SetAsideFileTest, AFileThatIsCutShortIsReported) {
    const std::string whole = kStoredHeader + kStoredBatch;
    for (size_t size = 0; size < whole.size(); ++size)
        EXPECT_TRUE(absl::IsDataLoss(read(whole.substr(0, size)))) << size;
    EXPECT_TRUE(visited.empty());
}

TEST_F(SetAsideFileTest, AFlippedBitInTheHeaderIsReported) {
    for (size_t at = 0; at < kStoredHeader.size(); ++at) {
        std::string content = kStoredHeader + kStoredBatch;
        content[at] ^= 1;
        EXPECT_TRUE(absl::IsDataLoss(read(content))) << at;
    }
}

TEST_F(SetAsideFileTest, ACorruptBatchDoesNotHideTheNext) {
    std::string corrupt = kStoredBatch;
    corrupt.back() ^= 1;
    EXPECT_TRUE(absl::IsDataLoss(read(kStoredHeader + corrupt + kStoredBatch)));
    EXPECT_EQ(visited.size(), 1U);
}

}  // namespace
}  // namespace replication::set_aside
