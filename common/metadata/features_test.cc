#include "common/metadata/features.h"

#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace metadata {
namespace {

TEST(Features, AnIncompatibilityNamesTheRequiredLevel) {
    const Features two{{kMetadataVersion, {1, 2}}};
    EXPECT_EQ(why_incompatible("node 4", two, {{kMetadataVersion, 2}}), std::nullopt);
    EXPECT_EQ(why_incompatible("node 4", two, {{kMetadataVersion, 3}}),
              "the cluster has metadata.version 3, and node 4 supports 1 to 2: start a version of "
              "Moldau that supports 3");
    EXPECT_EQ(why_incompatible("node 4", two, {{kMetadataVersion, 2}, {"other", 1}}),
              "the cluster has other 1, and node 4 supports no level of it: start a version of "
              "Moldau that supports 1");
    EXPECT_NE(why_incompatible("node 4", {{kMetadataVersion, {3, 4}}}, {{kMetadataVersion, 2}}),
              std::nullopt);
}

TEST(Features, ABrokerThatNamesNoneSupportsTheFirstLevelOnly) {
    EXPECT_EQ(features_of({}), (Features{{kMetadataVersion, {1, 1}}}));
}

TEST(Features, ANewClusterHasTheNewestLevelsThatAllItsNodesSupport) {
    EXPECT_EQ(founding_levels({}), (Levels{{kMetadataVersion, 14},
                                           {kTransactionVersion, 2},
                                           {kGroupVersion, 1},
                                           {kShareVersion, 2},
                                           {kStreamsVersion, 1}}));
    EXPECT_EQ(founding_levels({supported_features(), features_of_first_release()}),
              (Levels{{kMetadataVersion, 2}}));
}

TEST(Features, TransactionsAndSecurityNeedTheirLevels) {
    for (const int16_t level : {1, 2, 3, 4, 5, 6, 7, 8, 9}) {
        Delta delta{Image::empty()};
        ASSERT_TRUE(delta.replay(feature_record(kMetadataVersion, level)).ok());
        EXPECT_EQ(transactions_served(*delta.apply()), level >= 3);
        EXPECT_EQ(security_served(*delta.apply()), level >= 4);
        EXPECT_EQ(tokens_served(*delta.apply()), level >= 5);
        EXPECT_EQ(group_configs_served(*delta.apply()), level >= 6);
        EXPECT_EQ(log_reports_served(*delta.apply()), level >= 7);
        EXPECT_EQ(audit_served(*delta.apply()), level >= 8);
        EXPECT_EQ(balancer_served(*delta.apply()), level >= 9);
    }
    EXPECT_FALSE(transactions_served(*Image::empty()));
}

TEST(Features, ALevelThatThisVersionLacksIsNotReplayed) {
    const auto max_level = supported_features().at(kMetadataVersion).most;
    Delta delta{Image::empty()};
    EXPECT_TRUE(delta.replay(feature_record(kMetadataVersion, max_level)).ok());
    for (const auto& record :
         {feature_record(kMetadataVersion, static_cast<int16_t>(max_level + 1)),
          feature_record("unknown.feature", 1)}) {
        const auto status = delta.replay(record);
        EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
        EXPECT_NE(base::message(status).find("this version of Moldau supports"), std::string::npos);
    }
    EXPECT_TRUE(delta.replay(feature_record("unknown.feature", 0)).ok()) << "it is gone";
}

}  // namespace
}  // namespace metadata
