#include "broker/shard/departures.h"

#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

/// An image with one broker.
metadata::ImagePtr cluster_of(int64_t epoch, bool fenced = false) {
    metadata::Broker one;
    one.id = base::BrokerId{1};
    one.epoch = epoch;
    one.fenced = fenced;
    metadata::Delta delta(metadata::Image::empty());
    EXPECT_TRUE(delta.replay(metadata::broker_record(one)).ok());
    return delta.apply({1, 1});
}

/// Whether the change, applied at time 50, counts as a departure.
bool departs(const metadata::ImagePtr& before, const metadata::ImagePtr& after) {
    Departures departures;
    departures.update(*before, *after, 50);
    EXPECT_FALSE(departures.any_since(51));
    return departures.any_since(50);
}

TEST(Departures, CountOnlyBrokersThatWereActive) {
    EXPECT_TRUE(departs(cluster_of(1), cluster_of(1, true)));
    EXPECT_TRUE(departs(cluster_of(1), metadata::Image::empty()));
    EXPECT_FALSE(departs(cluster_of(1, true), metadata::Image::empty()));
    EXPECT_FALSE(departs(cluster_of(1, true), cluster_of(1)));
    EXPECT_FALSE(departs(cluster_of(1), cluster_of(1)));
}

TEST(Departures, IncludeAnImmediateRestart) { EXPECT_TRUE(departs(cluster_of(1), cluster_of(2))); }

TEST(Departures, AreRemembered) {
    Departures departures;
    departures.update(*cluster_of(1), *cluster_of(1, true), 50);
    departures.update(*cluster_of(1, true), *cluster_of(2), 90);
    EXPECT_TRUE(departures.any_since(50));
    EXPECT_FALSE(departures.any_since(51));
}

}  // namespace
}  // namespace broker
