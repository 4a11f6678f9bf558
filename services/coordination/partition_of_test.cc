#include "services/coordination/partition_of.h"

#include <gtest/gtest.h>

namespace coordination {
namespace {

TEST(PartitionOf, TheHashIsJavas) {
    EXPECT_EQ(partition_of("", 50), 0);
    EXPECT_EQ(partition_of("group", 50), 47);
    EXPECT_EQ(partition_of("test_group", 50), 12);
    EXPECT_EQ(partition_of("grüppe", 50), 12);
    EXPECT_EQ(partition_of("𝄞-clef", 50), 25);
    EXPECT_EQ(partition_of("polygenelubricants", 50), 0);  // hashes to INT32_MIN
}

}  // namespace
}  // namespace coordination
