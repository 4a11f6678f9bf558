#include "cli/lab/checker/checker.h"

#include <gtest/gtest.h>

#include "cli/lab/sim/fake_run.h"

namespace lab {
namespace {

constexpr int64_t ms = 1'000'000;

/// One producer (0), one partition (0) and the last reader (1).
class CheckerTest : public testing::Test {
  protected:
    CheckerTest() {
        add({.op = Op::name_partition, .name = "t/0"});
        add({.op = Op::name_process, .flags = flag::idempotent, .process = 0, .name = "p"});
        add({.op = Op::name_process, .process = 1, .name = "r"});
    }
    base::Status try_to_add(Event e) {
        e.time_ns = now_ns_;
        return checker_.add(e);
    }
    void add(Event e) { ASSERT_TRUE(try_to_add(std::move(e)).ok()); }
    void send(uint64_t counter) {
        add({.op = Op::send, .phase = Phase::invoke, .value = {0, counter}});
    }
    void answer(uint64_t counter, Phase phase, base::Offset offset = -1) {
        add({.op = Op::send, .phase = phase, .offset = offset, .value = {0, counter}});
    }
    void drain(base::Offset from, const std::vector<uint64_t>& counters) {
        base::Offset at = from;
        for (const uint64_t counter : counters)
            add({.op = Op::drain, .process = 1, .offset = at++, .value = {0, counter}});
        add({.op = Op::drained, .process = 1, .offset = from, .until = at});
    }

    int64_t now_ns_ = 0;
    Checker checker_;
};

TEST_F(CheckerTest, CountsWhatBecameOfValues) {
    for (uint64_t i = 0; i < 4; ++i) send(i);
    answer(0, Phase::ok, 0);
    answer(1, Phase::fail);
    answer(2, Phase::info);
    drain(0, {0});
    const Report report = checker_.finish();
    EXPECT_TRUE(report.good());
    const PartitionReport& p = report.partitions.at(0);
    EXPECT_EQ(p.name, "t/0");
    EXPECT_EQ(p.sent, 4U);
    EXPECT_EQ(p.acknowledged, 1U);
    EXPECT_EQ(p.refused, 1U);
    EXPECT_EQ(p.in_doubt, 1U);
    EXPECT_EQ(p.drained, 1U);
}

TEST_F(CheckerTest, WhatIsMissingAtTheBeginningIsLost) {
    for (uint64_t i = 0; i < 3; ++i) {
        send(i);
        answer(i, Phase::ok, static_cast<base::Offset>(i));
    }
    drain(2, {2});
    const Report report = checker_.finish();
    EXPECT_EQ(report.findings.count(Anomaly::lost), 2U);
    EXPECT_EQ(report.findings.kept().at(0).detail, "the log begins at 2");
    EXPECT_EQ(report.partitions.at(0).exempt, 0U);
}

TEST_F(CheckerTest, WhatWasRemovedOnPurposeIsExemptAndNothingElse) {
    for (uint64_t i = 0; i < 4; ++i) send(i);
    answer(0, Phase::ok, 0);
    answer(1, Phase::ok, -1);  // and nobody has read it
    answer(2, Phase::ok, 2);
    answer(3, Phase::ok, 3);
    add({.op = Op::removed, .process = 1, .offset = 2});
    drain(3, {3});
    const Report report = checker_.finish();
    EXPECT_EQ(report.partitions.at(0).exempt, 2U);
    EXPECT_EQ(report.findings.count(Anomaly::lost), 1U);
    EXPECT_EQ(report.findings.kept().at(0).offset, 2);
}

TEST_F(CheckerTest, ReplicasBeginAtTheSameOffsetUnlessSomethingWasRemoved) {
    for (const bool removed : {false, true}) {
        Checker checker;
        ASSERT_TRUE(checker.add({.op = Op::name_partition, .name = "t/0"}).ok());
        ASSERT_TRUE(checker.add({.op = Op::name_process, .process = 1, .name = "r"}).ok());
        ASSERT_TRUE(checker.add({.op = Op::replica, .process = 0, .offset = 0, .until = 9}).ok());
        ASSERT_TRUE(checker.add({.op = Op::replica, .process = 1, .offset = 5, .until = 9}).ok());
        const Event removal{.op = Op::removed, .process = 1, .offset = removed ? 5 : 0};
        ASSERT_TRUE(checker.add(removal).ok());
        EXPECT_EQ(checker.finish().findings.count(Anomaly::replica_hash), removed ? 0U : 1U);
    }
}

TEST_F(CheckerTest, ReplicasOfAPrunedPartitionAreComparedInTheBlocksThatBothHaveWhole) {
    for (const base::Offset differing : {0, 10}) {
        Checker checker;
        ASSERT_TRUE(
            checker.add({.op = Op::name_partition, .flags = flag::pruned, .name = "t/0"}).ok());
        for (const uint32_t node : {0U, 1U}) {
            const Event replica{
                .op = Op::replica, .process = node, .offset = node == 0 ? 0 : 5, .until = 19};
            const Event block{
                .op = Op::replica_hash, .process = node, .offset = differing, .hash = node};
            ASSERT_TRUE(checker.add(replica).ok());
            ASSERT_TRUE(checker.add(block).ok());
        }
        EXPECT_EQ(checker.finish().findings.count(Anomaly::replica_hash), differing == 0 ? 0U : 1U);
    }
}

TEST_F(CheckerTest, AValueInDoubtMayComeLateButNotBetween) {
    send(0);
    send(1);
    send(2);
    answer(0, Phase::info);
    answer(1, Phase::ok, 0);
    answer(2, Phase::ok, 1);
    drain(0, {1, 2, 0});
    EXPECT_TRUE(checker_.finish().good());
}

TEST_F(CheckerTest, ALaterValueBeforeAnAcknowledgedOneIsAReorder) {
    send(0);
    send(1);
    answer(1, Phase::info);
    answer(0, Phase::ok, 1);
    drain(0, {1, 0});
    EXPECT_EQ(checker_.finish().findings.count(Anomaly::producer_reorder), 1U);
}

TEST_F(CheckerTest, GapsAreTimesWithoutAnAcknowledgementWhileOneIsDue) {
    send(0);
    now_ns_ = 10 * ms;
    answer(0, Phase::ok, 0);
    now_ns_ = 5'000 * ms;  // nothing is due
    send(1);
    send(2);
    now_ns_ = 5'060 * ms;
    answer(1, Phase::ok, 1);
    now_ns_ = 5'260 * ms;
    answer(2, Phase::ok, 2);
    drain(0, {0, 1, 2});
    const Report report = checker_.finish();
    const PartitionReport& p = report.partitions.at(0);
    EXPECT_EQ(p.longest_gap.length_ns, 200 * ms);
    EXPECT_EQ(p.longest_gap.from_ns, 5'060 * ms);
    EXPECT_EQ(p.gaps.size(), 2U);
}

TEST_F(CheckerTest, WhatIsRefusedEndsNoGap) {
    send(0);
    now_ns_ = 100 * ms;
    answer(0, Phase::fail);
    now_ns_ = 200 * ms;
    send(1);
    now_ns_ = 300 * ms;
    answer(1, Phase::ok, 0);
    drain(0, {1});
    const Report report = checker_.finish();
    EXPECT_EQ(report.partitions.at(0).longest_gap.length_ns, 300 * ms);
    EXPECT_EQ(report.partitions.at(0).gaps.size(), 1U);
}

TEST_F(CheckerTest, AGapMayLastUntilTheEnd) {
    send(0);
    answer(0, Phase::ok, 0);
    now_ns_ = 1'000 * ms;
    send(1);
    now_ns_ = 121'000 * ms;
    answer(1, Phase::info);
    drain(0, {0});
    const Report report = checker_.finish();
    const PartitionReport& p = report.partitions.at(0);
    EXPECT_EQ(p.longest_gap.from_ns, 1'000 * ms);
    EXPECT_EQ(p.longest_gap.length_ns, 120'000 * ms);
    ASSERT_EQ(p.gaps.size(), 1U);
}

TEST_F(CheckerTest, AHistoryThatContradictsItselfIsRefused) {
    EXPECT_FALSE(try_to_add({.op = Op::send, .phase = Phase::invoke, .value = {0, 7}}).ok());
    EXPECT_FALSE(try_to_add({.op = Op::send, .phase = Phase::ok, .value = {0, 0}}).ok());
    EXPECT_FALSE(try_to_add({.op = Op::poll, .process = 1, .partition = 3, .offset = 0}).ok());
    EXPECT_FALSE(try_to_add({.op = Op::poll, .process = 9, .offset = 0}).ok());
    EXPECT_FALSE(try_to_add({.op = Op::poll, .process = 1, .offset = -1}).ok());
    EXPECT_FALSE(try_to_add({.op = Op::name_process, .process = 0, .name = "other"}).ok());
    send(0);
    answer(0, Phase::ok, 0);
    EXPECT_FALSE(
        try_to_add({.op = Op::send, .phase = Phase::ok, .offset = 1, .value = {0, 0}}).ok());
}

TEST_F(CheckerTest, KeepsOnlyTheFirstOfManyButCountsAll) {
    for (uint64_t i = 0; i < 100; ++i) {
        send(i);
        answer(i, Phase::ok, static_cast<base::Offset>(i));
    }
    drain(0, {});
    const Report report = checker_.finish();
    EXPECT_EQ(report.findings.count(Anomaly::lost), 100U);
    EXPECT_EQ(report.findings.kept().size(), Findings::kept_of_each);
}

}  // namespace
}  // namespace lab
