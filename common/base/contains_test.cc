#include "common/base/contains.h"

#include <gtest/gtest.h>

#include <string>

namespace base {
namespace {

TEST(Contains, FindsOnlyTheElementsOfTheList) {
    const std::vector<std::string> policies{"compact", "delete"};
    EXPECT_TRUE(contains(policies, "compact"));
    EXPECT_TRUE(contains(policies, "delete"));
    EXPECT_FALSE(contains(policies, "del"));
    EXPECT_FALSE(contains(std::vector<int>{}, 0));
}

}  // namespace
}  // namespace base
