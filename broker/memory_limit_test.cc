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

TEST(MemoryLimit, NamesTheOptionsThatAreFarTooLarge) {
    const config::Configs configured{{"queued.max.request.bytes", "2147483648"},
                                     {"max.connections", "4000"}};
    EXPECT_EQ(options_beyond_memory_limit(512 << 20, configured),
              std::vector<std::string>{"queued.max.request.bytes"});
}

TEST(MemoryLimit, ANodeNearItsLimitIsDegraded) {
    EXPECT_EQ(memory_shortage(380 << 20, 512 << 20), std::nullopt);
    EXPECT_EQ(memory_shortage(420 << 20, 0), std::nullopt);
    EXPECT_EQ(memory_shortage(420 << 20, 512 << 20).value_or(kafka::Degradation()).message,
              "it uses over 75 % of its memory limit of 512 MiB, so new groups and transactional "
              "ids wait");
}

TEST(MemoryLimit, ANodeIsDegradedWhileAForgottenProducerMayStillRetry) {
    constexpr base::TimestampMs wrote_at = 1'800'000'000'000;
    EXPECT_EQ(producer_memory_shortage(-1, wrote_at), std::nullopt);
    EXPECT_NE(producer_memory_shortage(wrote_at, wrote_at + 359'000), std::nullopt);
    EXPECT_EQ(producer_memory_shortage(wrote_at, wrote_at + 360'000), std::nullopt);
}

}  // namespace
}  // namespace broker
