// A restored tier that reads its records from a backup, and copies them.
#include <gmock/gmock.h>

#include "storage/tiering/testing.h"

namespace tiering {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class SourceTest : public ::testing::Test, public testing::TieredPartition {
  protected:
    static constexpr base::Offset end = 40;

    /// Each chunk has two batches, and some are in pages.
    SourceTest() {
        Manifest manifest;
        for (base::Offset first = 0; first < end; first += 4) {
            manifest.push_back(add_chunk(first));
            const Manifest page = split_off_page(manifest, testing::kLimits.entries_per_page);
            if (!page.empty())
                manifest.push_back(page_entry(put(ObjectName::Kind::page, page), page));
        }
        tier = {1,
                0,
                end,
                0,
                testing::kBucketId,
                put(ObjectName::Kind::manifest, manifest),
                page_entry("", manifest).source_bytes};
        log.first = log.end = end;
    }

    static std::string chunk_key(base::Offset first) {
        return backup_data_folder + std::to_string(first);
    }
    Entry add_chunk(base::Offset first) {
        base::Bytes bytes = testing::batch_at(first);
        const base::Bytes second = testing::batch_at(first + 2);
        bytes.insert(bytes.end(), second.begin(), second.end());
        broker.keys.seal(bytes, {chunk_key(first)});
        store.objects[chunk_key(first)] = bytes;
        return {.name = std::to_string(first),
                .first = first,
                .end = first + 4,
                .bytes = bytes.size(),
                .blocks = {{first + 4, -1, 0, bytes.size(), Source{first}}},
                .source_bytes = std::ssize(bytes)};
    }
    std::string put(ObjectName::Kind kind, const Manifest& entries) {
        std::string name = ObjectName{1, entries.front().first, 0, kind}.text();
        const std::string key = partition_folder(testing::kPartition) + name;
        broker.keys.seal(store.objects[key] = serialize(entries), {key});
        return name;
    }
    void expect_records(base::Offset from, base::Offset to) {
        for (base::Offset offset = from; offset < to; offset += 2)
            EXPECT_EQ(testing::bytes_of(read(offset).value()), testing::batch_at(offset)) << offset;
    }
};

TEST_F(SourceTest, ItServesBeforeAndAfterItsCopyAndLeavesTheBackupAlone) {
    expect_records(0, end);
    run();
    EXPECT_EQ(tier.source_bytes, 0);
    EXPECT_EQ(keys(backup_data_folder).size(), 10);
    EXPECT_EQ(keys(".manifest").size(), 1);
    for (const std::string& key : keys(backup_data_folder)) store.objects.erase(key);
    expect_records(0, end);
}

TEST_F(SourceTest, ALostChunkIsAnErrorUntilItsGapIsAccepted) {
    store.objects.erase(chunk_key(20));
    for (int round = 0; round < 3; ++round) run();
    EXPECT_EQ(keys(".records").size(), 9) << "the others are copied";
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_THAT(base::message(read(20).status()), HasSubstr("lacks offsets 20 to 23"));

    config.accepts_gaps = true;
    run();
    EXPECT_EQ(tier.source_bytes, 0);
    EXPECT_EQ(page_entry("", *archiver->manifest()).lost_offsets, 4);
    EXPECT_FALSE(read(20)->has_record);
    EXPECT_EQ(read(20)->next, 24);
    expect_records(0, 20);
    expect_records(24, end);
}

TEST_F(SourceTest, RetentionDeletesNothingInTheBackup) {
    config.retention_bytes = 0;
    run();
    EXPECT_THAT(keys("topics/"), IsEmpty());
    EXPECT_EQ(keys(backup_data_folder).size(), 10);
}

}  // namespace
}  // namespace tiering
