#include "cli/lab/scenario/random_scenario.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "absl/strings/str_replace.h"
#include "cli/lab/faults/fault_table.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {
namespace {

using testing::HasSubstr;
using testing::Not;

/// Generates a scenario's text, and checks that it parses.
std::string generate(const RandomScenarioOptions& options) {
    const auto text = random_scenario(options);
    EXPECT_TRUE(text.ok()) << text.status();
    const auto scenario = parse_scenario("drawn", text.value_or(""));
    EXPECT_TRUE(scenario.ok()) << scenario.status() << "\n" << text.value_or("");
    return text.value_or("");
}

TEST(RandomScenarioTest, ASeedRepeatsItself) {
    const RandomScenarioOptions options{.faults = {"random"}, .seed = 7, .drops_packets = true};
    EXPECT_EQ(generate(options), generate(options));
    EXPECT_NE(generate(options),
              generate({.faults = {"random"}, .seed = 8, .drops_packets = true}));
}

TEST(RandomScenarioTest, RandomIncludesEverySupportedFault) {
    const std::string all = generate({.faults = {"random"}, .drops_packets = true});
    for (const char* one : {"restart all", "lose power of all", "damage a log", "drop answers",
                            "set back the clock", "send large requests"})
        EXPECT_THAT(all, HasSubstr(one));

    EXPECT_THAT(generate({.faults = {"random"}}), Not(HasSubstr("drop answers")));
    const std::string brief = generate({.faults = {"random"}, .settings = {"retention 500000"}});
    EXPECT_THAT(brief, Not(HasSubstr("damage a log")));
    EXPECT_THAT(brief, Not(HasSubstr("the clock")));
    const std::string external = generate({.faults = {"random"}, .is_external = true});
    EXPECT_THAT(external, HasSubstr("kill"));
    EXPECT_THAT(external, Not(HasSubstr("disk")));
}

TEST(RandomScenarioTest, OmittingAnUnsupportedFaultChangesNothingElse) {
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
    const RandomScenarioOptions options{
        .faults = {"random"}, .minutes = 10, .seed = 5, .drops_packets = true};
    RandomScenarioOptions elsewhere = options;
    elsewhere.drops_packets = false;
    const std::string all = generate(options);
    EXPECT_THAT(all, HasSubstr("drop "));
    EXPECT_EQ(generate(elsewhere), without(without(all, "drop "), "slow the network"));

    elsewhere = {.faults = {"random"}, .minutes = 10, .is_external = true, .pauses = false};
    EXPECT_THAT(generate(elsewhere), Not(HasSubstr("pause")));
}

TEST(RandomScenarioTest, ABucketAddsOutagesAndChangesNothingElse) {
    RandomScenarioOptions options{.faults = {"kill", "cut"}, .minutes = 1, .seed = 5};
    const std::string without = generate(options);
    options.settings = {"bucket"};
    const std::string with = generate(options);
    const std::string outage =
        "wait until tiered, at most 7m\ndisconnect the bucket\nwait until it shows\n";
    EXPECT_THAT(with, HasSubstr(outage));
    EXPECT_EQ(absl::StrReplaceAll(with, {{outage, ""}, {"bucket\n", ""}}), without);
    EXPECT_THAT(generate({.faults = {"random"}, .settings = {"bucket"}}),
                Not(HasSubstr("damage a log")));
}

TEST(RandomScenarioTest, DedicatedControllersAreSpared) {
    RandomScenarioOptions options{
        .faults = {"random"}, .minutes = 10, .seed = 5, .is_external = true};
    EXPECT_THAT(generate(options), HasSubstr("the controller"));
    options.controller_is_broker = false;
    EXPECT_THAT(generate(options), Not(HasSubstr("the controller")));
    EXPECT_THAT(generate(options), HasSubstr("the leader"));
}

TEST(RandomScenarioTest, AnExternalClusterRecoversBeforeTheNextFault) {
    RandomScenarioOptions options{.faults = {"kill"}, .minutes = 10, .seed = 5};
    EXPECT_THAT(generate(options), HasSubstr("wait until led"));
    options.is_external = true;
    EXPECT_THAT(generate(options), Not(HasSubstr("wait until led")));
}

TEST(RandomScenarioTest, APauseHitsAProcessOrItsMachine) {
    RandomScenarioOptions options{.faults = {"short-pause"}, .minutes = 10};
    const std::string local = generate(options);
    EXPECT_THAT(local, HasSubstr("\npause the leader for 1s"));
    EXPECT_THAT(local, HasSubstr("\nfreeze the machine of the leader for 1s"));
    options.is_external = true;
    EXPECT_THAT(generate(options), Not(HasSubstr("freeze")));
}

TEST(RandomScenarioTest, RandomIncludesFaultsThatRepeatOverlapOrHitAll) {
    const std::string all = generate({.faults = {"random"}, .drops_packets = true});
    for (const char* one : {" every 2s, ", " for 5s every 10s, ", "all to 1h for ", "all for 4s",
                            "drop packets of ", " kB/s", "another voter to 1s", "all to 1s"})
        EXPECT_THAT(all, HasSubstr(one));
    EXPECT_THAT(generate({.faults = {"random"}, .settings = {"voters 1"}}),
                Not(HasSubstr("another voter")));
}

TEST(RandomScenarioTest, AllClocksMayBeWrongAtOnce) {
    EXPECT_THAT(generate({.faults = {"clock-ahead"}, .minutes = 10}),
                HasSubstr("the clock of all"));
}

TEST(RandomScenarioTest, BeginsWithTheSettings) {
    const std::string text = generate({.faults = {"kill"}, .settings = {"acks 1", "churn"}});
    EXPECT_THAT(text, HasSubstr("\nacks 1\nchurn\nwait until flowing, at most 2m\nload 1s\nkill "));
    const auto wrong = random_scenario({.faults = {"kill"}, .settings = {"acks 2"}});
    EXPECT_THAT(base::message(wrong.status()), HasSubstr("acks"));
}

TEST(RandomScenarioTest, RejectsAnUnknownFault) {
    const auto wrong = random_scenario({.faults = {"kil"}});
    EXPECT_THAT(base::message(wrong.status()), HasSubstr("There are: random, kill, "));
}

TEST(RandomScenarioTest, OneBrokerAtMostLosesDataBetweenTwoHeals) {
    const auto scenario = parse_scenario(
        "drawn", generate({.faults = {"power-loss-one-dark", "power-loss-one-blank",
                                      "power-loss-one-restored", "power-loss-one-damaged",
                                      "two-at-once", "three-at-once", "wrong-retention",
                                      "write-caching", "start-clock-ahead", "unregister"},
                           .minutes = 60}));
    ASSERT_TRUE(scenario.ok());
    int harmed = 0;
    std::set<Damage> damages;
    for (const Instruction& one : scenario->instructions) {
        if (one.verb == Verb::heal) harmed = 0;
        if (one.verb == Verb::damage_disk) damages.insert(one.damage);
        if (!harms_data(verb_info(one.verb).action)) continue;
        EXPECT_EQ(one.selector.kind, BrokerSelector::Kind::broker);
        EXPECT_EQ(++harmed, 1) << one.text;
    }
    EXPECT_EQ(damages.size(), 8U);
}

TEST(RandomScenarioTest, ADamagedBrokerReturnsFirstSecondOrLast) {
    std::set<size_t> places;
    for (uint64_t seed = 0; seed < 30; ++seed) {
        const auto scenario =
            parse_scenario("drawn", generate({.faults = {"power-loss-one-damaged"}, .seed = seed}));
        ASSERT_TRUE(scenario.ok());
        int32_t damaged = -1;
        size_t started = 0;
        for (const Instruction& one : scenario->instructions) {
            if (one.verb == Verb::damage_disk) damaged = one.selector.id;
            if (one.verb != Verb::start) continue;
            if (one.selector.id == damaged) places.insert(started);
            ++started;
        }
    }
    EXPECT_EQ(places, (std::set<size_t>{0, 1, 2}));
}

TEST(RandomScenarioTest, CompoundFaultsNeedAMajorityWithAllRecords) {
    for (const char* setting : {"replicas 2", "min isr 1", "min isr 3"})
        EXPECT_THAT(generate({.faults = {"random"}, .settings = {setting}}),
                    Not(HasSubstr("\nstart ")));
}

TEST(RandomScenarioTest, OnlyTheLabsOwnClustersAreResized) {
    const std::string own = generate({.faults = {"random"}});
    for (const char* one : {"\nadd ", "\nbegin removing ", "\ndestroy ", "balancer.settle.ms"})
        EXPECT_THAT(own, HasSubstr(one));
    for (const std::string& other : {generate({.faults = {"random"}, .is_external = true}),
                                     generate({.faults = {"random"}, .settings = {"brokers 2"}})}) {
        EXPECT_THAT(other, Not(HasSubstr("\nadd ")));
        EXPECT_THAT(other, Not(HasSubstr("balance")));
    }
}

TEST(RandomScenarioTest, RandomIncludesAnOperatorsMistakes) {
    const std::string all = generate({.faults = {"random"}, .minutes = 60});
    for (const char* one :
         {"with log.retention.ms=", "with log.retention.bytes=", "with log.cleanup.policy=",
          "with min.insync.replicas=", "with write.caching=", "\ndrain ", "\nundrain ",
          "\ndecommission ", "\nunregister broker ", "\nunregister brokers "})
        EXPECT_THAT(all, HasSubstr(one));
}

// If all brokers had the value, the cluster would rightly adopt it, and delete records.
TEST(RandomScenarioTest, OneBrokerAtLeastKeepsItsOptionsBetweenTwoHeals) {
    const auto scenario = parse_scenario(
        "drawn", generate({.faults = {"wrong-retention", "write-caching"}, .minutes = 10}));
    ASSERT_TRUE(scenario.ok());
    std::set<int32_t> misconfigured;
    size_t max_misconfigured = 0;
    for (const Instruction& one : scenario->instructions) {
        if (one.verb == Verb::heal) misconfigured.clear();
        if (one.verb == Verb::misconfigure) misconfigured.insert(one.selector.id);
        max_misconfigured = std::max(max_misconfigured, misconfigured.size());
    }
    EXPECT_EQ(max_misconfigured, 2U);
}

TEST(RandomScenarioTest, EachResizeEndsWithTheBrokersThatItBeganWith) {
    const auto scenario =
        parse_scenario("drawn", generate({.faults = {"resize", "broker-gone", "lower-min-isr",
                                                     "unregister-two", "runbook-steps"},
                                          .minutes = 10}));
    ASSERT_TRUE(scenario.ok());
    int32_t last_id = 2;
    for (const Instruction& one : scenario->instructions) {
        if (one.verb == Verb::add) {
            EXPECT_EQ(last_id, 2) << one.text;
            last_id = one.selector.last_id;
        }
        EXPECT_LE(one.selector.last_id, last_id) << one.text;
        if (one.verb == Verb::remove || one.verb == Verb::destroy) last_id = one.selector.id - 1;
    }
    EXPECT_EQ(last_id, 2);
}

}  // namespace
}  // namespace lab
