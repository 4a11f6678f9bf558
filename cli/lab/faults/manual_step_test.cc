#include "cli/lab/faults/manual_step.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <termios.h>

#include <cstdlib>
#include <utility>

namespace lab {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;

/// A terminal with an operator at it.
class ManualStepTest : public testing::Test {
  protected:
    ManualStepTest() : operator_(::posix_openpt(O_RDWR | O_NOCTTY)) {
        EXPECT_EQ(::grantpt(operator_), 0);
        EXPECT_EQ(::unlockpt(operator_), 0);
        terminal_ = ::open(::ptsname(operator_), O_RDWR | O_NOCTTY);
        EXPECT_GE(terminal_, 0);
    }
    ~ManualStepTest() override {
        ::close(terminal_);
        ::close(operator_);
    }

    /// Types the key repeatedly. The step is done once the lab has polled `polls` times.
    base::Status prompt(char key, bool needs_confirmation, int polls = 1'000'000) {
        ManualStep step{.description = "cut it", .is_done = [this, key, polls] {
                            EXPECT_EQ(::write(operator_, &key, 1), 1);
                            return ++polls_ == polls;
                        }};
        step.needs_confirmation = needs_confirmation;
        return request_manual_step(std::move(step), console_);
    }

    int operator_, terminal_ = -1;
    int polls_ = 0;
    std::string output_;
    Console console_{.print = [this](const std::string& line) { output_ += line; },
                     .interrupted = [] { return false; }};
};

TEST_F(ManualStepTest, TheOperatorConfirms) {
    console_.keyboard = terminal_;
    EXPECT_EQ(prompt('d', true), base::ok());
    EXPECT_THAT(output_, AllOf(HasSubstr("please cut it"), HasSubstr("Press d when it is done"),
                               HasSubstr("60 min")));
    termios after{};
    ASSERT_EQ(::tcgetattr(terminal_, &after), 0);
    EXPECT_NE(after.c_lflag & ICANON, 0U) << "the terminal is as it was";
    EXPECT_NE(after.c_lflag & ECHO, 0U);
}

TEST_F(ManualStepTest, TheOperatorGivesUp) {
    console_.keyboard = terminal_;
    const base::Status given_up = prompt('g', false);
    EXPECT_TRUE(absl::IsFailedPrecondition(given_up));
    EXPECT_EQ(base::message(given_up), "you gave up: cut it");
}

TEST_F(ManualStepTest, AnObservableStepIgnoresConfirmation) {
    console_.keyboard = terminal_;
    constexpr int polls = 4;
    EXPECT_EQ(prompt('d', false, polls), base::ok());
    EXPECT_EQ(polls_, polls) << "the key says nothing";
}

TEST_F(ManualStepTest, ACompletedStepIsNotPromptedFor) {
    EXPECT_EQ(prompt('x', true, 1), base::ok());
    EXPECT_THAT(output_, IsEmpty());
}

TEST_F(ManualStepTest, WithoutATerminalTheLabWaitsUntilItSeesIt) {
    console_.keyboard = -1;
    ManualStep step{.description = "cut it", .is_done = [] { return false; }};
    step.needs_confirmation = true;
    step.timeout = std::chrono::minutes(0);
    const base::Status late = request_manual_step(std::move(step), console_);
    EXPECT_TRUE(absl::IsFailedPrecondition(late));
    EXPECT_THAT(base::message(late), HasSubstr("nobody did it within 0 min"));
    EXPECT_THAT(output_, HasSubstr("once it sees that"));
}

TEST_F(ManualStepTest, ASignalEndsTheWait) {
    console_.keyboard = terminal_;
    console_.interrupted = [] { return true; };
    EXPECT_TRUE(absl::IsCancelled(prompt('x', true)));
}

}  // namespace
}  // namespace lab
