#include <gtest/gtest.h>

#include "cli/lab/checker/checker.h"

namespace lab {
namespace {

/// Values 0 to 2 are acknowledged at offsets 0 to 2. A group's member reads and commits them.
class FailoverCheckTest : public testing::Test {
  protected:
    static constexpr uint32_t producer = 0, member = 1, reader = 2;

    FailoverCheckTest() {
        add({.op = Op::name_partition, .name = "t/0"});
        add({.op = Op::name_process, .flags = flag::idempotent, .process = producer, .name = "p"});
        add({.op = Op::name_process, .process = member, .group = 1, .name = "m"});
        add({.op = Op::name_process, .process = reader, .name = "r"});
        add({.op = Op::assign, .process = member, .epoch = 7, .offset = 0});
        for (uint64_t value = 0; value < 3; ++value) {
            send(value, static_cast<base::Offset>(value));
            read(Op::poll, member, value, static_cast<base::Offset>(value));
        }
        commit(7, 3);
    }
    void add(const Event& e) { ASSERT_TRUE(checker_.add(e).ok()); }
    void send(uint64_t value, base::Offset offset) {
        add({.op = Op::send, .phase = Phase::invoke, .value = {producer, value}});
        add({.op = Op::send, .offset = offset, .value = {producer, value}});
    }
    void read(Op op, uint32_t process, uint64_t value, base::Offset offset) {
        add({.op = op, .process = process, .offset = offset, .value = {producer, value}});
    }
    void commit(int32_t generation, base::Offset offset) {
        for (const Phase phase : {Phase::invoke, Phase::ok})
            add({.op = Op::commit,
                 .phase = phase,
                 .process = member,
                 .epoch = generation,
                 .offset = offset});
    }
    void fail_over(base::Offset end) {
        add({.op = Op::failed_over, .process = reader, .offset = end});
    }
    Report finish_with_log(const std::vector<uint64_t>& values) {
        base::Offset offset = 0;
        for (const uint64_t value : values) read(Op::drain, reader, value, offset++);
        add({.op = Op::drained, .process = reader, .offset = 0, .until = offset});
        return checker_.finish();
    }

    Checker checker_;
};

TEST_F(FailoverCheckTest, ValuesBeyondTheStandbysEndAreCountedAndTheirOffsetsUsedAgain) {
    fail_over(1);
    send(3, 1);
    add({.op = Op::assign, .process = member, .epoch = 1, .offset = 1});
    read(Op::poll, member, 3, 1);
    commit(1, 2);
    const Report report = finish_with_log({0, 3});
    EXPECT_TRUE(report.good());
    EXPECT_EQ(report.not_copied, 2);
}

TEST_F(FailoverCheckTest, AValueBelowTheStandbysEndMustBeThere) {
    fail_over(2);
    const Report report = finish_with_log({0});
    EXPECT_EQ(report.findings.count(Anomaly::lost), 1U);
    EXPECT_EQ(report.not_copied, 1);
}

TEST_F(FailoverCheckTest, APositionBeyondTheStandbysEndSkipsNewValues) {
    fail_over(2);
    send(3, 2);
    send(4, 3);
    add({.op = Op::assign, .process = member, .epoch = 1, .offset = 3});
    read(Op::poll, member, 4, 3);
    commit(1, 4);
    EXPECT_EQ(finish_with_log({0, 1, 3, 4}).findings.count(Anomaly::group_loss), 1U);
}

}  // namespace
}  // namespace lab
