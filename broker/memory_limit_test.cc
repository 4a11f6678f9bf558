#include "broker/memory_limit.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr uint64_t kLimitMiB = 1 << 20;

TEST(MemoryLimit, ASmallContainerLowersTheDefaults) {
    EXPECT_EQ(defaults_for_memory_limit(512 * kLimitMiB, {}),
              (config::Configs{{"bucket.cache.bytes", "67108864"},
                               {"log.cleaner.dedupe.buffer.size", "33554432"},
                               {"max.connections", "2048"},
                               {"queued.max.request.bytes", "33554432"}}));
}

TEST(MemoryLimit, NeverRaisesADefaultNorChangesWhatIsSet) {
    EXPECT_TRUE(defaults_for_memory_limit(8192 * kLimitMiB, {}).empty());
    EXPECT_FALSE(defaults_for_memory_limit(512 * kLimitMiB, {{"max.connections", "9000"}})
                     .contains("max.connections"));
}

}  // namespace
}  // namespace broker
