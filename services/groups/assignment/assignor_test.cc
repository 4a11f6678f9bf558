#include "services/groups/assignment/assignor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>
#include <string>

namespace groups::assignment {
namespace {

using testing::Each;
using testing::ElementsAre;
using testing::SizeIs;

base::TopicId numbered_topic(uint64_t number) { return {.hi = 1, .lo = number}; }

/// An input that owns its strings.
struct Subscribers {
    std::deque<std::string> names;
    Input input;

    explicit Subscribers(const std::vector<int32_t>& partition_counts) {
        for (size_t i = 0; i < partition_counts.size(); ++i)
            input.partition_counts[numbered_topic(i)] = partition_counts[i];
    }
    Member& add(const std::vector<uint64_t>& topics) {
        auto& member = input.members.emplace_back();
        member.id = names.emplace_back(std::to_string(10'000 + names.size()));
        for (const auto topic : topics) member.topics.push_back(numbered_topic(topic));
        return member;
    }
    Member& add_to_all() {
        auto& member = add({});
        for (const auto& [id, count] : input.partition_counts) member.topics.push_back(id);
        return member;
    }
    void adopt(const Output& output) {
        for (size_t i = 0; i < output.size(); ++i) input.members[i].previous = output[i];
    }
};

std::vector<size_t> loads_of(const Output& output) {
    std::vector<size_t> loads;
    for (const auto& partitions : output) loads.push_back(partitions.size());
    return loads;
}

bool subscribes_to(const Member& member, const base::TopicId& topic) {
    return std::binary_search(member.topics.begin(), member.topics.end(), topic);
}

/// How many partitions members lose.
size_t revocations(const Input& input, const Output& output) {
    size_t count = 0;
    for (size_t i = 0; i < output.size(); ++i)
        for (const auto& partition : input.members[i].previous)
            if (!has(output[i], partition)) ++count;
    return count;
}

/// Checks that exactly the subscribed partitions are assigned, and only to subscribers. Returns how
/// many members each has.
std::vector<size_t> owner_counts(const Input& input, const Output& output) {
    EXPECT_EQ(output.size(), input.members.size());
    std::map<base::TopicPartition, size_t> owners;
    for (const auto& member : input.members)
        for (const auto& topic : member.topics)
            for (int32_t index = 0; index < input.partition_counts.at(topic); ++index)
                owners[{topic, index}] = 0;
    for (size_t i = 0; i < output.size(); ++i) {
        EXPECT_EQ(output[i], sorted_set(output[i]));
        for (const auto& partition : output[i]) {
            EXPECT_TRUE(subscribes_to(input.members[i], partition.topic));
            ++owners.at(partition);
        }
    }
    std::vector<size_t> counts;
    for (const auto& [partition, count] : owners) counts.push_back(count);
    EXPECT_THAT(counts, Each(testing::Gt(0u)));
    return counts;
}

/// Whether a chain of moves leads from a member to one that has at least two partitions fewer.
bool can_be_more_even(const Input& input, const Output& output) {
    for (size_t source = 0; source < output.size(); ++source) {
        std::vector<size_t> reached{source};
        for (size_t next = 0; next < reached.size(); ++next)
            for (const auto& partition : output[reached[next]])
                for (size_t to = 0; to < output.size(); ++to) {
                    if (!subscribes_to(input.members[to], partition.topic)) continue;
                    if (output[to].size() + 2 <= output[source].size()) return true;
                    if (std::ranges::count(reached, to) == 0) reached.push_back(to);
                }
    }
    return false;
}

/// A group whose previous target is arbitrary, but gives no partition to two members.
Subscribers random_subscribers(std::mt19937& random, bool same_topics) {
    std::vector<int32_t> counts(1 + random() % 5);
    for (auto& count : counts) count = static_cast<int32_t>(random() % 12);
    Subscribers group(counts);
    for (size_t left = 1 + random() % 9; left > 0; --left) {
        std::vector<uint64_t> topics;
        for (uint64_t topic = 0; topic < counts.size(); ++topic)
            if (same_topics || random() % 2 == 0) topics.push_back(topic);
        group.add(topics).heartbeat_due_ms = static_cast<int64_t>(random() % 5000);
    }
    auto& members = group.input.members;
    const size_t choices = 1 + random() % (members.size() + 2);
    for (uint64_t topic = 0; topic < counts.size(); ++topic)
        for (int32_t index = 0; index < counts[topic]; ++index)
            if (const size_t owner = random() % choices; owner < members.size())
                members[owner].previous.push_back({numbered_topic(topic), index});
    return group;
}

constexpr unsigned assignor_seeds = 400;

TEST(UniformAssignor, IsAsEvenAsPossibleAndKeepsItsOwnResult) {
    for (unsigned seed = 0; seed < assignor_seeds; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 random(seed);
        auto group = random_subscribers(random, seed % 4 == 0);
        const auto output = uniform(group.input);
        EXPECT_THAT(owner_counts(group.input, output), Each(1u));
        EXPECT_FALSE(can_be_more_even(group.input, output));
        group.adopt(output);
        EXPECT_EQ(uniform(group.input), output);
    }
}

/// The fewest revocations of an even assignment, if all members subscribe to the same topics.
size_t min_revocations(const Input& input) {
    size_t total = 0;
    for (const auto& [id, count] : input.partition_counts) total += static_cast<size_t>(count);
    const size_t quota = total / input.members.size();
    size_t extra = total % input.members.size();
    size_t count = 0;
    for (const auto& member : input.members) {
        if (member.previous.size() <= quota) continue;
        count += member.previous.size() - quota;
        if (extra > 0) --extra, --count;
    }
    return count;
}

TEST(UniformAssignor, MovesTheFewestPartitionsIfSubscriptionsAreEqual) {
    for (unsigned seed = 0; seed < assignor_seeds; ++seed) {
        std::mt19937 random(seed);
        const auto group = random_subscribers(random, true);
        EXPECT_EQ(revocations(group.input, uniform(group.input)), min_revocations(group.input))
            << "seed " << seed;
    }
}

TEST(UniformAssignor, TakesFromTheMembersThatHeartbeatFirst) {
    Subscribers group({12});
    for (const int64_t due_ms : {4000, 100, 3000, 200}) group.add({0}).heartbeat_due_ms = due_ms;
    group.adopt(uniform(group.input));
    group.add({0});
    EXPECT_THAT(loads_of(uniform(group.input)), ElementsAre(3, 2, 3, 2, 2));
}

TEST(UniformAssignor, PassesPartitionsThroughAChain) {
    Subscribers group({3, 3});
    group.add({0}).previous = {
        {numbered_topic(0), 0}, {numbered_topic(0), 1}, {numbered_topic(0), 2}};
    group.add({0, 1}).previous = {{numbered_topic(1), 0}, {numbered_topic(1), 1}};
    group.add({1}).previous = {{numbered_topic(1), 2}};
    EXPECT_THAT(uniform(group.input), Each(SizeIs(2)));
}

TEST(UniformAssignor, GivesANewMemberAShareOfEachTopic) {
    Subscribers group({4, 4});
    group.add_to_all();
    group.adopt(uniform(group.input));
    group.add_to_all();
    EXPECT_EQ(uniform(group.input)[1], (PartitionSet{{numbered_topic(0), 2},
                                                     {numbered_topic(0), 3},
                                                     {numbered_topic(1), 2},
                                                     {numbered_topic(1), 3}}));
}

TEST(Assignors, DropPartitionsThatNoLongerExist) {
    Subscribers group({1});
    group.add({0}).previous = {{numbered_topic(0), 5}, {numbered_topic(7), 0}};
    for (const auto assign : {uniform, range, simple}) {
        EXPECT_THAT(assign(group.input), ElementsAre(PartitionSet{{numbered_topic(0), 0}}));
        EXPECT_THAT(assign({}), ElementsAre());
    }
}

TEST(UniformAssignor, SpreadsTenThousandPartitionsOfOneMemberOverAThousand) {
    for (const bool same_topics : {true, false}) {
        Subscribers group(std::vector<int32_t>(40, 250));
        group.add_to_all();
        group.adopt(uniform(group.input));
        std::mt19937 random(1);
        while (group.input.members.size() < 1000) {
            auto& topics = group.add_to_all().topics;
            if (!same_topics) std::erase_if(topics, [&](const auto&) { return random() % 2 == 0; });
        }
        const auto output = uniform(group.input);
        EXPECT_THAT(output, Each(SizeIs(10)));
        EXPECT_EQ(revocations(group.input, output), 9990u);
    }
}

TEST(RangeAssignor, GivesTheRemainderToTheFirstMembers) {
    Subscribers group({7});
    for (int i = 0; i < 3; ++i) group.add({0});
    const auto output = range(group.input);
    EXPECT_THAT(loads_of(output), ElementsAre(3, 2, 2));
    EXPECT_EQ(output[1], (PartitionSet{{numbered_topic(0), 3}, {numbered_topic(0), 4}}));
}

TEST(RangeAssignor, AssignsEqualNumbersOfEqualTopicsToOneMember) {
    for (unsigned seed = 0; seed < assignor_seeds; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 random(seed);
        auto group = random_subscribers(random, false);
        const auto twin = numbered_topic(99);
        group.input.partition_counts[twin] = group.input.partition_counts.at(numbered_topic(0));
        for (auto& member : group.input.members)
            if (subscribes_to(member, numbered_topic(0))) member.topics.push_back(twin);
        const auto output = range(group.input);
        EXPECT_THAT(owner_counts(group.input, output), Each(1u));
        for (const auto& partitions : output)
            for (int32_t index = 0; index < group.input.partition_counts.at(twin); ++index)
                EXPECT_EQ(has(partitions, {twin, index}),
                          has(partitions, {numbered_topic(0), index}));
    }
}

TEST(RangeAssignor, OrdersStaticMembersFirstAndByInstanceId) {
    Subscribers group({3});
    group.add({0});
    group.add({0}).instance_id = "z";
    group.add({0}).instance_id = "y";
    const auto only = [](int32_t index) { return PartitionSet{{numbered_topic(0), index}}; };
    EXPECT_THAT(range(group.input), ElementsAre(only(2), only(1), only(0)));
}

TEST(SimpleAssignor, GivesEveryMemberWorkAndKeepsItsOwnResult) {
    for (unsigned seed = 0; seed < assignor_seeds; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 random(seed);
        auto group = random_subscribers(random, false);
        const auto output = simple(group.input);
        owner_counts(group.input, output);
        for (size_t i = 0; i < output.size(); ++i) {
            const bool could_have_work = std::ranges::any_of(
                group.input.members[i].topics,
                [&](const auto& topic) { return group.input.partition_counts.at(topic) > 0; });
            EXPECT_EQ(!output[i].empty(), could_have_work);
        }
        group.adopt(output);
        EXPECT_EQ(simple(group.input), output);
    }
}

TEST(SimpleAssignor, StaysEvenWhileMembersJoinAndLeave) {
    for (const int32_t partitions : {1, 2, 3, 5, 8, 13}) {
        std::mt19937 random(1);
        Subscribers group({partitions});
        auto& members = group.input.members;
        for (int step = 0; step < 100; ++step) {
            if (members.size() < 2 || random() % 3 > 0) group.add({0});
            else members.erase(members.begin() + static_cast<ptrdiff_t>(random() % members.size()));
            const auto output = simple(group.input);
            const auto count = static_cast<size_t>(partitions);
            EXPECT_THAT(owner_counts(group.input, output),
                        Each((members.size() + count - 1) / count));
            const auto [min, max] = std::ranges::minmax(loads_of(output));
            EXPECT_LE(max, min + 1);
            group.adopt(output);
        }
    }
}

TEST(SimpleAssignor, MovesTheFewestPartitionsWhileNoneIsShared) {
    for (unsigned seed = 0; seed < assignor_seeds; ++seed) {
        std::mt19937 random(seed);
        auto group = random_subscribers(random, true);
        group.input.partition_counts.begin()->second += 9;
        EXPECT_EQ(revocations(group.input, simple(group.input)), min_revocations(group.input))
            << "seed " << seed;
    }
}

}  // namespace
}  // namespace groups::assignment
