#include "storage/tiering/archiver.h"

#include <gmock/gmock.h>

#include "storage/tiering/testing.h"

namespace tiering {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class ArchiverTest : public ::testing::Test, public testing::TieredPartition {
  protected:
    /// Uploads segments of one object each, with eight offsets.
    void upload_segments(int count) {
        for (int i = 0; i < count; ++i) log.add_segment(4);
        run();
    }
    void fail_calls(const std::string& method) {
        store.on_call = [method](auto call) {
            call.apply();
            call.respond(call.method == method ? base::unavailable("503") : base::ok());
        };
    }
};

TEST_F(ArchiverTest, ASegmentIsCutIntoObjectsThatAbut) {
    log.add_segment(9);
    run();
    EXPECT_EQ(tier.end, 18);
    EXPECT_THAT(keys(".records"), SizeIs(3));
    EXPECT_THAT(keys(".manifest"), ElementsAre(partition_folder(leadership.id) + tier.manifest));
    for (base::Offset offset = 0; offset < 18; offset += 2)
        EXPECT_EQ(testing::bytes_of(*read(offset)), testing::batch_at(offset)) << offset;
}

TEST_F(ArchiverTest, ANewLeaderContinuesWithinItsOwnSegment) {
    upload_segments(1);
    log.remove_up_to(8);
    log.first = log.end = 0;
    log.add_segment(6);
    restart();
    run();
    EXPECT_EQ(tier.end, 12);
    EXPECT_EQ(archiver->manifest()->back().first, 8);
}

TEST_F(ArchiverTest, ABatchThatExceedsABlockIsUploadedWhole) {
    log.add_segment(2, 1000);
    run();
    EXPECT_EQ(testing::bytes_of(*read(2)), testing::batch_at(2, 1000));
}

TEST_F(ArchiverTest, TheManifestStaysSmall) {
    upload_segments(20);
    EXPECT_THAT(*archiver->manifest(), SizeIs(2 + 9));
    EXPECT_THAT(keys(".page"), SizeIs(9));
    EXPECT_EQ(testing::bytes_of(*read(100)), testing::batch_at(100));
}

TEST_F(ArchiverTest, RetentionDeletesObjectsAndTheirPages) {
    upload_segments(10);
    config.retention_ms = 1000;
    run(1000 + 10 * 60);
    EXPECT_EQ(tier.start, 56);
    EXPECT_THAT(keys(".records"), SizeIs(3));
    EXPECT_THAT(keys(".page"), SizeIs(1));
    run(1'000'000);
    EXPECT_THAT(keys(), IsEmpty());
    config.retention_ms = -1;
    upload_segments(1);
    EXPECT_EQ(std::pair(tier.start, tier.end), std::pair(base::Offset{80}, base::Offset{88}));
}

TEST_F(ArchiverTest, ACorruptSegmentIsReportedAndNotUploaded) {
    ASSERT_TRUE(log.add_segment(4).write_at(70, base::as_bytes("?")).ok());
    run();
    EXPECT_THAT(log.suspected, ElementsAre(0));
    EXPECT_THAT(keys(), IsEmpty());
    EXPECT_TRUE(archiver->is_failing());
}

TEST_F(ArchiverTest, TheObjectOfAFailedUploadIsSwept) {
    fail_calls("PUT");
    upload_segments(1);
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_EQ(tier.version, 0);
    fail_calls("");
    run();
    EXPECT_FALSE(archiver->is_failing());
    EXPECT_THAT(keys(".records"), SizeIs(1));
}

TEST_F(ArchiverTest, SwitchingOffDeletesAllEvenWithoutAManifest) {
    upload_segments(6);
    store.objects.erase(keys(".manifest").front());
    store.objects[partition_folder(leadership.id) + "notes.txt"];
    log.remove_up_to(16);
    restart();
    config = {};
    run();
    EXPECT_EQ(tier, (base::Tier{.version = 7, .start = 16, .end = 16}));
    EXPECT_THAT(keys(), ElementsAre(::testing::EndsWith("notes.txt")));
}

TEST_F(ArchiverTest, NothingIsDeletedWithoutTheWholeManifest) {
    for (const char* damaged : {".page", ".manifest"}) {
        upload_segments(4);
        store.objects[keys(damaged).front()].front() ^= std::byte{1};
        const auto before = keys();
        restart();
        run();
        EXPECT_TRUE(archiver->is_failing()) << damaged;
        EXPECT_EQ(keys(), before) << damaged;
    }
}

TEST_F(ArchiverTest, NothingChangesAfterTheMetadataWasTakenBack) {
    upload_segments(3);
    const auto before = keys();
    tier = {};
    restart();
    run();
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_EQ(keys(), before);
}

TEST_F(ArchiverTest, NothingChangesInAnotherBucket) {
    upload_segments(1);
    const auto before = keys();
    broker.context.bucket_id = testing::kBucketId + 1;
    upload_segments(1);
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_EQ(keys(), before);
}

TEST_F(ArchiverTest, AnUploadDuringWhichTheBucketChangesIsNotCommitted) {
    store.on_call = [this](auto call) {
        if (call.method == "PUT") broker.stored_bucket_id = testing::kBucketId + 1;
        call.apply();
        call.respond(base::ok());
    };
    upload_segments(1);
    const auto written = keys();
    run();
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_EQ(tier.version, 0);
    EXPECT_EQ(keys(), written);
}

TEST_F(ArchiverTest, ATrimPastAMissingPageDeletesItsObjects) {
    upload_segments(6);
    store.objects.erase(keys(".page").front());
    tier.start = 24;
    run();
    EXPECT_TRUE(archiver->is_failing());
    tier.start = 32;
    run();
    EXPECT_FALSE(archiver->is_failing());
    EXPECT_THAT(keys(".records"), SizeIs(2));
}

TEST_F(ArchiverTest, ALeaderWhoseRetentionWasAheadOfTheFirstUploadsBeginsAgain) {
    upload_segments(1);
    log.add_segment(4);
    log.remove_up_to(16);
    restart();
    upload_segments(1);
    EXPECT_EQ(std::pair(tier.start, tier.end), std::pair(base::Offset{16}, base::Offset{24}));
    EXPECT_THAT(keys(".records"), SizeIs(1));
}

TEST_F(ArchiverTest, AGapAfterManyObjectsIsAnError) {
    upload_segments(4);
    log.add_segment(4);
    log.remove_up_to(40);
    upload_segments(1);
    EXPECT_TRUE(archiver->is_failing());
    EXPECT_EQ(std::pair(tier.start, tier.end), std::pair(base::Offset{0}, base::Offset{32}));
    EXPECT_TRUE(absl::IsDataLoss(read(32).status()));
}

}  // namespace
}  // namespace tiering
