#include "cli/lab/scenario/scenario.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lab {
namespace {

using testing::HasSubstr;

Scenario parsed(std::string_view text) {
    auto scenario = parse_scenario("a test", text);
    EXPECT_TRUE(scenario.ok()) << scenario.status();
    return scenario.ok() ? *std::move(scenario) : Scenario{};
}

std::string parse_error(std::string_view text) {
    const auto scenario = parse_scenario("a test", text);
    EXPECT_FALSE(scenario.ok()) << text;
    return base::message(scenario.status());
}

constexpr std::string_view sample =
    "# A broker dies.\n"
    "# Another one sees it.\n"
    "\n"
    "# Not about the scenario.\n"
    "brokers 4\n"
    "partitions 12\n"
    "replicas 3\n"
    "min isr 1\n"
    "acks 1\n"
    "rate 1000\n"
    "load 1.5s   # some time\n"
    "kill the leader of Lab-0\n"
    "cut zone B from the controller\n"
    "cut it\n"
    "slow the disk of a follower to 500 ms\n"
    "wait until in sync, at most 2 minutes\n"
    "wait until led\n"
    "heal\n"
    "expect gap p99 < 1s\n"
    "expect p50 latency <= 20ms\n"
    "expect in doubt at most 100\n";

TEST(Scenario, AFaultMayComeAndGo) {
    const Scenario s = parsed(
        "pause the leader for 1.5s every 2s, 10 times\n"
        "slow the disk of all to 1h for 4.5s every 10s, 3 times\n"
        "cut broker 0 from broker 1 for 4s\ncut it\n");
    ASSERT_EQ(s.instructions.size(), 4U);
    EXPECT_EQ(s.instructions[0].rhythm.fault_seconds, 1.5);
    EXPECT_EQ(s.instructions[0].rhythm.period_seconds, 2);
    EXPECT_EQ(s.instructions[0].rhythm.rounds, 10);
    EXPECT_EQ(s.instructions[1].seconds, 3600);
    EXPECT_EQ(s.instructions[1].rhythm.fault_seconds, 4.5);
    EXPECT_EQ(s.instructions[2].rhythm.rounds, 1);
    EXPECT_EQ(s.instructions[3].rhythm.fault_seconds, 0);
    EXPECT_EQ(s.seconds(), 19.5 + 24.5 + 4);

    for (const char* wrong :
         {"cut all for 2s every 2s, 3 times", "cut all for 0s every 2s, 3 times"})
        EXPECT_THAT(parse_error(wrong), HasSubstr("a part of its period"));
    EXPECT_THAT(parse_error("cut all for 1s every 2s"), HasSubstr("a number is missing"));
    EXPECT_THAT(parse_error("cut all for 1s every 2s, 0 times"), HasSubstr("from 1 to"));
    EXPECT_THAT(parse_error("kill all for 1s"), HasSubstr("`for` is unexpected"));
}

TEST(Scenario, ALinkMayBeThinOrLoseLargePackets) {
    const Scenario s = parsed(
        "slow the network of another voter to 100 kB/s\ndrop packets of it over 1500 bytes\n");
    ASSERT_EQ(s.instructions.size(), 2U);
    EXPECT_EQ(s.instructions[0].selector.kind, BrokerSelector::Kind::other_voter);
    EXPECT_EQ(s.instructions[0].bytes, 100'000);
    EXPECT_EQ(s.instructions[1].verb, Verb::drop_large_packets);
    EXPECT_EQ(s.instructions[1].bytes, 1500);
    EXPECT_THAT(parse_error("drop packets of all"), HasSubstr("over 1500 bytes"));
    EXPECT_THAT(parse_error("drop packets of all over 0 bytes"), HasSubstr("from 100 to"));
    EXPECT_THAT(parse_error("slow the network of all to 4"), HasSubstr("kb/s"));
}

TEST(Scenario, ParsesEachKindOfLine) {
    const Scenario s = parsed(sample);
    EXPECT_EQ(s.name, "a test");
    EXPECT_EQ(s.text, sample);
    EXPECT_EQ(s.brokers, 4);
    EXPECT_EQ(s.partitions, 12);
    EXPECT_EQ(s.min_isr, 1);
    EXPECT_FALSE(s.acks_all);
    EXPECT_EQ(s.rate, 1000);
    EXPECT_EQ(s.seconds(), 1.5);

    ASSERT_EQ(s.instructions.size(), 8U);
    EXPECT_EQ(s.instructions[0].text, "load 1.5s");
    EXPECT_EQ(s.instructions[1].verb, Verb::kill);
    EXPECT_EQ(s.instructions[1].selector.kind, BrokerSelector::Kind::leader);
    EXPECT_EQ(s.instructions[1].selector.name, "Lab-0") << "names keep their case";
    EXPECT_EQ(s.instructions[2].selector.name, "B");
    EXPECT_EQ(s.instructions[2].other.kind, BrokerSelector::Kind::controller);
    EXPECT_EQ(s.instructions[3].selector.kind, BrokerSelector::Kind::same);
    EXPECT_EQ(s.instructions[3].other.kind, BrokerSelector::Kind::all);
    EXPECT_EQ(s.instructions[4].verb, Verb::slow_disk);
    EXPECT_EQ(s.instructions[4].seconds, 0.5);
    EXPECT_EQ(s.instructions[5].seconds, 120);
    EXPECT_EQ(s.instructions[6].verb, Verb::wait_leaders);
    EXPECT_EQ(s.instructions[6].seconds, 60);

    ASSERT_EQ(s.expectations.size(), 3U);
    EXPECT_EQ(s.expectations[0].measure, Measure::gap);
    EXPECT_EQ(s.expectations[0].statistic, Statistic::p99);
    EXPECT_EQ(s.expectations[0].compare, Compare::less);
    EXPECT_EQ(s.expectations[0].value, 1);
    EXPECT_EQ(s.expectations[1].statistic, Statistic::p50);
    EXPECT_EQ(s.expectations[1].value, 0.02);
    EXPECT_EQ(s.expectations[2].measure, Measure::in_doubt);
    EXPECT_EQ(s.expectations[2].compare, Compare::at_most);
    EXPECT_EQ(s.expectations[2].value, 100);
}

TEST(Scenario, IsTheSameHoweverItWasSaved) {
    const std::string plain = "# Žába\nBROKERS 2\n\n  load\t10 S ,\nExpect Lost=0";
    std::string windows = "\xef\xbb\xbf", utf16_little = "\xff\xfe", utf16_big = "\xfe\xff";
    for (const char c : plain) windows += c == '\n' ? "\r\n" : std::string(1, c);
    for (const char c : std::string("load 10s\nexpect lost = 0\n")) {
        utf16_little += {c, '\0'};
        utf16_big += {'\0', c};
    }
    for (const std::string& text : {plain, windows, utf16_little, utf16_big}) {
        const Scenario s = parsed(text);
        ASSERT_EQ(s.instructions.size(), 1U);
        EXPECT_EQ(s.instructions[0].seconds, 10);
        ASSERT_EQ(s.expectations.size(), 1U);
    }
    EXPECT_EQ(parsed(windows).text, plain);
    EXPECT_EQ(parsed(plain).replicas, 2) << "no more than there are brokers";
}

TEST(Scenario, AnErrorNamesTheValidChoices) {
    EXPECT_EQ(parse_error("load 10s\n\n\nkil leader\n"),
              "line 4: there is no step `kil`; did you mean `kill`?");
    EXPECT_EQ(parse_error("kill laeder\n"),
              "line 1: there is no broker `laeder`; did you mean `leader`?");
    EXPECT_EQ(parse_error("kill\n"),
              "line 1: after `kill` a broker is missing: `leader`, `follower`, `controller`, "
              "`another voter`, `broker`, `zone`, `all` or `it`");
    EXPECT_EQ(parse_error("fill leader\n"),
              "line 1: there is no step `fill leader`; did you mean `fill disk of`?");
    EXPECT_THAT(parse_error("sleep 10s\n"),
                HasSubstr("there is no step `sleep`; say `load`, `kill`"));
    EXPECT_EQ(parse_error("load 10\n"), "line 1: `10` is no time; write it as 500ms, 10s or 2m");
    EXPECT_EQ(parse_error("load 10s now\n"),
              "line 1: `now` is unexpected: the line can end after `load 10s`");
    EXPECT_EQ(parse_error("brokers none\nload 1s\n"),
              "line 1: `none` is no number of brokers from 1 to 100");
    EXPECT_EQ(parse_error("expect gap 1s\n"),
              "line 1: there is no comparison `1s`; say `<`, `<=`, `=`, `>=`, `>`, `at most` or "
              "`at least`");
    EXPECT_THAT(parse_error("expect lost p99 = 0\n"), HasSubstr("gap, latency and recovery only"));
}

TEST(Scenario, ReportsEveryInvalidLine) {
    EXPECT_EQ(parse_error("load 1,5s\nheal\nstpo all\n"),
              "line 1: `1,5s` is no time; write it as 500ms, 10s or 2m\n"
              "line 3: there is no step `stpo`; did you mean `stop`?");
}

TEST(Scenario, ParsesLoadAndBrokerSettings) {
    const Scenario s = parsed(
        "transactions\nChurn\nno ends\nsecure\nretention 500000\n"
        "option log.dirs=/a b=c#d  # one\noption x=\nload 1s\n");
    EXPECT_TRUE(s.transactions && s.churn && s.no_ends && s.secure);
    EXPECT_EQ(s.retention, 500'000);
    EXPECT_EQ(s.options, (std::vector<std::string>{"log.dirs=/a b=c#d", "x="}));
    EXPECT_EQ(parse_error("churn\nchurn\nload 1s\n"), "line 2: `churn` was said before");
    EXPECT_EQ(parse_error("option x\nload 1s\n"), "line 1: say which: `option KEY=VALUE`");
    EXPECT_THAT(parse_error("acks 1\ntransactions\nload 1s\n"), HasSubstr("need `acks all`"));
}

TEST(Scenario, ReadsHowLongAFaultLasts) {
    const Scenario s = parsed(
        "pause a follower for 800ms\npause it\nset ahead the clock of all by 240h\n"
        "set back the clock of it by 1h\n");
    ASSERT_EQ(s.instructions.size(), 4U);
    EXPECT_EQ(s.instructions[0].seconds, 0.8);
    EXPECT_EQ(s.instructions[1].seconds, 0);
    EXPECT_EQ(s.instructions[2].verb, Verb::clock_ahead);
    EXPECT_EQ(s.instructions[2].seconds, 864'000);
    EXPECT_EQ(s.instructions[3].verb, Verb::clock_behind);
    EXPECT_THAT(parse_error("set back the clock of all\n"), HasSubstr("by 240h"));
}

TEST(Scenario, ReadsHowLongALookupTakes) {
    const Scenario s = parsed("slow the DNS of brokers 1 to 2 to 10s\n");
    const Instruction& step = s.instructions.at(0);
    EXPECT_EQ(step.verb, Verb::slow_dns);
    EXPECT_EQ(step.selector.last_id, 2);
    EXPECT_EQ(step.seconds, 10);
    EXPECT_THAT(parse_error("slow the dns of all\n"), HasSubstr("to 10s"));
    EXPECT_THAT(parse_error("slow the dns of all to 10\n"), HasSubstr("`10` is no time"));
}

TEST(Scenario, ACommandStaysAsItIs) {
    const Scenario s = parsed("with kill: ssh {host} 'a: B'  # 1\nWITH slow-disk : x\nload 1s\n");
    EXPECT_EQ(s.commands.at("kill"), "ssh {host} 'a: B'  # 1");
    EXPECT_EQ(s.commands.at("slow-disk"), "x");
    EXPECT_EQ(parse_error("with kil: x\n"), "line 1: there is no deed `kil`; did you mean `kill`?");
    EXPECT_EQ(parse_error("with kill\n"), "line 1: say how: `with kill: COMMAND`");
    EXPECT_EQ(parse_error("with kill: a\nwith kill: b\n"), "line 2: `with kill` was said before");
}

TEST(Scenario, RejectsInconsistentScenarios) {
    EXPECT_THAT(parse_error(""), HasSubstr("begin with `load 10s`"));
    EXPECT_THAT(parse_error("load 1s\nrate 5\n"), HasSubstr("say it before the first step"));
    EXPECT_THAT(parse_error("Rate 5\nrate 6\nload 1s\n"), HasSubstr("`rate` was said before"));
    EXPECT_THAT(parse_error("replicas 5\nload 1s\n"), HasSubstr("5 replicas need as many brokers"));
    EXPECT_THAT(parse_error("min isr 4\nload 1s\n"), HasSubstr("needs as many replicas, not 3"));
    EXPECT_THAT(parse_error("load 1s\nheal\nkill it\n"), HasSubstr("there was none yet"));
    EXPECT_THAT(parse_error("load 999999h\n"), HasSubstr("longer than 7 days"));
    EXPECT_THAT(parse_error(std::string_view("load\0 1s", 8)), HasSubstr("no text"));
}

TEST(Scenario, ReadsDamageAndAmounts) {
    const Scenario s = parsed(
        "imitations\nzero the journal of broker 1\nstart it\n"
        "slow the network of all to 4 MB/s\nsend a bulk of 80 MB\nsend imitations\n");
    EXPECT_TRUE(s.imitations);
    ASSERT_EQ(s.instructions.size(), 5U);
    EXPECT_EQ(s.instructions[0].verb, Verb::damage_disk);
    EXPECT_EQ(s.instructions[0].damage, Damage::zero_journal);
    EXPECT_EQ(s.instructions[0].selector.id, 1);
    EXPECT_EQ(s.instructions[1].verb, Verb::start);
    EXPECT_EQ(s.instructions[2].bytes, 4'000'000);
    EXPECT_EQ(s.instructions[3].megabytes, 80);
    EXPECT_THAT(parse_error("send a bulk of 80 GB"), HasSubstr("no unit `GB`"));
    EXPECT_THAT(parse_error("slow the network of all"), HasSubstr("to 4 MB/s"));
}

TEST(Scenario, ParsesChangesOfBrokers) {
    const Scenario s = parsed(
        "voters 3\nbrokers 4\nadd brokers 4 to 6\nbegin removing broker 3\nwait until moving\n"
        "remove broker 3\nremove a file of broker 0\ndestroy broker 6\nwait until balanced\n");
    EXPECT_EQ(s.voters, 3);
    EXPECT_EQ(s.max_brokers(), 7);
    EXPECT_TRUE(s.uses_balancer());
    EXPECT_EQ(s.instructions[3].verb, Verb::remove);
    EXPECT_EQ(s.instructions[3].selector.last_id, 3);
    EXPECT_EQ(s.instructions[4].verb, Verb::damage_disk);
    EXPECT_EQ(parsed("brokers 5\nload 1s").voters, 5);
}

TEST(Scenario, ParsesAnOperatorsMistakes) {
    const Scenario s = parsed(
        "misconfigure broker 1 with log.retention.bytes=-1\ncancel the decommission of it\n");
    EXPECT_EQ(s.instructions[0].option, "log.retention.bytes=-1");
    EXPECT_EQ(s.instructions[1].verb, Verb::cancel_decommission);
    EXPECT_FALSE(s.uses_balancer());
    for (const std::string rest : {"", " with", " with write.caching", " with write.caching="})
        EXPECT_THAT(parse_error("misconfigure broker 1" + rest), HasSubstr("name the option"));
}

TEST(Scenario, RejectsChangesOfVoters) {
    EXPECT_THAT(parse_error("brokers 4\nremove broker 3"), HasSubstr("set fewer `voters`"));
    EXPECT_THAT(parse_error("destroy the leader"), HasSubstr("`destroy broker 3`"));
    EXPECT_THAT(parse_error("voters 5\nload 1s"), HasSubstr("5 voters need as many brokers"));
    EXPECT_THAT(parse_error("add brokers 5 to 3"), HasSubstr("from 5 to"));
    EXPECT_THAT(parse_error("add broker 100"), HasSubstr("ids end at 99"));
}

TEST(Scenario, TheBuiltInScenariosAreValid) {
    EXPECT_EQ(ready_scenarios().size(), 24U);
    for (const ReadyScenario& ready : ready_scenarios()) {
        const Scenario s = parsed(ready.text);
        EXPECT_TRUE(ready.text.starts_with("# ")) << ready.name;
        EXPECT_FALSE(s.expectations.empty()) << ready.name;
        EXPECT_LE(s.seconds(), 30) << ready.name;
    }
}

Run run_with(std::vector<std::vector<Outage>> outages) {
    Run run;
    for (auto& of_one : outages)
        run.partitions.push_back({.sent = 100, .acknowledged = 90, .outages = std::move(of_one)});
    return run;
}

ExpectationResult judged(std::string_view expectation, const Run& run) {
    return judge_expectations(parsed("load 1s\n" + std::string(expectation)), run).at(0);
}

TEST(Expectations, AGapIsAPartitionsLongestOutage) {
    const lab::Run run = run_with({{{1, 0.2}, {5, 0.4}}, {}, {{5, 3}}});
    EXPECT_EQ(judged("expect gap p50 < 0.5s", run).measured, "0.40 s");
    EXPECT_TRUE(judged("expect gap p50 < 0.5s", run).met);
    EXPECT_FALSE(judged("expect gap < 3s", run).met);
    EXPECT_TRUE(judged("expect longest gap <= 3s", run).met);
}

TEST(Expectations, CountsCoverAllPartitions) {
    const lab::Run run = run_with({{}, {}});
    EXPECT_TRUE(judged("expect acknowledged = 180", run).met);
    EXPECT_FALSE(judged("expect acknowledged > 180", run).met);
    EXPECT_TRUE(judged("expect lost = 0", run).met);
}

TEST(Expectations, ThePlacementMustHaveBeenCounted) {
    lab::Run run;
    EXPECT_FALSE(judged("expect replica spread <= 1", run).met);
    run.placement = {.replica_spread = 1, .leader_spread = 2, .under_replicated = 0};
    EXPECT_TRUE(judged("expect replica spread <= 1", run).met);
    EXPECT_FALSE(judged("expect leader spread <= 1", run).met);
    EXPECT_TRUE(judged("expect under-replicated = 0", run).met);
}

TEST(Expectations, ALeaderThatReturnsAfterAGapHasNotChanged) {
    lab::Run run = run_with({{}, {}});
    run.partitions[0].leaderships = {{.leader = -1}, {.leader = 1}, {.leader = -1}, {.leader = 1}};
    EXPECT_TRUE(judged("expect leader changes = 0", run).met);
    run.partitions[1].leaderships = {{.leader = 1}, {.leader = -1}, {.leader = 2}, {.leader = 1}};
    EXPECT_EQ(judged("expect leader changes = 0", run).measured, "2");
}

TEST(Scenario, AMachineFreezesUntilTheHealOrForATime) {
    const Scenario s = parsed("freeze the machine of the leader\nfreeze the machine of it for 2s");
    EXPECT_EQ(s.instructions.at(0).verb, Verb::freeze_machine);
    EXPECT_EQ(s.instructions.at(0).seconds, 0);
    EXPECT_EQ(s.instructions.at(1).seconds, 2);
}

TEST(Scenario, FailsOverOnceAndOnlyToAStandby) {
    EXPECT_TRUE(parsed("standby\nkill all\nfail over").standby);
    EXPECT_THAT(parse_error("kill all\nfail over"), HasSubstr("needs `standby`"));
    EXPECT_THAT(parse_error("standby\nfail over\nfail over"), HasSubstr("only one standby"));
    EXPECT_THAT(parse_error("standby\ntransactions\nload 1s"), HasSubstr("can't be combined"));
}

TEST(Scenario, StepsOfTheBucketNeedOne) {
    EXPECT_TRUE(parsed("bucket\ndisconnect the bucket\nwait until tiered, at most 5s").bucket);
    for (const char* step :
         {"disconnect the bucket", "wait until tiered", "back up the cluster", "backups\nload 1s"})
        EXPECT_THAT(parse_error(step), HasSubstr("`bucket`"));
    EXPECT_FALSE(parsed("bucket\nwait until tiered").uses_balancer());
}

TEST(Scenario, RestoresOnceAndOnlyAfterABackup) {
    const std::string steps = "bucket\nback up the cluster\nrestore the cluster\n";
    EXPECT_TRUE(parsed(steps).replaces_cluster());
    EXPECT_THAT(parse_error("bucket\nrestore the cluster"), HasSubstr("no backup"));
    EXPECT_THAT(parse_error(steps + "restore the cluster"), HasSubstr("only once"));
    EXPECT_THAT(parse_error("transactions\n" + steps), HasSubstr("can't be combined"));
}

TEST(Expectations, AnUnmeasuredExpectationIsMissed) {
    lab::Run run;
    EXPECT_FALSE(judged("expect gap < 1s", run).met);
    EXPECT_FALSE(judged("expect latency p99 < 1s", run).met);
    EXPECT_EQ(judged("expect latency p99 < 1s", run).measured, "nothing was acknowledged");
    EXPECT_FALSE(judged("expect not copied < 5", run).met);
    EXPECT_FALSE(judged("expect recovery < 1s", run).met);
    run.faults.push_back({.fault = "kill leader", .recovered_seconds = -1});
    EXPECT_EQ(judged("expect recovery < 1s", run).measured,
              "not all replicas came back in sync after `kill leader`");
    run.faults[0].recovered_seconds = 0.5;
    run.whole.p99_ms = 12;
    EXPECT_TRUE(judged("expect recovery < 1s", run).met);
    EXPECT_EQ(judged("expect latency p99 < 1s", run).measured, "12 ms");
}

}  // namespace
}  // namespace lab
