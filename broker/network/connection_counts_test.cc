#include "broker/network/connection_counts.h"

#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

constexpr base::InstantMs kOpened = 1'000'000;

TEST(ConnectionCounts, EnforceEachLimitUntilAConnectionIsReleased) {
    ConnectionCounts counts{rights::Windows{}};
    const auto refused_by = [&](const char* listener, const char* address) {
        const ConnectionLimits limits{.max_total = 4, .max_per_listener = 3, .max_per_address = 2};
        const auto* why = counts.admit(listener, address, limits, kOpened).refused_by;
        return std::string(why == nullptr ? "" : why);
    };
    EXPECT_EQ(refused_by("A", "10.0.0.1"), "");
    EXPECT_EQ(refused_by("A", "10.0.0.1"), "");
    EXPECT_EQ(refused_by("A", "10.0.0.1"), "max.connections.per.ip");
    EXPECT_EQ(refused_by("A", "10.0.0.2"), "");
    EXPECT_EQ(refused_by("A", "10.0.0.3"), "max.connections of its listener");
    EXPECT_EQ(refused_by("B", "10.0.0.3"), "");
    EXPECT_EQ(refused_by("B", "10.0.0.3"), "max.connections");
    EXPECT_EQ(counts.all(), 4u);
    counts.release("A", "10.0.0.1");
    EXPECT_EQ(refused_by("A", "10.0.0.1"), "");
}

TEST(ConnectionCounts, DelayConnectionsAboveTheRate) {
    ConnectionCounts counts{rights::Windows{}};
    const auto admit = [&](base::InstantMs now) {
        return counts.admit("A", "10.0.0.1", {.rate = 2}, now);
    };
    for (int i = 0; i < 20; ++i) EXPECT_EQ(admit(kOpened).wait_ms, 0) << i;  // ten seconds' worth
    // Further connections are spaced half a second apart.
    for (int i = 1; i <= 20; ++i) EXPECT_EQ(admit(kOpened).wait_ms, i * 500);
    const auto late = admit(kOpened);
    EXPECT_STREQ(late.refused_by, "max.connection.creation.rate");
    EXPECT_EQ(counts.all(), 40u);
    EXPECT_EQ(admit(kOpened + 60'000).wait_ms, 0);
}

TEST(ConnectionCounts, MeasureEachListenerSeparately) {
    ConnectionCounts counts{rights::Windows{}};
    const ConnectionLimits limits{.listener_rate = 1};
    for (int i = 0; i < 11; ++i) counts.admit("A", "10.0.0.1", limits, kOpened);
    EXPECT_GT(counts.admit("A", "10.0.0.2", limits, kOpened).wait_ms, 0);
    EXPECT_EQ(counts.admit("B", "10.0.0.1", limits, kOpened).wait_ms, 0);
}

TEST(ConnectionLimits, AreThoseOfTheListenerAndTheAddress) {
    Settings settings;
    settings.id = base::BrokerId{1};
    settings.static_configs = {{"max.connections", "100"},
                               {"listener.name.external.max.connections", "50"},
                               {"listener.name.external.max.connection.creation.rate", "5"},
                               {"max.connections.per.ip", "7"},
                               {"max.connections.per.ip.overrides", "10.0.0.1:20, [::1]:30"}};
    const auto limits = [&](const char* listener, const char* address,
                            const metadata::ImagePtr& image = metadata::Image::empty()) {
        return connection_limits(*image, settings, listener, address);
    };
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2").max_total, 100u);
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2").max_per_listener, 50u);
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2").listener_rate, 5);
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2").rate, 0);
    EXPECT_EQ(limits("INTERNAL", "10.0.0.2").max_per_listener, SIZE_MAX);
    EXPECT_EQ(limits("INTERNAL", "10.0.0.2").max_per_address, 7u);
    EXPECT_EQ(limits("INTERNAL", "10.0.0.1").max_per_address, 20u);
    EXPECT_EQ(limits("INTERNAL", "::1").max_per_address, 30u);

    // Dynamic values, as Kafka's tools set them.
    metadata::Delta delta{metadata::Image::empty()};
    const auto set = [&](const char* name, const char* value) {
        ASSERT_TRUE(delta.replay(metadata::broker_config_record({-1}, name, value)).ok());
    };
    set("max.connections", "60");
    set("max.connection.creation.rate", "9");
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2", delta.apply()).max_total, 60u);
    EXPECT_EQ(limits("EXTERNAL", "10.0.0.2", delta.apply()).rate, 9);
}

}  // namespace
}  // namespace broker
