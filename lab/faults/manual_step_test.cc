#include "lab/faults/manual_step.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <termios.h>

#include <cstdlib>
#include <utility>

namespace cli::trial {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;

/// A terminal with an operator at it.
class ErrandTest : public testing::Test {
  protected:
    ErrandTest() : person_(::posix_openpt(O_RDWR | O_NOCTTY)) {
        EXPECT_EQ(::grantpt(person_), 0);
        EXPECT_EQ(::unlockpt(person_), 0);
        terminal_ = ::open(::ptsname(person_), O_RDWR | O_NOCTTY);
        EXPECT_GE(terminal_, 0);
    }
    ~ErrandTest() override {
        ::close(terminal_);
        ::close(person_);
    }

    /// Types the key repeatedly. The step is done once the lab has polled `polls` times.
    base::Status ask(char key, bool shows_late, int looks = 1'000'000) {
        Errand errand{.what = "cut it", .is_done = [this, key, looks] {
                          EXPECT_EQ(::write(person_, &key, 1), 1);
                          return ++looked_ == looks;
                      }};
        errand.shows_late = shows_late;
        return ask_for(std::move(errand), talk_);
    }

    int person_, terminal_ = -1;
    int looked_ = 0;
    std::string told_;
    Talk talk_{.tell = [this](const std::string& line) { told_ += line; },
               .interrupted = [] { return false; }};
};

TEST_F(ErrandTest, PeopleSayThatItIsDone) {
    talk_.keyboard = terminal_;
    EXPECT_EQ(ask('d', true), base::ok());
    EXPECT_THAT(told_, AllOf(HasSubstr("please cut it"), HasSubstr("Press d when it is done"),
                             HasSubstr("60 min")));
    termios after{};
    ASSERT_EQ(::tcgetattr(terminal_, &after), 0);
    EXPECT_NE(after.c_lflag & ICANON, 0U) << "the terminal is as it was";
    EXPECT_NE(after.c_lflag & ECHO, 0U);
}

TEST_F(ErrandTest, PeopleGiveUp) {
    talk_.keyboard = terminal_;
    const base::Status given_up = ask('g', false);
    EXPECT_TRUE(absl::IsFailedPrecondition(given_up));
    EXPECT_EQ(base::message(given_up), "you gave up: cut it");
}

TEST_F(ErrandTest, WhatTheLabSeesItselfNeedsNoWord) {
    talk_.keyboard = terminal_;
    constexpr int looks = 4;
    EXPECT_EQ(ask('d', false, looks), base::ok());
    EXPECT_EQ(looked_, looks) << "the key says nothing";
}

TEST_F(ErrandTest, NobodyIsAskedForWhatIsDone) {
    EXPECT_EQ(ask('x', true, 1), base::ok());
    EXPECT_THAT(told_, IsEmpty());
}

TEST_F(ErrandTest, WithoutATerminalTheLabWaitsUntilItSeesIt) {
    talk_.keyboard = -1;
    Errand errand{.what = "cut it", .is_done = [] { return false; }};
    errand.shows_late = true;
    errand.patience = std::chrono::minutes(0);
    const base::Status late = ask_for(std::move(errand), talk_);
    EXPECT_TRUE(absl::IsFailedPrecondition(late));
    EXPECT_THAT(base::message(late), HasSubstr("nobody did it within 0 min"));
    EXPECT_THAT(told_, HasSubstr("once it sees that"));
}

TEST_F(ErrandTest, ASignalEndsTheWait) {
    talk_.keyboard = terminal_;
    talk_.interrupted = [] { return true; };
    EXPECT_TRUE(absl::IsCancelled(ask('x', true)));
}

}  // namespace
}  // namespace cli::trial
