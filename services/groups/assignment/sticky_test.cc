#include "services/groups/assignment/sticky.h"

#include <gmock/gmock.h>

#include <array>
#include <map>
#include <random>
#include <set>

namespace groups::assignment {
namespace {

using streams::Role;
using testing::ElementsAre;

PartitionSet tasks_of(std::string_view subtopology, int32_t count, Role role = Role::active) {
    PartitionSet tasks;
    for (int32_t i = 0; i < count; ++i) tasks.push_back({streams::packed_id(subtopology, role), i});
    return tasks;
}

TEST(Tasks, KeepTheirSubtopologyInEachRole) {
    for (const std::string id : {"", "0", "subtopology-1", "ÿÿÿÿÿÿÿ!"})
        for (const Role role : {Role::active, Role::standby, Role::warmup}) {
            const streams::Task task = in_role(tasks_of(id, 1, Role::warmup).front(), role);
            EXPECT_EQ(streams::subtopology_of(task), id);
            EXPECT_EQ(streams::role_of(task), role);
        }
}

TEST(Sticky, TheStandbyTakesOverFromAMemberThatHasLeft) {
    const auto active = tasks_of("0", 3), standby = tasks_of("0", 3, Role::standby);
    const auto out =
        sticky({.stateful = active,
                .members = {{"a", {active[0], standby[1]}}, {"b", {active[1], standby[2]}}}});
    EXPECT_THAT(out, ElementsAre(ElementsAre(active[0]), ElementsAre(active[1], active[2])));
}

TEST(Sticky, ARestartedApplicationFindsItsStateOnDisk) {
    const auto tasks = tasks_of("0", 2);
    const auto out =
        sticky({.stateful = tasks, .members = {{"a", {}, {tasks[1]}}, {"b", {}, {tasks[0]}}}});
    EXPECT_THAT(out, ElementsAre(ElementsAre(tasks[1]), ElementsAre(tasks[0])));
}

void expect_valid(const TaskInput& input, const Output& out) {
    std::set<std::pair<std::string_view, streams::Task>> in_process;
    std::set<std::string_view> processes;
    std::set<size_t> active_counts;
    std::map<streams::Task, size_t> owners;
    for (size_t i = 0; i < out.size(); ++i) {
        processes.insert(input.members[i].process);
        size_t active = 0;
        for (const auto& task : out[i]) {
            EXPECT_TRUE(
                in_process.emplace(input.members[i].process, in_role(task, Role::active)).second);
            active += streams::role_of(task) == Role::active ? 1 : 0;
            ++owners[task];
        }
        active_counts.insert(active);
    }
    EXPECT_LE(*active_counts.rbegin() - *active_counts.begin(), 1U);
    const size_t standbys =
        std::min(static_cast<size_t>(input.standby_replicas), processes.size() - 1);
    std::map<streams::Task, size_t> expected;
    for (const auto& task : input.stateless) expected[task] = 1;
    for (const auto& task : input.stateful) {
        expected[task] = 1;
        if (standbys > 0) expected[in_role(task, Role::standby)] = standbys;
    }
    EXPECT_EQ(owners, expected);
}

TEST(Sticky, StaysBalancedAndValidWhileMembersComeAndGo) {
    constexpr std::array processes{"a", "b", "c", "d"};
    std::mt19937 random(1);
    TaskInput input{.members = {{"a"}}};
    for (int round = 0; round < 2000; ++round) {
        if (round % 20 == 0) {
            input.stateful = tasks_of("0", static_cast<int32_t>(random() % 12));
            input.stateless = tasks_of("1", static_cast<int32_t>(random() % 12));
            input.standby_replicas = static_cast<int32_t>(random() % 3);
        }
        if (random() % 12 < input.members.size() - 1)
            input.members.erase(input.members.begin() +
                                static_cast<ptrdiff_t>(random() % input.members.size()));
        else input.members.push_back({processes[random() % processes.size()]});
        const Output out = sticky(input);
        expect_valid(input, out);
        for (size_t i = 0; i < out.size(); ++i) input.members[i].previous = out[i];
        const Output again = sticky(input);
        for (size_t i = 0; i < out.size(); ++i)
            for (const auto& task : out[i])
                ASSERT_TRUE(streams::role_of(task) != Role::active || has(again[i], task)) << round;
    }
}

}  // namespace
}  // namespace groups::assignment
