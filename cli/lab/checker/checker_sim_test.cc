// Correct histories pass, and each way to go wrong is called by its name, by seed.
// Replay: `checker_sim --seeds 4711..4711`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "cli/lab/checker/checker.h"
#include "cli/lab/sim/corruptions.h"
#include "cli/lab/sim/fake_queue.h"
#include "cli/lab/sim/fake_run.h"
#include "cli/lab/sim/fake_transactions.h"
#include "common/base/sim/seed_tests.h"

namespace lab {
namespace {

constexpr uint64_t usual_seeds = 200;

base::Result<Report> checked(const std::vector<Event>& events) {
    Checker checker;
    for (const Event& e : events) RETURN_IF_ERROR(checker.add(e));
    return checker.finish();
}

std::string text(const Report& report) {
    std::string out;
    for (const Finding& f : report.findings.kept())
        out += "\n  " + std::string(name_of(f.anomaly).name) + " in " +
               report.partition(f.partition) + " at " + std::to_string(f.offset) + " " + f.detail;
    return out;
}

using MakeRun = std::vector<Event> (*)(uint64_t seed);

void expect_to_pass(MakeRun make_run) {
    base::sim::expect_each(base::sim::seeds_or(usual_seeds), [&](uint64_t seed) -> std::string {
        const auto report = checked(make_run(seed));
        if (!report.ok()) return base::message(report.status());
        return report->good() ? "" : text(*report);
    });
}

TEST(CheckerSim, ACorrectRunPasses) { expect_to_pass(sim::fake_run); }
TEST(CheckerSim, CorrectTransactionsPass) { expect_to_pass(sim::fake_transactions); }
TEST(CheckerSim, ACorrectQueuePasses) { expect_to_pass(sim::fake_queue); }

/// Empty if it is found, called by its name, and nothing else is made of it.
std::string caught(const sim::Corruption& corruption, const std::vector<Event>& events) {
    const auto report = checked(events);
    if (!report.ok()) return base::message(report.status());
    if (report->findings.count(corruption.caught_as) == 0) return "not caught" + text(*report);
    std::set<Anomaly> expected(corruption.may_follow.begin(), corruption.may_follow.end());
    expected.insert(corruption.caught_as);
    for (const Finding& f : report->findings.kept())
        if (!expected.contains(f.anomaly)) return "more than expected" + text(*report);
    return "";
}

void expect_caught(MakeRun make_run, const std::vector<sim::Corruption>& corruptions) {
    std::map<std::string_view, uint64_t> planted;
    base::sim::expect_each(base::sim::seeds_or(usual_seeds), [&](uint64_t seed) -> std::string {
        const auto good = make_run(seed);
        for (const sim::Corruption& corruption : corruptions) {
            std::mt19937_64 random(seed);
            auto events = good;
            if (!corruption.plant(events, random)) continue;
            ++planted[corruption.name];
            if (const std::string wrong = caught(corruption, events); !wrong.empty())
                return std::string(corruption.name) + ": " + wrong;
        }
        return "";
    });
    if (base::sim::seeds_asked()) return;
    for (const sim::Corruption& corruption : corruptions)
        EXPECT_GT(planted[corruption.name], usual_seeds / 4) << corruption.name;
}

TEST(CheckerSim, EveryCorruptionIsCalledByItsName) {
    expect_caught(sim::fake_run, sim::corruptions());
}
TEST(CheckerSim, EveryCorruptionOfTransactionsIsCalledByItsName) {
    expect_caught(sim::fake_transactions, sim::transaction_corruptions());
}
TEST(CheckerSim, EveryCorruptionOfAQueueIsCalledByItsName) {
    expect_caught(sim::fake_queue, sim::queue_corruptions());
}

TEST(CheckerSim, WhatWasRemovedOnPurposeIsExempt) {
    const auto lose = std::ranges::find(sim::corruptions(), std::string_view("lose the beginning"),
                                        &sim::Corruption::name);
    base::sim::expect_each(base::sim::seeds_or(usual_seeds), [&](uint64_t seed) -> std::string {
        std::mt19937_64 random(seed);
        auto events = sim::fake_run(seed);
        if (!lose->plant(events, random)) return "";
        Event removed = *std::ranges::find_if(
            events, [](const Event& e) { return e.op == Op::drained && e.offset > 0; });
        removed.op = Op::removed;
        events.push_back(removed);
        const auto report = checked(events);
        if (!report.ok()) return base::message(report.status());
        if (!report->good()) return text(*report);
        return report->partitions[removed.partition].exempt > 0 ? "" : "nothing is exempt";
    });
}

TEST(CheckerSim, ThereIsACorruptionForEveryAnomaly) {
    std::set<Anomaly> planted;
    for (const auto* corruptions :
         {&sim::corruptions(), &sim::transaction_corruptions(), &sim::queue_corruptions()})
        for (const sim::Corruption& corruption : *corruptions) planted.insert(corruption.caught_as);
    EXPECT_EQ(planted.size(), anomaly_names.size());
}

}  // namespace
}  // namespace lab
