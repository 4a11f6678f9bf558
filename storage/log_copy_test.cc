// A log that copies a partition of another cluster, and its cut-over.
#include <gtest/gtest.h>

#include "storage/cleaner/batches.h"
#include "storage/cleaner/gap.h"
#include "storage/cleaner/pass_fixture.h"

namespace storage {
namespace {

using cleaner::Entry;
using CopyFault = CopyError::Kind;

constexpr base::LeaderEpoch source_epoch = 50;

class LogCopyTest : public cleaner::PassTest {
  protected:
    /// Batches as the source has them.
    static base::Bytes at(base::Offset offset, const std::vector<Entry>& entries,
                          Options options = {}) {
        options.base_offset = offset;
        if (options.leader_epoch < 0) options.leader_epoch = source_epoch;
        return cleaner::batch_of(entries, options);
    }
    static base::Bytes marker_at(base::Offset offset, int64_t producer, bool committed,
                                 int16_t producer_epoch = 0) {
        auto bytes = kafka::build_marker({{producer}, producer_epoch, 9, committed}, now);
        kafka::BatchEditor(bytes).set_base_offset(offset);
        kafka::BatchEditor(bytes).set_leader_epoch(source_epoch);
        return bytes;
    }
    static Options idempotent(int64_t producer, int32_t sequence, int16_t producer_epoch = 0) {
        return {
            .producer_id = {producer}, .producer_epoch = producer_epoch, .base_sequence = sequence};
    }
    static base::Bytes joined(const std::vector<base::Bytes>& batches) {
        base::Bytes all;
        for (const auto& batch : batches) all.insert(all.end(), batch.begin(), batch.end());
        return all;
    }
    /// Changes a field that the checksum covers.
    template <class Int>
    static base::Bytes with(base::Bytes batch, size_t field, Int value) {
        base::store_be(batch.data() + field, value);
        kafka::BatchEditor(batch).update_crc();
        return batch;
    }

    CopyResult try_copy(const std::vector<base::Bytes>& batches, Missed missed = Missed::no) {
        auto bytes = joined(batches);
        return log->copy().append(bytes, missed, epoch, now);
    }
    void copy(const std::vector<base::Bytes>& batches, Missed missed = Missed::no) {
        const auto result = try_copy(batches, missed);
        if (result.error) FAIL() << result.error->message;
    }
    std::optional<CopyFault> fault(const std::vector<base::Bytes>& batches) {
        const auto result = try_copy(batches);
        return result.error ? std::optional(result.error->kind) : std::nullopt;
    }
    CopyPosition position() const { return log->copy().position(epoch); }
    void promote() {
        ASSERT_TRUE(log->copy().finish(epoch, now).ok());
        epochs.promotion = ++epoch;
        ASSERT_EQ(log->copy().set_epochs(epochs), base::ok());
        ASSERT_EQ(log->begin_epoch(epoch), base::ok());
    }
    void reverse(base::Offset offset) {
        epochs.reversal = ++epoch;
        epochs.reversal_offset = offset;
        ASSERT_EQ(log->copy().set_epochs(epochs), base::ok());
    }
    /// "to 4", "restart at 0" or "none".
    std::string reversal_cut() const {
        const auto cut = log->copy().reversal_cut();
        if (!cut) return "none";
        return (cut->restart ? "restart at " : "to ") + std::to_string(cut->to);
    }
    /// A restart, after which the metadata arrives.
    void restart() {
        crash();
        ASSERT_EQ(log->copy().set_epochs(epochs), base::ok());
    }
    std::unique_ptr<PartitionLog> replicate() {
        auto follower = open_follower();
        EXPECT_EQ(follower->copy().set_epochs(epochs), base::ok());
        EXPECT_EQ(follower->append_replicated(bytes_from(0), epoch, now), base::ok());
        return follower;
    }
    /// "new", "duplicate" or the error code.
    static std::string verdict(const Log& on, int64_t producer, int32_t sequence,
                               int16_t producer_epoch = 0) {
        const auto found = on.producers().check({{producer}, producer_epoch, sequence, sequence});
        if (!found.ok()) return std::to_string(static_cast<int>(found.error().code));
        return *found ? "duplicate" : "new";
    }
    std::vector<AbortedTransaction> aborted() const {
        return log->aborted(log->start(), log->end()).run().value();
    }

    CopyEpochs epochs;
};

TEST_F(LogCopyTest, KeepsEveryByteButTheLeaderEpoch) {
    config.max_message_bytes = 10;
    log->set_config(config);
    const std::vector<base::Bytes> batches{
        at(0, {{"a", "1"}, {"b", "1"}}, {.compression = {kafka::Codec::zstd}}),
        at(2, {{"c", std::string(500, 'x')}}, idempotent(7, 41)),
        at(3, {{"d", "1"}}, {.timestamp_type = kafka::TimestampType::log_append_time})};
    auto expected = batches;
    for (auto& batch : expected) kafka::BatchEditor(batch).set_leader_epoch(epoch);
    EXPECT_EQ(try_copy(batches).bytes, joined(batches).size());
    EXPECT_EQ(bytes_from(0), joined(expected));
    EXPECT_EQ(position(), (CopyPosition{4, source_epoch}));
}

TEST_F(LogCopyTest, IgnoresAnIncompleteLastBatch) {
    const auto second = at(1, {{"b", "1"}});
    copy({at(0, {{"a", "1"}})});
    for (auto end = second.begin(); end != second.end(); ++end) copy({{second.begin(), end}});
    copy({second, {second.begin(), second.begin() + 30}});
    EXPECT_EQ(content(), "0:a=1 1:b=1 ");
}

TEST_F(LogCopyTest, RecoveryFollowersAndTheCleanerAcceptACompactedSource) {
    namespace field = kafka::batch_field;
    const auto horizon =
        with(at(30, {{"b", {}}}), field::attributes, kafka::batch_attribute::delete_horizon);
    const auto empty_marker = at(
        41, {}, {.producer_id = {8}, .producer_epoch = 3, .transactional = true, .control = true});
    copy({with(at(5, {{"a", "1"}, {"b", "1"}}), field::last_offset_delta, int32_t{9}),
          at(20, {}, idempotent(7, 3)), horizon, empty_marker, at(42, {{"a", "2"}})});
    EXPECT_FALSE(log->copy().extend(60, Missed::no, epoch, now).error);
    EXPECT_EQ(position(), (CopyPosition{60, -1})) << "the source's epoch may change in a gap";
    const auto copied = bytes_from(0);
    crash();
    EXPECT_EQ(bytes_from(0), copied);
    EXPECT_EQ(bytes_of(*replicate(), 0, 60), copied);
    EXPECT_EQ(log->last_stable_offset(60), 60);
    EXPECT_EQ(log->find_record(7, 60), (NextRecord{30, true}));
    ASSERT_EQ(log->roll(now), base::ok());
    clean();
    EXPECT_EQ(content(42), "42:a=2 ");
    EXPECT_EQ(log->find_record(0, 60), (NextRecord{30, true})) << "the tombstone";
}

TEST_F(LogCopyTest, BeginsFarFromZeroAndInsideABatch) {
    constexpr base::Offset first = 1'000'000'000'000;
    config.segment_bytes = 1 << 20;
    log->set_config(config);
    copy({at(first, {{"a", "1"}, {"b", "1"}, {"b", "2"}})});
    EXPECT_LE(files().size(), 3U) << "the gap takes one segment";
    EXPECT_EQ(replicate()->end(), first + 3);
    crash();
    EXPECT_EQ(log->find_record(5'000'000'000, log->end()), (NextRecord{first, true}));
    ASSERT_EQ(log->roll(now), base::ok());
    clean();
    clean();
    ASSERT_EQ(log->advance_start(first + 1), base::ok());
    EXPECT_EQ(log->remove_deleted(log->end(), now).value(), 1U);
    crash();
    EXPECT_EQ(log->start(), first + 1);
    EXPECT_EQ(content(first + 1), "1000000000002:b=2 ");
}

TEST_F(LogCopyTest, StopsAtACorruptBatch) {
    auto flipped = at(1, {{"b", "1"}});
    flipped.back() ^= std::byte{1};
    const auto result = try_copy({at(0, {{"a", "1"}}), flipped, at(2, {{"c", "1"}})});
    EXPECT_EQ(result.error.value_or(CopyError()).kind, CopyFault::corrupt);
    EXPECT_EQ(result.bytes, log->size_bytes());
    kafka::BatchEditor(flipped).set_base_offset(9);
    EXPECT_EQ(fault({flipped}), CopyFault::corrupt);
    EXPECT_EQ(fault({at(1 << 20, {{"b", "1"}}), at(2, {{"c", "1"}})}), CopyFault::corrupt);
    EXPECT_EQ(fault({at(base::Offset{1} << 55, {{"b", "1"}})}), CopyFault::corrupt);
    EXPECT_EQ(fault({at(-1, {{"b", "1"}})}), CopyFault::corrupt);
    EXPECT_EQ(log->end(), 1) << "no gap was written";
}

TEST_F(LogCopyTest, StopsAtAnOldMessageFormat) {
    auto old = at(4, {{"b", "1"}});
    old[kafka::batch_field::magic] = std::byte{1};
    const auto error = try_copy({at(0, {{"a", "1"}}), old}).error.value_or(CopyError());
    EXPECT_EQ(error.kind, CopyFault::old_format);
    EXPECT_EQ(error.offset, 4);
    EXPECT_EQ(log->end(), 1);
}

TEST_F(LogCopyTest, AFullDiskPasses) {
    copy({at(0, {{"a", "1"}})});
    disk->set_capacity(0);
    EXPECT_EQ(fault({at(1, {{"b", "1"}})}), CopyFault::unavailable);
    disk->set_capacity(1 << 20);
    copy({at(1, {{"b", "1"}})});
    EXPECT_EQ(content(), "0:a=1 1:b=1 ");
}

TEST_F(LogCopyTest, ANewLeaderComparesItsLastBatchWithTheSource) {
    const auto last = at(1, {{"b", "1"}, {"c", "1"}});
    copy({at(0, {{"a", "1"}}), last});
    ++epoch;
    EXPECT_EQ(position(), (CopyPosition{2, -1}));
    const auto next = at(3, {{"d", "1"}}, {.leader_epoch = 51});
    EXPECT_EQ(fault({at(1, {{"b", "1"}, {"c", "2"}}), next}), CopyFault::diverged);
    EXPECT_EQ(fault({at(2, {{"c", "1"}}), next}), CopyFault::diverged);
    EXPECT_EQ(fault({at(1, {{"b", "1"}, {"c", "1"}, {"d", "1"}})}), CopyFault::diverged);
    EXPECT_EQ(position(), (CopyPosition{2, -1}));
    copy({last});
    EXPECT_EQ(position(), (CopyPosition{3, source_epoch}));
    log->copy().recheck();
    EXPECT_EQ(position().offset, 2);
    copy({last, next});
    EXPECT_EQ(position(), (CopyPosition{4, 51}));
    EXPECT_EQ(content(), "0:a=1 1:b=1 2:c=1 3:d=1 ");
}

TEST_F(LogCopyTest, CompactionAtTheSourceIsNoDivergence) {
    copy({at(0, {{"a", "1"}, {"b", "1"}}, in_transaction(0))});
    copy({at(0, {{"a", "1"}, {"b", "1"}}, idempotent(7, 0))});
    const auto thinned = [this](int64_t producer) {
        return with(at(0, {{"a", "1"}}, in_transaction(0, producer)),
                    kafka::batch_field::last_offset_delta, int32_t{1});
    };
    copy({thinned(7)});
    EXPECT_EQ(fault({thinned(8)}), CopyFault::diverged);
    const auto gap = cleaner::Gap(0, 9, 52).bytes();
    copy({{gap.begin(), gap.end()}});
    EXPECT_EQ(position(), (CopyPosition{9, 52}));
}

TEST_F(LogCopyTest, MissedRecordsAbortTheOpenTransactions) {
    copy({at(0, {{"a", "1"}}, in_transaction(0)), at(5, {{"b", "1"}})});
    EXPECT_EQ(log->last_stable_offset(6), 0) << "compaction leaves the marker";
    copy({at(9, {{"c", "1"}}, in_transaction(8)), marker_at(15, 7, true)}, Missed::yes);
    EXPECT_EQ(content(), "0:a=1 5:b=1 6!abort 9:c=1 15!commit ");
    EXPECT_EQ(log->last_stable_offset(16), 16);
}

TEST_F(LogCopyTest, ANewLeaderFinishesWithTheSameResult) {
    copy({at(0, {{"a", "1"}}, in_transaction(0, 8)), at(1, {{"b", "1"}}, in_transaction(0, 7)),
          at(2, {{"c", "1"}}, in_transaction(0, 9)), marker_at(3, 9, false)});
    const std::vector<AbortedTransaction> open{{{8}, 0, 5}, {{7}, 1, 4}};
    for (const base::Offset replicated : {4, 4, 5, 6}) {
        ASSERT_EQ(log->truncate_to(replicated), base::ok());
        crash();
        const auto end = log->copy().finish(++epoch, now).value();
        EXPECT_EQ(end.offset, 4);
        EXPECT_EQ(end.aborted, open);
        EXPECT_EQ(log->last_stable_offset(log->end()), 6);
    }
}

/// The source's producers 1, 2 and 3 would make this cluster's a duplicate, fenced or refused.
class PromotedLogTest : public LogCopyTest {
  protected:
    void SetUp() override {
        copy({at(0, {{"a", "1"}}, idempotent(1, 0)), at(1, {{"b", "1"}}, idempotent(1, 1)),
              at(2, {{"c", "1"}}, idempotent(2, 0, 6)), at(3, {{"d", "1"}}, in_transaction(0, 3)),
              marker_at(4, 3, true), at(5, {{"e", "1"}}, in_transaction(1, 3))});
        ASSERT_EQ(verdict(*log, 1, 0), "duplicate");
        ASSERT_EQ(verdict(*log, 2, 0), "47");
        ASSERT_TRUE(log->producers().refuse({{3}, 0, 0, true}, 1));
    }
    /// After producer 1 of this cluster has appended sequence 0.
    static void expect_only_own_producers(const Log& on) {
        EXPECT_EQ(verdict(on, 1, 0), "duplicate");
        EXPECT_EQ(verdict(on, 1, 1), "new");
        EXPECT_EQ(verdict(on, 2, 0), "new");
        EXPECT_EQ(on.producers().states().size(), 1U);
        EXPECT_EQ(on.last_stable_offset(on.end()), on.end());
    }
    void promote_and_append() {
        promote();
        append({{"f", "1"}}, idempotent(1, 0));
        ASSERT_EQ(content(5), "5:e=1 6!abort 7:f=1 ");
    }
};

TEST_F(PromotedLogTest, LeaderAndNewReplicaForgetTheSourcesProducers) {
    promote_and_append();
    expect_only_own_producers(*log);
    expect_only_own_producers(*replicate());
}

TEST_F(PromotedLogTest, AFollowerForgetsThemWhenItIsElected) {
    promote();
    const auto follower = replicate();
    ASSERT_EQ(follower->begin_epoch(epoch + 1), base::ok());
    EXPECT_TRUE(follower->producers().states().empty());
}

TEST_F(PromotedLogTest, TheyStayForgottenAfterTruncationAndCompaction) {
    promote_and_append();
    append({{"a", "2"}});
    append({{"b", "2"}}, idempotent(1, 1));
    ASSERT_EQ(log->truncate_to(9), base::ok());
    expect_only_own_producers(*log);
    ASSERT_EQ(log->roll(now), base::ok());
    clean();
    expect_only_own_producers(*replicate());
    restart();
    expect_only_own_producers(*log);
}

TEST_F(PromotedLogTest, TheyStayForgottenAfterPowerLosses) {
    config.segment_bytes = 1 << 20;  // no snapshot follows the promotion
    log->set_config(config);
    promote_and_append();
    sync();
    const auto running_disk = std::move(disk);
    const auto running_store = std::move(store);
    for (uint64_t seed = 0; seed < 20; ++seed) {
        SCOPED_TRACE(seed);
        log.reset();
        disk = running_disk->after_power_loss(seed);
        store = running_store->after_power_loss(seed);
        for (uint64_t round = 0; round < 3; ++round) {
            open();
            if (round != seed % 4) {  // else the broker dies before the metadata arrives
                ASSERT_EQ(log->copy().set_epochs(epochs), base::ok());
                expect_only_own_producers(*log);
                EXPECT_EQ(aborted(), (std::vector<AbortedTransaction>{{{3}, 5, 6}}));
            }
            log.reset();
            disk = disk->after_power_loss(seed + round);
            store = store->after_power_loss(seed + round);
        }
    }
}

TEST_F(PromotedLogTest, OwnProducersOutliveTheirRecords) {
    promote_and_append();
    ASSERT_EQ(log->roll(now), base::ok());
    append({{"g", "1"}});
    sync();
    ASSERT_EQ(log->advance_start(8), base::ok());
    ASSERT_GT(log->remove_deleted(log->end(), now).value(), 0U);
    restart();
    append({{"h", "1"}});
    expect_only_own_producers(*log);
}

TEST_F(PromotedLogTest, AnUncleanLeaderAbortsWhatIsStillOpen) {
    epochs.promotion = ++epoch;
    ASSERT_EQ(log->copy().set_epochs(epochs), base::ok());
    ASSERT_EQ(log->begin_epoch(++epoch), base::ok());
    append({{"f", "1"}}, idempotent(1, 0));
    EXPECT_EQ(content(5), "5:e=1 6!abort 7:f=1 ");
    expect_only_own_producers(*log);
    expect_only_own_producers(*replicate());
}

TEST_F(PromotedLogTest, AFormerLeaderForgetsWhatAnUncleanOneHadCopied) {
    promote();
    ASSERT_EQ(log->truncate_to(log->end()), base::ok());
    Options copied = idempotent(1, 0);
    copied.leader_epoch = epoch - 1;
    const auto own = at(8, {{"g", "1"}}, {.leader_epoch = ++epoch});
    ASSERT_EQ(log->append_replicated(joined({at(7, {{"f", "1"}}, copied), own}), epoch, now),
              base::ok());
    EXPECT_EQ(verdict(*log, 1, 0), "new");
    restart();
    EXPECT_EQ(verdict(*log, 1, 0), "new");
}

TEST_F(PromotedLogTest, AReversalLeavesOpenTransactionsToTheNewSource) {
    config.cleanup_compact = false;
    log->set_config(config);
    promote_and_append();
    reverse(6);
    ASSERT_EQ(reversal_cut(), "to 6");
    ASSERT_EQ(log->truncate_to(6), base::ok());
    ASSERT_EQ(log->begin_epoch(epoch), base::ok());
    copy({marker_at(6, 3, true)});
    EXPECT_EQ(content(5), "5:e=1 6!commit ");
}

TEST_F(LogCopyTest, AReversalCutsOnlyOnce) {
    config.cleanup_compact = false;
    log->set_config(config);
    for (const char* key : {"a", "b", "c"}) append({{key, "1"}});
    reverse(1);
    restart();
    ASSERT_EQ(reversal_cut(), "to 1");
    ASSERT_EQ(log->truncate_to(1), base::ok());
    copy({at(1, {{"x", "1"}}), at(2, {{"y", "1"}})});
    restart();
    EXPECT_EQ(reversal_cut(), "none");
    ASSERT_EQ(log->advance_start(3), base::ok());
    restart();
    ASSERT_EQ(log->last_epoch(), -1);
    EXPECT_EQ(reversal_cut(), "none");
}

TEST_F(LogCopyTest, AReversalEmptiesALogThatStartsPastTheCut) {
    config.cleanup_compact = false;
    for (const char* key : {"a", "b"}) append({{key, "1"}});
    ASSERT_EQ(log->advance_start(2), base::ok());
    crash();
    ASSERT_EQ(log->last_epoch(), -1);
    reverse(1);
    ASSERT_EQ(log->checkpoint(2), base::ok());
    restart();
    EXPECT_EQ(reversal_cut(), "restart at 0");
}

TEST_F(LogCopyTest, AReversalEmptiesALogThatMayBeCompactedPastTheCut) {
    for (const char* value : {"1", "2", "3", "4"}) append({{"a", value}});
    reverse(4);
    EXPECT_EQ(reversal_cut(), "none");
    reverse(2);
    EXPECT_EQ(reversal_cut(), "to 2");
    reverse(1);
    EXPECT_EQ(reversal_cut(), "restart at 0");
}

TEST_F(LogCopyTest, TheOldRecordsOfATableShareASegment) {
    config.segment_bytes = 1 << 20;
    config.segment_ms = 1000;
    log->set_config(config);
    const auto copy_at = [this](base::Offset offset, base::TimestampMs timestamp) {
        Options options;
        options.base_offset = offset;
        copy({cleaner::batch_of({{"a", "1"}}, options, timestamp)});
    };
    for (int64_t i = 0; i < 20; ++i) copy_at(2 * i, 5000 * i);
    EXPECT_EQ(files().size(), 1U);
    copy_at(40, now);
    EXPECT_GT(files().size(), 1U);
}

}  // namespace
}  // namespace storage
