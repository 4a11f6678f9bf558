#include "storage/producers.h"

#include <gtest/gtest.h>

#include <limits>

namespace storage {
namespace {

using kafka::ErrorCode;
constexpr int32_t most = std::numeric_limits<int32_t>::max();

Producers::Claim claim(int32_t first, int32_t last, int16_t epoch = 0) {
    return {.id = {7}, .epoch = epoch, .first_sequence = first, .last_sequence = last};
}

ProducerBatch batch(const Producers::Claim& c, base::Offset first) {
    return {c.first_sequence, c.last_sequence, first, first + 1, 1000 + first};
}

/// Batches of two records, from sequence 0 on.
Producers after(int batches) {
    Producers p;
    for (int i = 0; i < batches; ++i) {
        const auto c = claim(2 * i, 2 * i + 1);
        p.record(c, batch(c, 2 * i));
    }
    return p;
}

ErrorCode verdict(const Producers& p, const Producers::Claim& c) {
    const auto done = p.check(c);
    return done.ok() ? ErrorCode::none : done.error().code;
}

TEST(Producers, AnUnknownProducerMayBeginAnywhere) {
    EXPECT_EQ(verdict(Producers(), claim(41, 42)), ErrorCode::none);
}

TEST(Producers, AnUnknownProducerOfVersion2BeginsWithZero) {
    const auto code = [](int32_t first) {
        const auto done = Producers().check(claim(first, first), Sequences::checked_from_zero);
        return done.ok() ? ErrorCode::none : done.error().code;
    };
    EXPECT_EQ(code(0), ErrorCode::none);
    EXPECT_EQ(code(1), ErrorCode::out_of_order_sequence_number);
}

TEST(Producers, OfTwoSequencesTheShorterWayTellsWhichIsLater) {
    EXPECT_TRUE(is_later_sequence(35, 0));
    EXPECT_FALSE(is_later_sequence(0, 35));
    EXPECT_FALSE(is_later_sequence(35, 35));
    EXPECT_TRUE(is_later_sequence(0, most));
    EXPECT_FALSE(is_later_sequence(most, 0));
}

/// Two commits of offsets with one record each are no retry of each other.
TEST(Producers, SequencesOfCoordinatorsDoNotCountButEpochsDo) {
    const Producers p = after(1);
    for (const auto& next : {claim(0, 1), claim(9, 9), claim(5, 5, 1)}) {
        const auto done = p.check(next, Sequences::unchecked);
        ASSERT_TRUE(done.ok());
        EXPECT_FALSE(done->has_value());
    }
    Producers newer;
    newer.record(claim(0, 0, 3), batch(claim(0, 0, 3), 0));
    EXPECT_EQ(newer.check(claim(0, 0, 2), Sequences::unchecked).error().code,
              ErrorCode::invalid_producer_epoch);
}

TEST(Producers, TheNextSequenceIsAccepted) {
    EXPECT_EQ(verdict(after(3), claim(6, 9)), ErrorCode::none);
    EXPECT_EQ(verdict(after(3), claim(7, 9)), ErrorCode::out_of_order_sequence_number);
    EXPECT_EQ(verdict(after(3), claim(5, 6)), ErrorCode::out_of_order_sequence_number);
}

TEST(Producers, SequencesBeginAnewAfterTheLargest) {
    Producers p;
    const auto c = claim(most - 1, most);
    p.record(c, batch(c, 0));
    EXPECT_EQ(verdict(p, claim(0, 1)), ErrorCode::none);
    EXPECT_EQ(verdict(p, claim(1, 2)), ErrorCode::out_of_order_sequence_number);
}

TEST(Producers, ARetryOfTheLastFiveGetsItsOffsets) {
    const Producers p = after(7);
    for (int i = 2; i < 7; ++i) {
        const auto found = p.check(claim(2 * i, 2 * i + 1));
        ASSERT_TRUE(found.ok() && found->has_value()) << i;
        EXPECT_EQ((**found).first_offset, 2 * i);
    }
    EXPECT_EQ(verdict(p, claim(2, 3)), ErrorCode::out_of_order_sequence_number) << "the sixth";
    EXPECT_EQ(verdict(p, claim(12, 12)), ErrorCode::out_of_order_sequence_number)
        << "the same first, another last";
}

TEST(Producers, EpochsFence) {
    Producers p = after(2);
    EXPECT_EQ(verdict(p, claim(1, 1, 1)), ErrorCode::out_of_order_sequence_number);
    EXPECT_EQ(verdict(p, claim(0, 0, 1)), ErrorCode::none);
    const auto c = claim(0, 0, 1);
    p.record(c, batch(c, 4));
    EXPECT_EQ(verdict(p, claim(4, 5, 0)), ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(verdict(p, claim(2, 3, 0)), ErrorCode::invalid_producer_epoch) << "not even a retry";
    EXPECT_EQ(p.states().at({7}).batches.size(), 1u) << "a new epoch clears the five";
}

Producers::Claim transactional(int32_t first, int16_t epoch = 0) {
    auto c = claim(first, first + 1, epoch);
    c.transactional = true;
    return c;
}

kafka::TransactionMarker marker(int16_t epoch, int32_t coordinator_epoch = 3) {
    return {.producer = {7}, .producer_epoch = epoch, .coordinator_epoch = coordinator_epoch};
}

ErrorCode verdict(const Producers& p, const kafka::TransactionMarker& m, int16_t version) {
    const auto refused = p.refuse(m, version);
    return refused ? refused->code : ErrorCode::none;
}

/// A transaction of epoch 5 that began at offset 10.
Producers in_transaction() {
    Producers p;
    const auto c = transactional(0, 5);
    p.record(c, batch(c, 10));
    return p;
}

TEST(Producers, OutsideOfItsOpenTransactionAProducerIsRefused) {
    Producers p = in_transaction();
    EXPECT_EQ(p.first_open(), 10);
    EXPECT_EQ(verdict(p, claim(2, 2, 5)), ErrorCode::invalid_txn_state);
    EXPECT_EQ(verdict(p, claim(0, 0, 6)), ErrorCode::invalid_txn_state) << "nor with a new epoch";
    EXPECT_EQ(p.record_marker(marker(5), 1012), 10);
    EXPECT_EQ(p.states().at({7}).current_transaction_start, -1);
    EXPECT_GT(p.first_open(), 1'000'000);
    EXPECT_EQ(verdict(p, claim(2, 2, 5)), ErrorCode::none) << "the same epoch goes on counting";
}

base::Offset duplicate_at(const Producers& p, const Producers::Claim& c) {
    const auto earlier = p.check(c);
    return earlier.ok() ? earlier->value_or(ProducerBatch{}).first_offset : -1;
}

TEST(Producers, ABatchOfAnEndedTransactionIsNoDuplicateOfANewOne) {
    Producers p = in_transaction();
    EXPECT_EQ(duplicate_at(p, transactional(0, 5)), 10);
    p.record_marker(marker(5), 1012);
    EXPECT_EQ(verdict(p, transactional(0, 5)), ErrorCode::unknown_producer_id);

    const auto next = transactional(2, 5);
    p.record(next, batch(next, 13));
    EXPECT_EQ(verdict(p, transactional(0, 5)), ErrorCode::unknown_producer_id);
    EXPECT_EQ(duplicate_at(p, next), 13);
}

TEST(Producers, AMarkerOfTheOldVersionsNeedsAnEpochThatIsNotOlder) {
    for (const int16_t version : {0, 1}) {
        const Producers p = in_transaction();
        EXPECT_EQ(verdict(p, marker(4), version), ErrorCode::invalid_producer_epoch);
        EXPECT_EQ(verdict(p, marker(5), version), ErrorCode::none);
        EXPECT_EQ(verdict(p, marker(6), version), ErrorCode::none);
    }
}

/// KIP-890: a late one of the transaction before would end this one. KAFKA-19999: one comes again
/// whose answer was lost, and is no error.
TEST(Producers, AMarkerOfVersion2NeedsANewerEpoch) {
    Producers p = in_transaction();
    EXPECT_EQ(verdict(p, marker(5), 2), ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(verdict(p, marker(6), 2), ErrorCode::none);
    p.record_marker(marker(6), 1012);
    EXPECT_EQ(verdict(p, marker(6), 2), ErrorCode::none)
        << "its answer was lost, so it comes again";
    EXPECT_EQ(p.record_marker(marker(6), 1013), -1);
    EXPECT_EQ(verdict(p, claim(2, 2, 6)), ErrorCode::out_of_order_sequence_number);
    EXPECT_EQ(verdict(p, transactional(0, 6)), ErrorCode::none) << "sequences begin anew";
}

TEST(Producers, TheLastEpochCanStillBeEnded) {
    Producers p;
    const auto c = transactional(0, std::numeric_limits<int16_t>::max());
    p.record(c, batch(c, 10));
    EXPECT_EQ(verdict(p, marker(std::numeric_limits<int16_t>::max()), 2), ErrorCode::none);
}

TEST(Producers, AnOlderCoordinatorIsFenced) {
    Producers p = in_transaction();
    EXPECT_EQ(verdict(p, marker(6, 0), 2), ErrorCode::none) << "none is known yet";
    p.record_marker(marker(6, 3), 1012);
    EXPECT_EQ(verdict(p, marker(7, 2), 2), ErrorCode::transaction_coordinator_fenced);
    EXPECT_EQ(verdict(p, marker(7, 3), 2), ErrorCode::none);
    EXPECT_EQ(verdict(p, marker(7, 4), 2), ErrorCode::none);
}

/// KAFKA-9144: else an older coordinator would be believed again.
TEST(Producers, AMarkerWithoutRecordsCountsAsALifeSign) {
    Producers p;
    EXPECT_EQ(p.record_marker(marker(2), 1000, 90'000), -1);
    EXPECT_EQ(p.states().at({7}).epoch, 2);
    p.expire(90'500, 1000);
    EXPECT_EQ(verdict(p, marker(3, 2), 2), ErrorCode::transaction_coordinator_fenced);
}

TEST(Producers, TheOldestOpenTransactionIsKnownWhicheverEndsFirst) {
    Producers p;
    for (const int64_t id : {1, 2, 3}) {
        auto c = transactional(0);
        c.id = {id};
        p.record(c, batch(c, 10 * id));
    }
    const auto end = [&](int64_t id) { p.record_marker({{id}, 0, 0, true}, 0); };
    end(2);
    EXPECT_EQ(p.first_open(), 10);
    end(1);
    EXPECT_EQ(Producers::parse(p.serialize())->first_open(), 30);
    EXPECT_EQ(p.first_open(), 30);
}

TEST(Producers, ExpireByTheLastWriteNotByOldTimestamps) {
    Producers p;
    const auto c = claim(0, 1);
    p.record(c, batch(c, 0), 90'000);
    p.expire(90'500, 1000);
    EXPECT_EQ(p.states().size(), 1u);
    p.expire(91'000, 1000);
    EXPECT_TRUE(p.states().empty());
}

TEST(Producers, OpenTransactionsDoNotExpire) {
    Producers p;
    auto c = claim(0, 1);
    c.transactional = true;
    p.record(c, batch(c, 0), 0);
    p.expire(1'000'000'000, 1000);
    EXPECT_EQ(p.states().size(), 1u);
}

TEST(Producers, SurviveSerialization) {
    Producers p = after(9);
    Producers::Claim other{.id = {3}, .epoch = 4, .first_sequence = 0, .last_sequence = 0};
    p.record(other, batch(other, 100));
    const std::string text = p.serialize();
    const auto back = Producers::parse(text);
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(back->serialize(), text);
    EXPECT_EQ(back->states().at({3}).epoch, 4);
}

TEST(Producers, TheFormatIsTheOldOneUntilAMarkerComes) {
    Producers p = in_transaction();
    EXPECT_EQ(p.format(), 1);
    p.record_marker(marker(6, 23), 1012);
    EXPECT_EQ(p.format(), 2);
    const auto back = Producers::parse(p.serialize());
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(back->states().at({7}).coordinator_epoch, 23);
    EXPECT_EQ(back->serialize(), p.serialize());
}

TEST(Producers, EveryFlippedBitAndEveryPrefixIsFound) {
    const std::string text = after(2).serialize();
    for (size_t i = 0; i < text.size(); ++i) {
        EXPECT_FALSE(Producers::parse(text.substr(0, i)).ok()) << i;
        std::string bad = text;
        bad[i] = static_cast<char>(bad[i] ^ 4);
        EXPECT_FALSE(Producers::parse(bad).ok()) << i;
    }
}

}  // namespace
}  // namespace storage
