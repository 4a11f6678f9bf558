#include "replication/log_rules.h"

#include <gtest/gtest.h>

namespace replication::log_rules {
namespace {

using replica::Cut;
using replica::EpochEnd;

constexpr base::BrokerId kThisBroker{1};
const base::Tier kTier{.version = 1, .start = 10, .end = 50, .last_epoch = 3, .manifest = "m"};
const replica::Row kClean{.leader = kThisBroker};
const replica::Row kUnclean{.leader = kThisBroker, .recovering = true};
constexpr Cut kRestartAtTierEnd{.to = 50, .restart = true, .set_aside = true};

TEST(LogRulesTest, AnEpochUpToTheLastEndsWhereTheLineageHasIt) {
    EXPECT_EQ(end_of_epoch(3, {2, 40}, 5, 100), (EpochEnd{2, 40}));
    EXPECT_EQ(end_of_epoch(5, {5, 100}, 5, 100), (EpochEnd{5, 100}));
    EXPECT_EQ(end_of_epoch(-1, {}, -1, 100), EpochEnd{});
}

TEST(LogRulesTest, ALaterEpochBeginsAtTheLogEnd) {
    EXPECT_EQ(end_of_epoch(6, {}, 5, 100), (EpochEnd{5, 100}));
    EXPECT_EQ(end_of_epoch(6, {}, -1, 100), (EpochEnd{6, 100})) << "without a lineage";
}

TEST(LogRulesTest, ALeaderWhoseLogEndsWithinTheTierRestartsAfterIt) {
    EXPECT_EQ(tier_cut(kTier, {0, 49}, kClean, kThisBroker), kRestartAtTierEnd);
    EXPECT_EQ(tier_cut(kTier, {0, 50}, kClean, kThisBroker), std::nullopt);
    EXPECT_EQ(tier_cut({.start = 50}, {0, 49}, kClean, kThisBroker), kRestartAtTierEnd)
        << "deleted offsets are not used again either";
}

TEST(LogRulesTest, TheTierNeverTruncatesAFollowerOrAnUntieredLog) {
    EXPECT_EQ(tier_cut(kTier, {0, 49}, kUnclean, base::BrokerId{2}), std::nullopt);
    EXPECT_EQ(tier_cut({}, {0, 49}, kUnclean, kThisBroker), std::nullopt);
}

TEST(LogRulesTest, AnUncleanLeaderKeepsItsLogOnlyIfItAgreesWithTheTier) {
    EXPECT_EQ(tier_cut(kTier, {0, 60, {3, 50}}, kUnclean, kThisBroker), std::nullopt);
    EXPECT_EQ(tier_cut(kTier, {0, 60, {3, 49}}, kUnclean, kThisBroker), kRestartAtTierEnd);
    EXPECT_EQ(tier_cut(kTier, {0, 60, {2, 60}}, kUnclean, kThisBroker), kRestartAtTierEnd);
    EXPECT_EQ(tier_cut(kTier, {0, 60, {}}, kUnclean, kThisBroker), kRestartAtTierEnd);
    EXPECT_EQ(tier_cut(kTier, {50, 60, {}}, kUnclean, kThisBroker), std::nullopt)
        << "they have no offset in common";
    EXPECT_EQ(tier_cut(kTier, {0, 60, {2, 60}}, kClean, kThisBroker), std::nullopt);
}

TEST(LogRulesTest, AReversalPrecedesTheTierAndSetsItsRecordsAside) {
    EXPECT_EQ(cut_before_role(Cut{.to = 7}, kRestartAtTierEnd), (Cut{.to = 7, .set_aside = true}));
    EXPECT_EQ(cut_before_role(std::nullopt, kRestartAtTierEnd), kRestartAtTierEnd);
    EXPECT_EQ(cut_before_role(std::nullopt, std::nullopt), std::nullopt);
}

TEST(LogRulesTest, RetentionStopsAtTheHighWatermark) {
    EXPECT_EQ(retention_limit({}, {.high_watermark = 30}), 30);
    EXPECT_EQ(retention_limit({}, {.high_watermark = 30, .lacks_manifest = true}), 30);
    EXPECT_EQ(retention_limit(kTier, {.high_watermark = 30}), 30);
    EXPECT_EQ(retention_limit(kTier, {.high_watermark = 5, .lacks_manifest = true}), 5);
}

TEST(LogRulesTest, RetentionWaitsForUploads) {
    EXPECT_EQ(retention_limit(kTier, {.high_watermark = 90}), 50);
    EXPECT_EQ(retention_limit({}, {.high_watermark = 90, .has_local_retention = true}), 0);
    EXPECT_EQ(retention_limit({.start = 20}, {.high_watermark = 90, .has_local_retention = true}),
              20);
}

TEST(LogRulesTest, RetentionKeepsUploadedRecordsUntilTheManifestIsFound) {
    EXPECT_EQ(retention_limit(kTier, {.high_watermark = 90, .lacks_manifest = true}), 10);
}

}  // namespace
}  // namespace replication::log_rules
