#include "storage/producer_states.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace storage {
namespace {

using SeenById = std::map<int64_t, base::TimestampMs>;

void expect_states(const ProducerStates& states, const SeenById& expected) {
    std::vector<SeenById::value_type> found;
    for (const auto& [id, state] : states) found.emplace_back(id.value, state.seen);
    EXPECT_TRUE(std::ranges::equal(found, expected));
    EXPECT_EQ(states.size(), expected.size());
    for (const auto& [id, seen] : expected) ASSERT_EQ(states.at({id}).seen, seen);
}

TEST(ProducerStates, BehavesLikeAMapAndItsCopiesDoNotChange) {
    std::mt19937 random(1);
    ProducerStates states;
    SeenById model;
    for (int round = 0; round < 30; ++round) {
        const ProducerStates copy = states;
        const SeenById model_of_copy = model;
        for (int i = 0; i < 500; ++i) {
            const auto id = static_cast<int64_t>(random() % 5000);
            ASSERT_EQ(states.contains({id}), model.contains(id));
            states[{id}].seen = model[id] = static_cast<int64_t>(random() % 100);
        }
        if (round % 7 == 6) {
            const int64_t below = round == 20 ? 100 : 80;
            states.erase_some(states.size(), [&](const auto& one) { return one.seen < below; });
            std::erase_if(model, [&](const auto& one) { return one.second < below; });
        }
        expect_states(states, model);
        expect_states(copy, model_of_copy);
    }
}

TEST(ProducerStates, ErasingExaminesABoundedPartAndContinuesFromThere) {
    constexpr size_t limit = 2 * ProducerStates::max_chunk_size;
    ProducerStates states;
    for (size_t id = 0; id < 4 * limit; ++id)
        states[{static_cast<int64_t>(id)}].seen = id < limit ? 1 : 0;
    for (const size_t left : {4, 3, 2, 1, 1}) {
        states.erase_some(limit, [](const auto& one) { return one.seen == 0; });
        EXPECT_EQ(states.size(), left * limit);
    }
}

TEST(ProducerStates, AChangeAfterACopyUnsharesOneChunk) {
    ProducerStates states;
    for (int64_t id = 0; id < 1000; ++id) states[{id}];
    const ProducerStates copy = states;
    states[{300}].seen = 1;
    size_t unshared = 0;
    states.each_unshared(copy, [&](const auto&) { ++unshared; });
    EXPECT_EQ(unshared, ProducerStates::max_chunk_size);
}

}  // namespace
}  // namespace storage
