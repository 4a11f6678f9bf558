#include "client/cluster/addresses.h"

#include <gtest/gtest.h>

#include <set>

namespace client {
namespace {

TEST(AddressesTest, RequestsGoToTheLeaderOnceItIsKnown) {
    Addresses addresses("a:1, b:1,");
    EXPECT_EQ(addresses.address_for(7, 0), "a:1") << "who passes it on";
    addresses.update_brokers({{7, "seven:1"}, {8, "eight:1"}});
    EXPECT_EQ(addresses.address_for(7, 0), "seven:1");
    EXPECT_EQ(addresses.address_for(8, 0), "eight:1");
}

TEST(AddressesTest, AFailedAddressIsAvoidedForAWhile) {
    Addresses addresses("a:1");
    addresses.update_brokers({{7, "seven:1"}});
    addresses.responded("seven:1");
    addresses.failed("seven:1", 1000);
    EXPECT_EQ(addresses.address_for(7, 1000), "a:1");
    EXPECT_EQ(addresses.address_for(7, 1249), "a:1");
    EXPECT_EQ(addresses.address_for(7, 1250), "seven:1");
    addresses.failed("seven:1", 1250);
    EXPECT_EQ(addresses.address_for(7, 1500), "a:1") << "longer each time";
    addresses.responded("seven:1");
    EXPECT_EQ(addresses.address_for(7, 1500), "seven:1");
}

TEST(AddressesTest, CallsThatAreLostWithTheirConnectionCountAsOneFailure) {
    Addresses addresses("a:1");
    addresses.update_brokers({{7, "seven:1"}});
    addresses.responded("seven:1");
    for (int call = 0; call < 10; ++call) addresses.failed("seven:1", 1000);
    EXPECT_EQ(addresses.address_for(7, 1250), "seven:1");
}

TEST(AddressesTest, AnAddressThatNeverRespondedIsRarelyTried) {
    Addresses addresses("a:1");
    addresses.update_brokers({{7, "10.0.0.7:1"}});
    addresses.failed("10.0.0.7:1", 0);
    EXPECT_EQ(addresses.address_for(7, 59'999), "a:1");
    EXPECT_EQ(addresses.address_for(7, 60'000), "10.0.0.7:1");
}

TEST(AddressesTest, IfAllFailTheOneThatFailedFirstIsTriedAgain) {
    Addresses addresses("a:1,b:1,c:1");
    std::set<std::string> tried;
    for (base::InstantMs now = 0; now < 3; ++now) {
        const std::string address = addresses.address_for(-1, now);
        EXPECT_TRUE(tried.insert(address).second) << address;
        addresses.failed(address, now);
    }
    EXPECT_EQ(addresses.address_for(-1, 3), "a:1");
}

TEST(AddressesTest, WhileAllFailEachIsTriedInTurn) {
    Addresses addresses("dead:1,late:1");
    for (base::InstantMs now = 0; now < 10; ++now)
        addresses.failed(addresses.address_for(-1, now), now);
    std::set<std::string> tried;
    for (base::InstantMs now = 10; now < 12; ++now) {
        tried.insert(addresses.address_for(-1, now));
        addresses.failed(addresses.address_for(-1, now), now);
    }
    EXPECT_EQ(tried, (std::set<std::string>{"dead:1", "late:1"}));
}

TEST(AddressesTest, AShortBackoffIsPreferredToAnUntriedAddress) {
    Addresses addresses("proxy:1");
    addresses.responded("proxy:1");
    addresses.update_brokers({{7, "10.0.0.7:1"}, {8, "10.0.0.8:1"}});
    addresses.failed("proxy:1", 1000);
    EXPECT_EQ(addresses.address_for(-1, 1001), "proxy:1");
    for (base::InstantMs now = 2000; now < 20'000; now += 1000) addresses.failed("proxy:1", now);
    EXPECT_NE(addresses.address_for(-1, 20'000), "proxy:1") << "it is away for long";
}

TEST(AddressesTest, RotateSelectsAnotherAddress) {
    Addresses addresses("a:1,b:1");
    const std::string first = addresses.address_for(-1, 0);
    addresses.responded(first);
    addresses.rotate();
    EXPECT_NE(addresses.address_for(-1, 0), first);
}

TEST(AddressesTest, ForwardingIsADetourOnlyWhileTheBrokerIsReachable) {
    Addresses addresses("a:1");
    EXPECT_FALSE(addresses.is_detour(7, "a:1", 0)) << "where it is is not known";
    addresses.update_brokers({{7, "seven:1"}});
    EXPECT_TRUE(addresses.is_detour(7, "a:1", 0));
    EXPECT_FALSE(addresses.is_detour(7, "seven:1", 0));
    addresses.failed("seven:1", 0);
    EXPECT_FALSE(addresses.is_detour(7, "a:1", 1));
}

TEST(AddressesTest, AnIsolatedBrokerIsUsedOnlyIfThereIsNoOther) {
    Addresses addresses("seven:1");
    addresses.responded("seven:1");
    addresses.avoid({"seven:1"});
    EXPECT_EQ(addresses.address_for(-1, 0), "seven:1");
    addresses.update_brokers({{7, "seven:1"}, {8, "eight:1"}});
    EXPECT_EQ(addresses.address_for(7, 0), "eight:1");
    EXPECT_FALSE(addresses.is_detour(7, "eight:1", 0));
    addresses.avoid({});
    EXPECT_EQ(addresses.address_for(7, 0), "seven:1");
}

TEST(AddressesTest, ABrokerInServiceIsPreferredToTheBootstrapAddress) {
    Addresses addresses("bootstrap:1");
    addresses.responded("bootstrap:1");
    addresses.update_brokers({{8, "eight:1"}});
    EXPECT_EQ(addresses.address_for(-1, 0), "bootstrap:1") << "until it has answered";
    addresses.responded("eight:1");
    EXPECT_EQ(addresses.address_for(-1, 0), "eight:1");
}

TEST(AddressesTest, InvalidAddressesAreReported) {
    for (const char* bootstrap : {"", " , "})
        EXPECT_NE(Addresses(bootstrap).validation_error().value_or("").find("empty"),
                  std::string::npos)
            << bootstrap;
    for (const char* bootstrap : {"localhost", "a:", ":1", "a:0", "a:65536", "a:b", "a:1x", "::1"})
        EXPECT_TRUE(Addresses(bootstrap).validation_error()) << bootstrap;
    EXPECT_NE(Addresses("a:1,b").validation_error().value_or("").find("'b'"), std::string::npos);
    for (const char* bootstrap : {"a:1", "a:1, b:65535,", "10.0.0.1:19092", "[::1]:19092"})
        EXPECT_FALSE(Addresses(bootstrap).validation_error()) << bootstrap;
}

}  // namespace
}  // namespace client
