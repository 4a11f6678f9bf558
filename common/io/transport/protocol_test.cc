#include "common/io/transport/protocol.h"

#include <gtest/gtest.h>

namespace transport {
namespace {

uint32_t common(ProtocolVersions a, ProtocolVersions b) {
    const auto version = common_version({1, a}, {2, b});
    EXPECT_EQ(version.ok(), common_version({2, b}, {1, a}).ok());
    return version.value_or(0);
}

TEST(Protocol, PicksTheNewestCommonVersion) {
    EXPECT_EQ(common({1, 1}, {1, 1}), 1u);
    EXPECT_EQ(common({1, 3}, {1, 1}), 1u);
    EXPECT_EQ(common({1, 3}, {2, 5}), 3u);
    EXPECT_EQ(common({1, 1}, {2, 5}), 0u);
}

TEST(Protocol, ARefusalNamesTheNodeThatIsTooOld) {
    const auto version = common_version({1, {1, 2}}, {2, {4, 5}});
    EXPECT_TRUE(absl::IsFailedPrecondition(version.status()));
    EXPECT_EQ(base::message(version.status()),
              "node 1 speaks protocol versions 1 to 2, node 2 speaks protocol versions 4 to 5: "
              "upgrade node 1 to a version of Moldau in between first");
}

}  // namespace
}  // namespace transport
