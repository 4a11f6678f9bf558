#include <gtest/gtest.h>

#include "cli/lab/checker/checker.h"

namespace lab {
namespace {

/// `slow` has acquired the record at `contested`, and `other` after it.
class QueueChecksTest : public testing::Test {
  protected:
    static constexpr uint32_t slow = 0, other = 1;
    static constexpr base::Offset contested = 5;

    QueueChecksTest() {
        add({.op = Op::name_partition, .name = "jobs/0"});
        add({.op = Op::name_process, .process = slow, .name = "slow"});
        add({.op = Op::name_process, .process = other, .name = "other"});
        for (const uint32_t member : {slow, other}) {
            begin_fetch(member);
            receive(member, contested);
        }
    }
    void add(const Event& e) { ASSERT_TRUE(checker_.add(e).ok()); }
    void begin_fetch(uint32_t member) {
        add({.op = Op::share_fetch, .phase = Phase::invoke, .process = member});
    }
    void receive(uint32_t member, base::Offset offset) {
        add({.op = Op::acquire, .process = member, .epoch = 1, .offset = offset});
    }
    void acknowledge(uint32_t member, Op op) {
        for (const Phase phase : {Phase::invoke, Phase::ok})
            add({.op = op, .phase = phase, .process = member, .offset = contested});
    }
    void expect_double_holder() { expect_counts(1, 0); }
    void expect_exempt() { expect_counts(0, 1); }

  private:
    void expect_counts(uint64_t double_holders, uint64_t exempt) {
        const Report report = checker_.finish();
        EXPECT_EQ(report.findings.count(Anomaly::double_holder), double_holders);
        EXPECT_EQ(report.exempt_acknowledgements, exempt);
    }

    Checker checker_;
};

TEST_F(QueueChecksTest, ALateAcceptOfAnIncompleteRecordIsADoubleHolder) {
    acknowledge(other, Op::release);
    acknowledge(slow, Op::accept);
    expect_double_holder();
}

TEST_F(QueueChecksTest, ALateReleaseOfADeadLetterIsExempt) {
    acknowledge(other, Op::release);
    acknowledge(slow, Op::release);
    add({.op = Op::dead_letter, .offset = contested});
    expect_exempt();
}

TEST_F(QueueChecksTest, ALateAcceptOfADeletedRecordIsExempt) {
    acknowledge(slow, Op::accept);
    add({.op = Op::queue_finished, .offset = contested + 1, .until = contested + 1});
    expect_exempt();
}

TEST_F(QueueChecksTest, ASecondAcceptIsExemptIfOnlyHigherOffsetsFollow) {
    acknowledge(other, Op::accept);
    acknowledge(slow, Op::accept);
    begin_fetch(other);
    receive(other, contested + 1);
    expect_exempt();
}

TEST_F(QueueChecksTest, ASecondAcceptIsADoubleHolderIfALowerOffsetFollows) {
    acknowledge(other, Op::accept);
    acknowledge(slow, Op::accept);
    begin_fetch(other);
    receive(other, contested - 1);
    expect_double_holder();
}

TEST_F(QueueChecksTest, AFetchFromBeforeTheAcknowledgementProvesNothing) {
    acknowledge(other, Op::accept);
    begin_fetch(other);
    acknowledge(slow, Op::accept);
    receive(other, contested - 1);
    expect_exempt();
}

}  // namespace
}  // namespace lab
