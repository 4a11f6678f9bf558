#include "storage/tiering/manifest.h"

#include <gtest/gtest.h>

namespace tiering {
namespace {

/// Objects of 10 offsets and 100 bytes, whose newest timestamp is their end.
Manifest objects(int count) {
    Manifest out;
    for (base::Offset end = 10; end <= int64_t{10} * count; end += 10)
        out.push_back({"name", end - 10, end, 100, end, 5000, {{end, end, 0, 109}}});
    return out;
}

TEST(Manifest, IsParsedOnlyIfItHasNoGap) {
    Manifest manifest = objects(3);
    EXPECT_EQ(*parse_manifest(serialize(manifest)), manifest);
    manifest.erase(manifest.begin() + 1);
    EXPECT_TRUE(absl::IsDataLoss(parse_manifest(serialize(manifest)).status()));
    EXPECT_TRUE(absl::IsDataLoss(parse_manifest({}).status()));
}

TEST(Manifest, NamesNothingOutsideItsFolder) {
    Manifest manifest = objects(1);
    manifest.front().name = "../1/name";
    EXPECT_TRUE(absl::IsDataLoss(parse_manifest(serialize(manifest)).status()));
}

TEST(Manifest, AnObjectExpiresWhenAllOfItsRecordsDo) {
    EXPECT_EQ(count_expired(objects(3), 19, {}, 0, 1000), 1);
    EXPECT_EQ(count_expired(objects(3), 20, {}, 0, 1000), 2);
    EXPECT_EQ(count_expired(objects(3), 0, {.retention_ms = 980}, 0, 1000), 1);
    EXPECT_EQ(count_expired(objects(3), 0, {.retention_ms = 979}, 0, 1000), 2);
}

TEST(Manifest, RetentionBySizeCountsTheDiskAndKeepsTheLimit) {
    EXPECT_EQ(count_expired(objects(3), 0, {.retention_bytes = 201}, 0, 0), 0);
    EXPECT_EQ(count_expired(objects(3), 0, {.retention_bytes = 200}, 0, 0), 1);
    EXPECT_EQ(count_expired(objects(3), 0, {.retention_bytes = 200}, 100, 0), 2);
}

TEST(Manifest, RecordsWithoutTimestampsAgeFromTheirUpload) {
    Manifest manifest = objects(1);
    manifest.front().max_timestamp = -1;
    EXPECT_EQ(count_expired(manifest, 0, {.retention_ms = 100}, 0, 5100), 0);
    EXPECT_EQ(count_expired(manifest, 0, {.retention_ms = 100}, 0, 5101), 1);
}

}  // namespace
}  // namespace tiering
