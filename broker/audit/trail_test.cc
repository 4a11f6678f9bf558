#include "broker/audit/trail.h"

#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"

namespace broker::audit {
namespace {

metadata::ImagePtr image_at(int16_t level) {
    metadata::Delta delta(metadata::Image::empty());
    CHECK(delta.replay(metadata::feature_record(metadata::kMetadataVersion, level)).ok());
    return delta.apply();
}

class AuditTrail : public testing::Test {
  protected:
    AuditTrail() {
        trail.set_writer([this] { ++wakes; });
    }
    void change(base::InstantMs now) {
        trail.record(*image, {.operation = "DeleteTopics"}, now);
        trail.after_changes_written(now, [this] { ++responses; });
    }

    const metadata::ImagePtr image = image_at(metadata::kLevelWithAudit);
    int wakes = 0, responses = 0;
    Trail trail{0, 0};
};

TEST_F(AuditTrail, RecordsNothingBelowItsMetadataVersion) {
    trail.record(*image_at(metadata::kLevelWithAudit - 1), {}, 0);
    EXPECT_TRUE(trail.empty());
}

TEST_F(AuditTrail, AResponseWaitsForItsOwnRecord) {
    change(0);
    const auto first = trail.next_batch(Category::changes);
    change(0);
    EXPECT_EQ(wakes, 1);
    EXPECT_EQ(responses, 0);
    trail.written(Category::changes, first->records);
    EXPECT_EQ(responses, 1);
    trail.written(Category::changes, 1);
    EXPECT_EQ(responses, 2);
}

TEST_F(AuditTrail, WithoutALeaderOnlyTheFirstResponseWaits) {
    change(0);
    trail.tick(Trail::kMaxWaitMs - 1);
    EXPECT_EQ(responses, 0);
    trail.tick(Trail::kMaxWaitMs);
    change(Trail::kMaxWaitMs);
    EXPECT_EQ(responses, 2);
    ASSERT_EQ(trail.next_batch(Category::changes)->records, 2U);
    trail.written(Category::changes, 2);
    change(Trail::kMaxWaitMs);
    EXPECT_EQ(responses, 2);
    trail.set_writer(nullptr);
    EXPECT_EQ(responses, 3);
}

}  // namespace
}  // namespace broker::audit
