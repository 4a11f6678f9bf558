#include "cli/lab/checker/transaction_checks.h"

#include <gtest/gtest.h>

#include "cli/lab/checker/checker.h"

namespace lab {
namespace {

/// Processes: a transactional producer (0), a key writer (1) and the final reader (2). Partitions:
/// a plain one (0) and a compacted one (1).
class TransactionChecksTest : public testing::Test {
  protected:
    TransactionChecksTest() {
        constexpr uint8_t transactional = flag::idempotent | flag::transactional;
        add({.op = Op::name_partition, .partition = 0, .name = "t/0"});
        add({.op = Op::name_partition, .flags = flag::compacted, .partition = 1, .name = "k/0"});
        add({.op = Op::name_process, .flags = transactional, .process = 0, .name = "p"});
        add({.op = Op::name_process, .flags = flag::idempotent, .process = 1, .name = "w"});
        add({.op = Op::name_process, .process = 2, .name = "r"});
    }
    void add(const Event& e) { ASSERT_TRUE(checker_.add(e).ok()); }

    /// Sends two values, acknowledged at offsets 0 and 1, and commits them with that outcome.
    void commit_two(Phase outcome) {
        for (const uint64_t counter : {0U, 1U})
            for (const Phase phase : {Phase::invoke, Phase::ok})
                add({.op = Op::send,
                     .phase = phase,
                     .offset = phase == Phase::ok ? static_cast<base::Offset>(counter) : -1,
                     .value = {0, counter}});
        for (const Phase phase : {Phase::invoke, outcome})
            add({.op = Op::commit_values, .phase = phase, .until = 2, .value = {0, 0}});
    }
    void drain(uint32_t partition, const std::vector<Event>& messages, base::Offset until) {
        for (Event e : messages) {
            e.op = Op::drain;
            e.process = 2;
            e.partition = partition;
            add(e);
        }
        add({.op = Op::drained, .process = 2, .partition = partition, .offset = 0, .until = until});
    }
    /// Writes the next value of key 7, or deletes the key.
    void write(Phase outcome, base::Offset offset, uint8_t flags = 0) {
        for (const Phase phase : {Phase::invoke, outcome})
            add({.op = Op::send,
                 .phase = phase,
                 .flags = flags,
                 .process = 1,
                 .partition = 1,
                 .offset = phase == Phase::ok ? offset : -1,
                 .value = {1, written_},
                 .hash = 7});
        ++written_;
    }
    static Event key_at(base::Offset offset, uint64_t counter) {
        return {.offset = offset, .value = {1, counter}, .hash = 7};
    }
    static Event deletion_at(base::Offset offset) {
        return {.flags = flag::deletes, .offset = offset, .hash = 7};
    }

    uint64_t written_ = 0;
    Checker checker_;
};

TEST_F(TransactionChecksTest, ACommitInDoubtMayBeAbsent) {
    commit_two(Phase::info);
    drain(0, {}, 3);
    const Report report = checker_.finish();
    EXPECT_TRUE(report.good());
    EXPECT_EQ(report.commits, 0U);
    EXPECT_EQ(report.commits_in_doubt, 1U);
}

TEST_F(TransactionChecksTest, ACommitInDoubtMustBeAtomic) {
    commit_two(Phase::info);
    drain(0, {{.offset = 1, .value = {0, 1}}}, 3);
    const Report report = checker_.finish();
    EXPECT_EQ(report.findings.count(Anomaly::torn_transaction), 1U);
    EXPECT_EQ(report.findings.kept().at(0).value, (Value{0, 0}));
}

TEST_F(TransactionChecksTest, OffsetsHaveGapsWhereMarkersAre) {
    commit_two(Phase::ok);
    add({.op = Op::assign, .process = 2, .offset = 0});
    drain(0, {{.offset = 0, .value = {0, 0}}, {.offset = 1, .value = {0, 1}}}, 3);
    const Report report = checker_.finish();
    EXPECT_TRUE(report.good());
    EXPECT_EQ(report.commits, 1U);
}

TEST_F(TransactionChecksTest, AnOutputIsNotMissingIfItsPartitionWasNotDrained) {
    constexpr uint8_t transactional = flag::idempotent | flag::transactional;
    add({.op = Op::name_partition, .partition = 2, .name = "out/0"});
    add({.op = Op::name_group, .group = 1, .name = "g"});
    add({.op = Op::name_process, .flags = transactional, .process = 3, .group = 1, .name = "t"});
    commit_two(Phase::ok);
    add({.op = Op::assign, .process = 3, .epoch = 1, .offset = 0});
    for (const uint64_t i : {0U, 1U}) {
        const auto offset = static_cast<base::Offset>(i);
        add({.op = Op::poll, .process = 3, .offset = offset, .value = {0, i}});
        add({.op = Op::made_of, .process = 3, .offset = offset, .value = {3, i}});
        add({.phase = Phase::invoke, .process = 3, .partition = 2, .value = {3, i}});
        add({.process = 3, .partition = 2, .offset = offset, .value = {3, i}});
    }
    for (const Phase phase : {Phase::invoke, Phase::ok}) {
        add({.op = Op::commit, .phase = phase, .process = 3, .epoch = 1, .offset = 2});
        add({.op = Op::commit_values, .phase = phase, .process = 3, .until = 2, .value = {3, 0}});
    }
    drain(0, {{.offset = 0, .value = {0, 0}}, {.offset = 1, .value = {0, 1}}}, 3);
    const Report report = checker_.finish();
    EXPECT_EQ(report.findings.count(Anomaly::undrained), 1U);
    EXPECT_EQ(report.findings.count(Anomaly::input_lost), 0U);
}

TEST_F(TransactionChecksTest, OnlyValuesThatWereSentAreCommitted) {
    EXPECT_FALSE(checker_.add({.op = Op::commit_values, .until = 1, .value = {0, 0}}).ok());
    EXPECT_FALSE(checker_.add({.op = Op::commit_values, .until = 0, .value = {0, 0}}).ok());
    write(Phase::ok, 0);
    const Event not_transactional{
        .op = Op::commit_values, .process = 1, .until = 1, .value = {1, 0}};
    EXPECT_FALSE(checker_.add(not_transactional).ok());
}

TEST_F(TransactionChecksTest, AKeyHasItsLastAcknowledgedValue) {
    write(Phase::ok, 0);
    write(Phase::ok, 1);
    drain(1, {key_at(0, 0)}, 2);
    const Report report = checker_.finish();
    EXPECT_EQ(report.findings.count(Anomaly::last_value_lost), 1U);
    EXPECT_EQ(report.findings.kept().at(0).offset, 1);
}

TEST_F(TransactionChecksTest, AKeyMayHaveALaterValueInDoubt) {
    write(Phase::info, -1);
    write(Phase::ok, 1);
    drain(1, {key_at(1, 1), key_at(2, 0)}, 3);
    EXPECT_TRUE(checker_.finish().good());
}

TEST_F(TransactionChecksTest, AKeyMustNotHaveAnEarlierValueInDoubt) {
    write(Phase::info, -1);
    write(Phase::ok, 1);
    drain(1, {key_at(0, 0)}, 2);
    EXPECT_EQ(checker_.finish().findings.count(Anomaly::last_value_lost), 1U);
}

TEST_F(TransactionChecksTest, AKeyMayBeGoneIfADeletionIsInDoubt) {
    write(Phase::ok, 0);
    write(Phase::info, -1, flag::deletes);
    drain(1, {}, 2);
    EXPECT_TRUE(checker_.finish().good());
}

TEST_F(TransactionChecksTest, ADeletedKeyStaysDeleted) {
    write(Phase::ok, 0);
    write(Phase::ok, 1, flag::deletes);
    drain(1, {key_at(0, 0), deletion_at(1)}, 2);
    EXPECT_TRUE(checker_.finish().good());
}

TEST_F(TransactionChecksTest, AResurrectedKeyIsDetected) {
    write(Phase::ok, 0);
    write(Phase::ok, 1, flag::deletes);
    drain(1, {key_at(0, 0)}, 2);
    EXPECT_EQ(checker_.finish().findings.count(Anomaly::deleted_key_back), 1U);
}

}  // namespace
}  // namespace lab
