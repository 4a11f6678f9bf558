#include "lab/scenario/random_scenario.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "lab/faults/fault_table.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {
namespace {

using testing::HasSubstr;
using testing::Not;

/// Generates a scenario's text, and checks that it parses.
std::string drawn(const Draw& draw) {
    const auto text = draw_scenario(draw);
    EXPECT_TRUE(text.ok()) << text.status();
    const auto scenario = lab::parse_scenario("drawn", text.value_or(""));
    EXPECT_TRUE(scenario.ok()) << scenario.status() << "\n" << text.value_or("");
    return text.value_or("");
}

TEST(DrawnTest, ASeedRepeatsItself) {
    const Draw draw{.faults = {"random"}, .seed = 7, .drops_packets = true};
    EXPECT_EQ(drawn(draw), drawn(draw));
    EXPECT_NE(drawn(draw), drawn({.faults = {"random"}, .seed = 8, .drops_packets = true}));
}

TEST(DrawnTest, RandomHasAllThatIsPossibleThere) {
    const std::string all = drawn({.faults = {"random"}, .drops_packets = true});
    for (const char* one : {"restart all", "lose power of all", "damage a log", "drop answers",
                            "set back the clock", "send large requests"})
        EXPECT_THAT(all, HasSubstr(one));

    EXPECT_THAT(drawn({.faults = {"random"}}), Not(HasSubstr("drop answers")));
    const std::string brief = drawn({.faults = {"random"}, .settings = {"retention 500000"}});
    EXPECT_THAT(brief, Not(HasSubstr("damage a log")));
    EXPECT_THAT(brief, Not(HasSubstr("the clock")));
    const std::string foreign = drawn({.faults = {"random"}, .is_foreign = true});
    EXPECT_THAT(foreign, HasSubstr("kill"));
    EXPECT_THAT(foreign, Not(HasSubstr("disk")));
}

TEST(DrawnTest, WhatIsNotPossibleThereChangesNothingElse) {
    const auto without = [](const std::string& text, const std::string& fault) {
        std::string out;
        const size_t last = text.rfind("load 2s\n");
        const size_t first = text.find("load 1s\n");
        out = text.substr(0, first);
        for (size_t at = first; at < last;) {  // from "load 1s" to the next one
            const size_t end = std::min(text.find("load 1s\n", at + 1), last);
            const std::string one = text.substr(at, end - at);
            if (one.find(fault) == std::string::npos) out += one;
            at = end;
        }
        return out + text.substr(last);
    };
    const Draw draw{.faults = {"random"}, .minutes = 10, .seed = 5, .drops_packets = true};
    Draw elsewhere = draw;
    elsewhere.drops_packets = false;
    const std::string all = drawn(draw);
    EXPECT_THAT(all, HasSubstr("drop "));
    EXPECT_EQ(drawn(elsewhere), without(without(all, "drop "), "slow the network"));

    elsewhere = {.faults = {"random"}, .minutes = 10, .is_foreign = true, .pauses = false};
    EXPECT_THAT(drawn(elsewhere), Not(HasSubstr("pause")));
}

TEST(DrawnTest, ControllersThatAreNoBrokersAreSpared) {
    Draw draw{.faults = {"random"}, .minutes = 10, .seed = 5, .is_foreign = true};
    EXPECT_THAT(drawn(draw), HasSubstr("the controller"));
    draw.controller_is_broker = false;
    EXPECT_THAT(drawn(draw), Not(HasSubstr("the controller")));
    EXPECT_THAT(drawn(draw), HasSubstr("the leader"));
}

TEST(DrawnTest, AForeignClusterRecoversBeforeTheNextFault) {
    Draw draw{.faults = {"kill"}, .minutes = 10, .seed = 5};
    EXPECT_THAT(drawn(draw), HasSubstr("wait until led"));
    draw.is_foreign = true;
    EXPECT_THAT(drawn(draw), Not(HasSubstr("wait until led")));
}

TEST(DrawnTest, AllClocksMayBeWrongAtOnce) {
    EXPECT_THAT(drawn({.faults = {"clock-ahead"}, .minutes = 10}), HasSubstr("the clock of all"));
}

TEST(DrawnTest, BeginsWithTheSettings) {
    const std::string text = drawn({.faults = {"kill"}, .settings = {"acks 1", "churn"}});
    EXPECT_THAT(text, HasSubstr("\nacks 1\nchurn\nwait until flowing, at most 2m\nload 1s\nkill "));
    const auto wrong = draw_scenario({.faults = {"kill"}, .settings = {"acks 2"}});
    EXPECT_THAT(base::message(wrong.status()), HasSubstr("acks"));
}

TEST(DrawnTest, AFaultThatIsNoneIsRefused) {
    const auto wrong = draw_scenario({.faults = {"kil"}});
    EXPECT_THAT(base::message(wrong.status()), HasSubstr("There are: random, kill, "));
}

TEST(DrawnTest, OneBrokerAtMostLosesDataBetweenTwoHeals) {
    const auto scenario = lab::parse_scenario(
        "drawn",
        drawn({.faults = {"power-loss-one-dark", "power-loss-one-blank", "power-loss-one-restored",
                          "power-loss-one-damaged", "two-at-once", "three-at-once"},
               .minutes = 60}));
    ASSERT_TRUE(scenario.ok());
    int harmed = 0;
    std::set<lab::Damage> damages;
    for (const lab::Instruction& one : scenario->instructions) {
        if (one.verb == lab::Verb::heal) harmed = 0;
        if (one.verb == lab::Verb::damage_disk) damages.insert(one.damage);
        if (!harms_data(meaning_of(one.verb).deed)) continue;
        EXPECT_EQ(one.who.kind, lab::Who::Kind::broker);
        EXPECT_EQ(++harmed, 1) << "line " << one.line;
    }
    EXPECT_EQ(damages.size(), 8U);
}

TEST(DrawnTest, ADamagedBrokerReturnsFirstSecondOrLast) {
    std::set<size_t> places;
    for (uint64_t seed = 0; seed < 30; ++seed) {
        const auto scenario = lab::parse_scenario(
            "drawn", drawn({.faults = {"power-loss-one-damaged"}, .seed = seed}));
        ASSERT_TRUE(scenario.ok());
        int32_t damaged = -1;
        size_t started = 0;
        for (const lab::Instruction& one : scenario->instructions) {
            if (one.verb == lab::Verb::damage_disk) damaged = one.who.id;
            if (one.verb != lab::Verb::start) continue;
            if (one.who.id == damaged) places.insert(started);
            ++started;
        }
    }
    EXPECT_EQ(places, (std::set<size_t>{0, 1, 2}));
}

TEST(DrawnTest, CompoundFaultsNeedAMajorityWithAllRecords) {
    for (const char* setting : {"replicas 2", "min isr 1", "min isr 3"})
        EXPECT_THAT(drawn({.faults = {"random"}, .settings = {setting}}),
                    Not(HasSubstr("\nstart ")));
}

}  // namespace
}  // namespace cli::trial
