#include "replication/streams/streams.h"

#include <gtest/gtest.h>

#include <atomic>

#include "common/io/silent_port.h"
#include "common/io/transport/fixture.h"
#include "replication/streams/quotas.h"
#include "replication/streams/test_broker.h"

namespace replication::streams {
namespace {

TEST(StreamsTest, WhatALeaderAppendsIsPushedToItsFollowers) {
    TestBroker a(1, 2), b(2, 2), c(3, 2);
    set_up({&a, &b, &c}, 4);
    for (int i = 0; i < 4; ++i) a.append(i, 1000, 10);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b, &c}, 4); }));
    for (int round = 0; round < 200; ++round) a.append(round % 4, 2000);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b, &c}, 4); }));
}

TEST(StreamsTest, RecordsGoByTlsWhereNodesHaveKeys) {
    auto options = TestBroker::quick();
    options.security = transport::Authority().security("node");
    TestBroker a(1, 2, options), b(2, 2, options);
    set_up({&a, &b}, 4);
    for (int i = 0; i < 4; ++i) a.append(i, 1000, 10);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 4); }));
    EXPECT_EQ(a.end(0), 10);
}

TEST(StreamsTest, ABatchThatIsLargerThanAMessageGoesAlone) {
    TestBroker a(1, 1), b(2, 1);
    set_up({&a, &b}, 2);
    a.append(0, (6 << 20) / kLess);
    a.append(1, 100, 5);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 2); }));
}

TEST(StreamsTest, BrokersMayHaveDifferentNumbersOfShards) {
    TestBroker a(1, 3), b(2, 2), c(3, 1);
    set_up({&a, &b, &c}, 7);
    for (int i = 0; i < 7; ++i) a.append(i, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b, &c}, 7); }));
    // The other way round.
    for (int i = 0; i < 7; ++i) {
        for (auto* broker : {&a, &b, &c}) broker->assign(i, c.id(), 2, {a.id(), b.id(), c.id()});
        c.append(i, 1000, 3);
    }
    EXPECT_TRUE(soon([&] { return in_step({&c, &a, &b}, 7); }));
}

TEST(StreamsTest, AFollowerFarBehindCatchesUpBesideTheTail) {
    auto options = TestBroker::quick();
    options.feed.near_bytes = (64 << 10) / kLess;
    TestBroker a(1, 1, options), b(2, 1);
    a.know({&a, &b});
    b.know({&a, &b});
    for (int i = 0; i < 3; ++i) a.assign(i, a.id(), 1, {a.id(), b.id()});
    for (int i = 0; i < 2; ++i) a.append(i, 10'000 / kLess, 200);
    for (int i = 0; i < 3; ++i) b.assign(i, a.id(), 1, {a.id(), b.id()});
    for (int i = 0; i < 50; ++i) a.append(2, 1000);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 3); }));
}

TEST(StreamsTest, AQuotaHoldsBackWhoIsNotInSync) {
    auto options = TestBroker::quick();
    options.feed.message_bytes = (64 << 10) / kLess;
    options.feed.quota_pause = 5ms;
    TestBroker a(1, 2, options), b(2, 2);
    a.know({&a, &b});
    b.know({&a, &b});
    // Of two followers of two partitions of which one is named.
    const auto named = TestBroker::partition(0);
    const auto throttle = [&](int64_t rate) {
        a.streams().set_throttles({.rate = rate,
                                   .follower_rates = {},
                                   .partitions = {{named, {.leader = true, .followers = {}}}}});
    };
    throttle(1);
    for (const int i : {0, 1}) {
        a.assign(i, a.id(), 1, {a.id(), b.id()}, {a.id()});
        a.append(i, 20'000 / kLess, 30);
    }
    const auto begun = std::chrono::steady_clock::now();
    for (const int i : {0, 1}) b.assign(i, a.id(), 1, {a.id(), b.id()}, {a.id()});
    EXPECT_TRUE(soon([&] { return b.end(1) == 30; }));
    EXPECT_LE(b.end(0), 1) << "one batch goes at once";
    throttle(400'000 / kLess);
    EXPECT_TRUE(soon([&] { return b.end(0) == 30; }));
    EXPECT_GE(std::chrono::steady_clock::now() - begun, 300ms);
    // In sync, it gets all at once.
    for (auto* broker : {&a, &b}) broker->assign(0, a.id(), 1, {a.id(), b.id()});
    a.append(0, 20'000 / kLess, 100);
    EXPECT_TRUE(soon([&] { return b.end(0) == 130; }, 3s * kLess));
}

TEST(StreamsTest, AQuotaThatIsTakenOffLetsGoWhatWaits) {
    // A message goes at once, whatever the rate: it must hold but a part of what there is.
    auto options = TestBroker::quick();
    options.feed.message_bytes = (1 << 20) / kLess;
    for (const bool joins : {false, true}) {
        TestBroker a(1, 1, options), b(2, 1);
        a.know({&a, &b});
        b.know({&a, &b});
        const auto named = TestBroker::partition(0);
        a.streams().set_throttles({.rate = INT64_MAX,
                                   .follower_rates = {{b.id(), 1}},
                                   .partitions = {{named, {.followers = {b.id()}}}}});
        a.assign(0, a.id(), 1, {a.id(), b.id()}, {a.id()});
        a.append(0, 600'000 / kLess, 10);
        b.assign(0, a.id(), 1, {a.id(), b.id()}, {a.id()});
        EXPECT_TRUE(soon([&] { return b.end(0) > 0; }));
        std::this_thread::sleep_for(200ms);
        EXPECT_LT(b.end(0), 10);
        if (joins) a.assign(0, a.id(), 1, {a.id(), b.id()});
        else a.streams().set_throttles({});
        EXPECT_TRUE(soon([&] { return b.end(0) == 10; }, 3s * kLess));
    }
}

TEST(StreamsTest, AnAttachThatIsEarlyWaitsForThePartition) {
    TestBroker a(1, 2), b(2, 2);
    a.know({&a, &b});
    b.know({&a, &b});
    b.assign(0, a.id(), 1, {a.id(), b.id()});
    std::this_thread::sleep_for(50ms);
    a.assign(0, a.id(), 1, {a.id(), b.id()});
    a.append(0, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 1); }));
}

TEST(StreamsTest, AClosedPartitionIsLeftAlone) {
    TestBroker a(1, 1), b(2, 1);
    set_up({&a, &b}, 2);
    a.append(0, 1000);
    a.append(1, 1000);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 2); }));
    b.remove(0);
    a.append(0, 1000, 10);
    a.append(1, 1000, 10);
    EXPECT_TRUE(soon([&] { return b.end(1) == 11; }));
    a.remove(0);
    b.assign(0, a.id(), 1, {a.id(), b.id()});
    a.append(1, 1000, 10);
    EXPECT_TRUE(soon([&] { return b.end(1) == 21; }));
}

TEST(StreamsTest, ALeaderThatStopsIsLostAndComesBackElsewhere) {
    TestBroker b(2, 1);
    auto a = std::make_unique<TestBroker>(1, 1);
    set_up({a.get(), &b}, 1);
    a->append(0, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({a.get(), &b}, 1); }));
    a.reset();
    EXPECT_TRUE(soon([&] { return !b.following(0); }));
    TestBroker again(1, 2);
    again.know({&again, &b});
    again.assign(0, again.id(), 2, {again.id(), b.id()});
    b.know({&again, &b});
    b.assign(0, again.id(), 2, {again.id(), b.id()});
    again.append(0, 1000, 5);
    EXPECT_TRUE(soon([&] { return in_step({&again, &b}, 1); }));
}

TEST(StreamsTest, FollowersNotifyADeposedLeaderThatHasNoController) {
    TestBroker a(1, 2), b(2, 2), c(3, 1);
    set_up({&a, &b, &c}, 2);
    a.append(0, 1000);
    a.append(1, 1000);
    ASSERT_TRUE(soon([&] { return in_step({&a, &b, &c}, 2); }));
    a.at(0, [](Partition& p) { p.set_in_session(false); });
    for (auto* broker : {&b, &c}) broker->assign(0, b.id(), 2, {a.id(), b.id(), c.id()});
    EXPECT_TRUE(soon([&] { return !a.attached(0, b.id()); })) << "the new leader";
    EXPECT_TRUE(soon([&] { return !a.attached(0, c.id()); })) << "its follower";
    EXPECT_FALSE(a.at(0, [](Partition& p) { return p.serving(); }));
    EXPECT_TRUE(soon([&] { return b.attached(0, c.id()); }));
    EXPECT_TRUE(a.attached(1, b.id()) && a.attached(1, c.id())) << "the streams stay open";
}

TEST(StreamsTest, ACutIsNoticedOnBothSidesAndHeals) {
    TestBroker a(1, 2), b(2, 2);
    set_up({&a, &b}, 2);
    a.append(0, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 2); }));
    a.streams().set_cut({2});
    b.streams().set_cut({1});
    (void)a.end(0), (void)b.end(0);  // the cut is there
    a.append(0, 1000, 3);
    std::this_thread::sleep_for(100ms);
    EXPECT_EQ(b.end(0), 3);
    EXPECT_TRUE(a.attached(0, b.id())) << "nobody has noticed yet";
    EXPECT_TRUE(soon([&] { return !a.attached(0, b.id()); }));
    EXPECT_TRUE(soon([&] { return !b.following(0); }));
    b.streams().set_cut({});
    std::this_thread::sleep_for(20ms);
    a.streams().set_cut({});
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 2); }));
    // Mended before anybody noticed.
    a.streams().set_cut({2});
    b.streams().set_cut({1});
    (void)a.end(0), (void)b.end(0);
    a.append(0, 1000, 3);
    std::this_thread::sleep_for(50ms);
    a.streams().set_cut({});
    b.streams().set_cut({});
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 2); }));
}

/// A follower that pauses for an hour after any failure but the first.
Options patient() {
    auto out = TestBroker::quick();
    out.handshake_timeout = out.backoff_least = out.backoff_most = 1h;
    return out;
}

TEST(StreamsTest, TheEndOfACutIsFollowedByADialAtOnce) {
    TestBroker a(1, 1), b(2, 1, patient());
    set_up({&a, &b}, 1);
    a.append(0, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 1); }));
    b.streams().set_cut({1});
    EXPECT_TRUE(soon([&] { return !b.following(0); }));
    a.append(0, 1000, 3);
    b.streams().set_cut({});
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 1); }));
}

TEST(StreamsTest, NoPauseFollowsADialDuringWhichAPartitionBeganToFollow) {
    io::SilentPort silent;
    silent.start_listening();
    const base::BrokerId leader{1};
    TestBroker b(2, 1, patient());
    b.streams().set_addresses({{leader, silent.text()}});
    b.assign(0, leader, 1, {leader, b.id()});
    ASSERT_TRUE(silent.accept().is_open());
    {
        const auto second = silent.accept();
        b.assign(1, leader, 1, {leader, b.id()});
        (void)b.end(1);  // it has asked to attach
    }
    EXPECT_TRUE(silent.accept().is_open());
}

TEST(StreamsTest, WhoIsTakenOutOfTheClusterIsTurnedAway) {
    TestBroker a(1, 1), b(2, 1);
    set_up({&a, &b}, 1);
    a.append(0, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 1); }));
    a.know({&a});
    EXPECT_TRUE(soon([&] { return !a.attached(0, b.id()); }));
    a.append(0, 1000, 3);
    std::this_thread::sleep_for(100ms);
    EXPECT_EQ(b.end(0), 3);
    a.know({&a, &b});
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, 1); }));
}

TEST(StreamsTest, StopsAtOnceUnderLoad) {
    for (const bool leader_first : {true, false}) {
        TestBroker a(1, 2), b(2, 2), c(3, 2);
        set_up({&a, &b, &c}, 4);
        std::atomic<bool> done = false;
        std::thread load([&] {
            for (int i = 0; !done; ++i) {
                a.append(i % 4, 50'000 / kLess);
                std::this_thread::sleep_for(1ms);
            }
        });
        EXPECT_TRUE(soon([&] { return b.end(0) > 20; }));
        auto& first = leader_first ? a : b;
        first.stop();  // the load ends only after this returns
        std::this_thread::sleep_for(20ms);
        done = true;
        load.join();
        c.stop();
    }
}

}  // namespace
}  // namespace replication::streams
