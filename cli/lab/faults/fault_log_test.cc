#include "cli/lab/faults/fault_log.h"

#include <gtest/gtest.h>

#include "cli/lab/faults/fault_table.h"
#include "cli/lab/scenario/vocabulary.h"

namespace lab {
namespace {

using BrokerFaults = std::vector<BrokerFault>;

TEST(FaultLogTest, EveryFaultEndsWithItsInverse) {
    for (const VerbInfo& verb : verbs) {
        if (verb.verb == Verb::load || verb.verb >= Verb::reassign) continue;
        const ActionRequest request{verb.action, {1}, {}, 5};
        const auto back = inverse_of(request);
        EXPECT_TRUE(back || !can_be_timed(verb.verb)) << verb.text;
        if (!back || verb.verb == Verb::disconnect_bucket || needs_program(verb.verb)) continue;
        FaultLog log;
        log.on_action(request, 1);
        log.on_action(*back, 2);
        log.on_in_sync(3);
        EXPECT_EQ(log.faults(), (BrokerFaults{{1, 1, harms_data(verb.action) ? 3.0 : 2.0}}))
            << verb.text;
    }
}

TEST(FaultLogTest, LoadCommandsAndTheBucketImpairNoBroker) {
    FaultLog log;
    for (const FaultAction action : {FaultAction::send_bulk, FaultAction::drain, FaultAction::add,
                                     FaultAction::disconnect_bucket, FaultAction::connect_bucket})
        log.on_action({action, {0, 1, 2}}, 1);
    EXPECT_EQ(log.faults(), BrokerFaults{});
}

TEST(FaultLogTest, BrokersReturnOneByOneFromAPowerLoss) {
    FaultLog log;
    log.on_action({FaultAction::slow_disk, {0}}, 1);
    log.on_action({FaultAction::lose_power, {0, 1}}, 2);
    log.on_in_sync(3);  // the metadata is stale
    log.on_action({FaultAction::launch, {1}}, 4);
    EXPECT_EQ(log.faults(), (BrokerFaults{{0, 1, 2}, {0, 2, -1}, {1, 2, 4}}));
}

TEST(FaultLogTest, ACutImpairsItsSmallerSideUntilThatCutEnds) {
    FaultLog log;
    log.on_action({FaultAction::cut, {0, 1, 2}, {2}}, 1);
    log.on_action({FaultAction::cut, {2}, {3}}, 2);
    log.on_action({FaultAction::join, {2}, {3}}, 3);
    EXPECT_EQ(log.faults(), (BrokerFaults{{2, 1, -1}, {2, 2, 3}}));
}

TEST(FaultLogTest, ADestroyedBrokerStaysFaultyUntilItIsAddedAgain) {
    FaultLog log;
    log.on_action({FaultAction::destroy, {3}}, 1);
    log.on_in_sync(2);
    log.on_action({FaultAction::add, {3}}, 3);
    EXPECT_EQ(log.faults(), (BrokerFaults{{3, 1, 3}}));
}

TEST(FaultLogTest, AnotherClusterEndsAllFaults) {
    FaultLog log;
    log.on_action({FaultAction::kill, {0}}, 1);
    log.on_replacement({0, 1}, {2, 3});
    EXPECT_EQ(log.faults(), (BrokerFaults{{0, 1, 3}, {0, 2, 3}, {1, 2, 3}}));
}

}  // namespace
}  // namespace lab
