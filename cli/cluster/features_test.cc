#include "cli/cluster/features.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace cli {
namespace {

TEST(Features, ListsBrokersIfTheirRangesDiffer) {
    Feature f{"metadata.version", 2, {{0, {1, 3}}, {1, {1, 3}}}};
    EXPECT_EQ(f.supported_text(), "1 to 3");
    f.supported[2] = {1, 1};
    EXPECT_EQ(f.supported_text(), "1 to 3 by 0,1, 1 by 2");
    EXPECT_EQ(f.max_supported(), 3);
    EXPECT_EQ(json_of({f})[0]["level"], 2);
    EXPECT_EQ(json_of({f})[0]["supported"][2]["most"], 1);
}

}  // namespace
}  // namespace cli
