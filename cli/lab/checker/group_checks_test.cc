#include <gtest/gtest.h>

#include "cli/lab/checker/checker.h"

namespace lab {
namespace {

/// Members 0 and 1 of a group under KIP-848, and partitions 0 and 1. Member 0 has both in epoch 5.
class MemberEpochsTest : public testing::Test {
  protected:
    MemberEpochsTest() {
        add({.op = Op::name_group, .flags = flag::member_epochs, .group = 1, .name = "g"});
        for (const uint32_t i : {0U, 1U}) {
            add({.op = Op::name_partition, .partition = i, .name = "t/" + std::to_string(i)});
            add({.op = Op::name_process,
                 .process = i,
                 .group = 1,
                 .name = "m" + std::to_string(i)});
            assign(0, i, 5);
        }
    }
    void add(const Event& e) { ASSERT_TRUE(checker_.add(e).ok()); }
    void assign(uint32_t member, uint32_t partition, int32_t epoch) {
        add({.op = Op::assign,
             .process = member,
             .partition = partition,
             .epoch = epoch,
             .offset = 0});
    }
    void commit(uint32_t member, uint32_t partition, int32_t epoch) {
        for (const Phase phase : {Phase::invoke, Phase::ok})
            add({.op = Op::commit,
                 .phase = phase,
                 .process = member,
                 .partition = partition,
                 .epoch = epoch,
                 .offset = 0});
    }
    uint64_t count(Anomaly anomaly) { return checker_.finish().findings.count(anomaly); }

    Checker checker_;
};

TEST_F(MemberEpochsTest, AMemberThatIsBehindMayCommitWhatItKeeps) {
    assign(1, 1, 6);
    commit(0, 0, 5);
    commit(1, 1, 6);
    EXPECT_TRUE(checker_.finish().good());
}

TEST_F(MemberEpochsTest, ACommitOfAPartitionThatMovedOnIsAZombies) {
    assign(1, 1, 6);
    commit(0, 1, 5);
    EXPECT_EQ(count(Anomaly::zombie_commit), 1U);
}

TEST_F(MemberEpochsTest, APartitionThatWasNeverRevokedHasTwoOwners) {
    assign(1, 1, 6);
    commit(0, 1, 7);
    EXPECT_EQ(count(Anomaly::double_owner), 1U);
}

TEST_F(MemberEpochsTest, TwoAssignmentsInOneEpochAreTwoOwners) {
    assign(1, 1, 5);
    EXPECT_EQ(count(Anomaly::double_owner), 1U);
}

}  // namespace
}  // namespace lab
