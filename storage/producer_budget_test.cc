#include "storage/producer_budget.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "storage/producers.h"

namespace storage {
namespace {

class ProducersWithinBudget : public testing::Test {
  protected:
    static constexpr int64_t room = 5'000;  // in producers

    ProducersWithinBudget() { limit_to(room); }
    ~ProducersWithinBudget() override { budget().reset(ProducerBudget::unlimited); }

    static ProducerBudget& budget() { return ProducerBudget::of_process(); }
    static void limit_to(int64_t producers) {
        budget().reset(producers * ProducerBudget::bytes_per_producer);
    }

    /// Appends one record. The clock and the offsets advance by one.
    void write(Producers& to, int64_t id, int32_t sequence = 0, bool transactional = false) {
        ++now_;
        to.record({{id}, 0, sequence, sequence, transactional},
                  {sequence, sequence, now_, now_, now_}, now_);
    }
    void write_once_each(Producers& to, int64_t first, int64_t end) {
        for (int64_t id = first; id < end; ++id) write(to, id);
    }
    static int64_t count_known(const Producers& producers, int64_t first, int64_t end) {
        return std::ranges::count_if(std::views::iota(first, end),
                                     [&](int64_t id) { return producers.states().contains({id}); });
    }

    base::TimestampMs now_ = 0;
};

TEST_F(ProducersWithinBudget, NoneIsForgottenWhileThereIsRoom) {
    Producers producers;
    write_once_each(producers, 0, room * 4 / 5);
    EXPECT_EQ(producers.states().size(), room * 4 / 5);
    EXPECT_EQ(budget().newest_forgotten(), -1);
}

TEST_F(ProducersWithinBudget, AFloodStaysWithinItAndKeepsItsNewest) {
    std::vector<Producers> partitions(5);
    constexpr int64_t end = 6'000;
    for (int64_t id = 0; id < end; ++id) {
        for (Producers& one : partitions) write(one, id);
        ASSERT_LE(budget().used(), budget().size());
    }
    for (const Producers& one : partitions) EXPECT_EQ(count_known(one, end - 600, end), 600);
    EXPECT_GT(budget().newest_forgotten(), now_ / 2);
}

TEST_F(ProducersWithinBudget, AFloodSparesActiveProducersOpenTransactionsAndSmallerPartitions) {
    Producers flooded;
    Producers quiet;
    write_once_each(quiet, 0, 500);
    write(flooded, 0, 0, true);
    write(flooded, 1);
    for (int32_t round = 1; round <= 20; ++round) {
        write_once_each(flooded, round * 1000L, (round + 1) * 1000L);
        write(quiet, 500 + round);
        quiet.expire(now_, 1'000'000);
        const auto retry = flooded.check({{1}, 0, round - 1, round - 1});
        ASSERT_TRUE(retry.ok() && retry->has_value()) << round;
        write(flooded, 1, round);
    }
    EXPECT_EQ(quiet.states().size(), 520);
    EXPECT_EQ(flooded.states().at({0}).current_transaction_start, flooded.first_open());
}

TEST_F(ProducersWithinBudget, AnIdlePartitionGivesUpRoomToAnother) {
    Producers idle;
    Producers busy;
    write_once_each(idle, 0, room);
    for (int64_t round = 0; round < 30; ++round) {
        write_once_each(busy, round * 300, (round + 1) * 300);
        idle.expire(now_, 1'000'000);
    }
    EXPECT_GT(busy.states().size(), room * 2 / 5);
}

TEST_F(ProducersWithinBudget, TransactionsThatHaveEndedCountToo) {
    Producers producers;
    for (int64_t id = 0; id < 3 * room; ++id) {
        ++now_;
        producers.record_marker({.producer = {id}, .producer_epoch = 1}, now_, now_);
    }
    EXPECT_LE(producers.states().size(), room);
    EXPECT_EQ(budget().newest_forgotten(), -1) << "none of them had a batch to retry";
}

TEST_F(ProducersWithinBudget, ASnapshotFromALargerBudgetKeepsItsNewest) {
    const std::string stored = [&] {
        Producers producers;
        write_once_each(producers, 0, 4'000);
        return producers.serialize();
    }();
    limit_to(1'000);
    Producers loaded = *Producers::parse(stored);
    loaded.fit_budget();
    EXPECT_LE(loaded.states().size(), 800);
    EXPECT_EQ(count_known(loaded, 3'500, 4'000), 500);

    // The time of the start does not make them look recent.
    loaded.touch(now_ += 1'000'000);
    write_once_each(loaded, 4'000, 4'300);
    EXPECT_GT(budget().newest_forgotten(), 3'000);
    EXPECT_LT(budget().newest_forgotten(), 4'000);
}

TEST_F(ProducersWithinBudget, ASnapshotCountsNothingAndAClosedLogFreesItsRoom) {
    {
        Producers producers;
        write_once_each(producers, 0, 100);
        Producers snapshot = producers;
        EXPECT_EQ(budget().used(), 100 * ProducerBudget::bytes_per_producer);
        snapshot = std::move(producers);
        EXPECT_EQ(budget().used(), 100 * ProducerBudget::bytes_per_producer);
    }
    EXPECT_EQ(budget().used(), 0);
}

}  // namespace
}  // namespace storage
