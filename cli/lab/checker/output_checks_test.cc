#include "cli/lab/checker/output_checks.h"

#include <gmock/gmock.h>

namespace lab {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using enum OutputAnomaly;

class OutputChecksTest : public testing::Test {
  protected:
    OutputChecksTest() {
        for (base::Offset offset = 0; offset < 6; ++offset)
            inputs.push_back({.id = std::to_string(offset), .offset = offset});
    }
    /// The n-th output is seen at time n.
    void write(const std::vector<size_t>& ids, int32_t partition = 0) {
        for (const size_t id : ids)
            outputs.push_back({id, partition, std::ssize(outputs), std::ssize(outputs)});
    }
    OutputReport check(OutputRules rules = {}) const {
        return check_outputs(inputs, outputs, rules);
    }

    std::vector<ProgramInput> inputs;
    std::vector<ProgramOutput> outputs;
};

TEST_F(OutputChecksTest, AcceptsOneOutputForEachInput) {
    write({0, 1, 2, 3, 4, 5});
    EXPECT_THAT(check().findings, IsEmpty());
    EXPECT_EQ(check().checked, 6U);
}

TEST_F(OutputChecksTest, OnlyAnInputBetweenProcessedOnesIsMissing) {
    write({1, 3, 4});
    const OutputReport report = check();
    EXPECT_THAT(report.findings, ElementsAre(OutputFinding{missing, 2, {}, 1}));
    EXPECT_EQ(report.before_start, 1U);
    EXPECT_EQ(report.unprocessed, 1U);
    EXPECT_EQ(report.checked, 4U);
}

TEST_F(OutputChecksTest, ACommittedInputWithoutOutputIsMissing) {
    write({0, 1, 2, 3});
    inputs[4].committed_ns = 9;
    EXPECT_THAT(check().findings, ElementsAre(OutputFinding{missing, 4, {}, 9}));
    EXPECT_EQ(check().unprocessed, 1U);
}

TEST_F(OutputChecksTest, AnotherPartitionDoesNotPassAnInput) {
    inputs[1].partition = inputs[2].partition = 1;
    write({0, 1, 3, 4, 5});
    EXPECT_THAT(check().findings, IsEmpty());
    EXPECT_EQ(check().unprocessed, 1U);
}

TEST_F(OutputChecksTest, AnUnacknowledgedInputNeedsNoOutput) {
    inputs[2].offset = -1;
    write({0, 1, 3, 4, 5});
    EXPECT_THAT(check().findings, IsEmpty());
}

TEST_F(OutputChecksTest, ATrimExcusesOnlyWhatTheProgramHadNotPassed) {
    for (size_t i = 0; i < 4; ++i) inputs[i].is_trimmed = true;
    write({0, 2, 5});
    EXPECT_THAT(check().findings,
                ElementsAre(OutputFinding{missing, 1, {}, 1}, OutputFinding{missing, 4, {}, 2}));
    EXPECT_EQ(check().trimmed, 1U);
}

TEST_F(OutputChecksTest, AReplayIsDoubledButInOrder) {
    write({0, 2, 1, 2, 3, 4, 5});
    EXPECT_THAT(check().findings, ElementsAre(OutputFinding{doubled, 2, 3, 3}));
    const OutputReport allowed = check({.allows_duplicates = true});
    EXPECT_THAT(allowed.findings, IsEmpty());
    EXPECT_EQ(allowed.duplicates, 1U);
}

TEST_F(OutputChecksTest, ARecordWithThreeCopiesCountsOnce) {
    write({0, 1, 1, 1, 2, 3, 4, 5});
    EXPECT_THAT(check().findings, ElementsAre(OutputFinding{doubled, 1, 2, 2}));
    EXPECT_EQ(check().duplicates, 1U);
}

TEST_F(OutputChecksTest, ARecordThatWasOvertakenIsOutOfOrder) {
    write({0, 2, 3, 1, 4, 5});
    EXPECT_THAT(check().findings, ElementsAre(OutputFinding{out_of_order, 1, 3, 3}));
    EXPECT_THAT(check({.allows_any_order = true}).findings, IsEmpty());
}

TEST_F(OutputChecksTest, OutputPartitionsHaveNoCommonOrder) {
    write({3, 4, 5}, 1);
    write({0, 1, 2}, 0);
    EXPECT_THAT(check().findings, IsEmpty());
}

}  // namespace
}  // namespace lab
