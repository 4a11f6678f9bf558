#include "services/link/group_probe.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace links {
namespace {

TEST(GroupProbe, OnlyADenialShowsThatGroupsMayBeHidden) {
    const config::NameFilter groups{{"billing-*", "shop-*"}, {}};
    const auto names = group_probe(groups).groups;
    ASSERT_EQ(names.size(), 2U);
    EXPECT_TRUE(groups.matches(names[1]));
    const kafka::DescribeGroupsResponse response{
        .groups = {
            {.error_code = kafka::ErrorCode::not_coordinator, .group_id = names[0]},
            {.error_code = kafka::ErrorCode::group_authorization_failed, .group_id = names[1]}}};
    EXPECT_THAT(denied_patterns(groups, response), testing::ElementsAre("shop-*"));
}

}  // namespace
}  // namespace links
