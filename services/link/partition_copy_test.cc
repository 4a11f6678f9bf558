#include "services/link/partition_copy.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/kafka/records/builder.h"

namespace links {
namespace {

using base::CopyFailure;
using kafka::ErrorCode;
using Need = PartitionCopy::Need;

/// An append moves the end to `next_end`.
struct FakeCopyLog final : CopyLog {
    base::Offset start() const override { return start_offset; }
    base::Offset end() const override { return end_offset; }
    base::Offset high_watermark() const override { return std::min(end_offset, max_committed); }
    base::TimestampMs max_timestamp() const override { return newest; }
    storage::CopyPosition position() const override {
        if (checked) return {end_offset, 4};
        return {std::max(end_offset - 1, start_offset)};
    }
    void recheck() override { checked = false; }
    storage::CopyResult append(base::View batches, storage::Missed missed) override {
        if (error) return {.error = error};
        checked = true;
        extend(next_end, missed);
        return {batches.size()};
    }
    storage::CopyResult extend(base::Offset to, storage::Missed missed) override {
        end_offset = to;
        last_missed = missed;
        return {};
    }
    void follow_start(base::Offset to) override { start_offset = std::min(to, high_watermark()); }

    base::Offset start_offset = 0;
    base::Offset end_offset = 0;
    base::Offset next_end = 0;
    base::Offset max_committed = 1 << 30;
    base::TimestampMs newest = -1;
    bool checked = false;
    storage::Missed last_missed = storage::Missed::no;
    std::optional<storage::CopyError> error;
};

class LinkPartitionCopy : public testing::Test {
  protected:
    void begin(CopyRules rules = {}) {
        rules.source_topic_id = topic_id_;
        copy_.set_rules(rules);
        find_leader();
    }
    void find_leader() {
        ASSERT_EQ(need(), Need::leader);
        copy_.on_leader({.topic_id = topic_id_, .broker = {1}, .epoch = 5}, log_, now_);
    }
    Need need() const { return copy_.need(log_, now_); }
    base::Offset offset() const { return copy_.fetch_from(log_).offset; }
    void respond(const Fetched& fetched) {
        ASSERT_EQ(need(), Need::records);
        copy_.on_fetched(fetched, log_, now_, now_);
    }
    void records_up_to(base::Offset end, base::Offset source_end, base::Offset source_start = 0) {
        log_.next_end = end;
        respond({.high_watermark = source_end, .log_start = source_start, .records = bytes_});
    }
    void no_records(base::Offset source_end, base::Offset source_start = 0, bool empty = true) {
        respond({.high_watermark = source_end, .log_start = source_start, .empty_response = empty});
    }
    void offsets(const SourceOffsets& source) {
        ASSERT_EQ(need(), Need::offsets);
        copy_.on_offsets(source, log_, now_);
    }
    void out_of_range(base::Offset start, base::Offset end) {
        respond({ErrorCode::offset_out_of_range});
        offsets({end, start, start});
    }
    CopyFailed failure() const { return copy_.failure().value_or(CopyFailed{}); }

    const base::TopicId topic_id_ = base::Uuid::from_random(1, 2);
    const base::Bytes bytes_ = base::Bytes(10);
    base::InstantMs now_ = 1000;
    FakeCopyLog log_;
    PartitionCopy copy_;
};

TEST_F(LinkPartitionCopy, AnEmptyLogBeginsAtTheSourcesStartWithoutMissingAnything) {
    begin();
    out_of_range(100, 200);
    EXPECT_EQ(copy_.fetch_from(log_), (FetchFrom{100, 5, -1}));
    records_up_to(150, 200, 100);
    EXPECT_EQ(log_.last_missed, storage::Missed::no);
    EXPECT_EQ(log_.start(), 100);
    EXPECT_EQ(copy_.fetch_from(log_), (FetchFrom{150, 5, 4}));
    EXPECT_EQ(copy_.progress(log_, now_).missed_records, 0);
}

TEST_F(LinkPartitionCopy, AStartTimePastTheEndBeginsAtTheEnd) {
    begin({.start_timestamp = 5000, .follow_start = false});
    offsets({.end = 200, .start = 100, .at_start_timestamp = -1});
    EXPECT_EQ(offset(), 200);
    no_records(200, 100);
    EXPECT_EQ(log_.end(), 200);
    EXPECT_EQ(log_.start(), 200);
}

TEST_F(LinkPartitionCopy, AnIdlePartitionFollowsTheStartOnceItIsCommitted) {
    begin();
    log_.max_committed = 5;
    records_up_to(10, 10);
    no_records(10, 8);
    EXPECT_EQ(log_.start(), 5);
    log_.max_committed = 10;
    no_records(10, 8);
    EXPECT_EQ(log_.start(), 8);
}

TEST_F(LinkPartitionCopy, MissedRecordsStopItUntilSkippingIsAllowed) {
    begin();
    records_up_to(10, 10);
    out_of_range(25, 40);
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
    EXPECT_EQ(failure().offset, 10);
    EXPECT_EQ(need(), Need::nothing);
    copy_.restart();
    begin({.skip_missed = true});
    out_of_range(25, 40);
    EXPECT_EQ(copy_.fetch_from(log_), (FetchFrom{25, 5, -1}));
    records_up_to(30, 40, 25);
    EXPECT_EQ(log_.last_missed, storage::Missed::yes);
    records_up_to(40, 40, 25);
    EXPECT_EQ(log_.last_missed, storage::Missed::no);
    EXPECT_EQ(copy_.progress(log_, now_).missed_records, 15);
}

TEST_F(LinkPartitionCopy, APartitionThatWasCopiedWhileEmptyMissesRecordsToo) {
    begin();
    no_records(0);
    out_of_range(25, 40);
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
}

TEST_F(LinkPartitionCopy, ANewLeaderContinuesAtItsEndIfTheLastBatchIsDeleted) {
    log_.end_offset = 10;
    begin();
    EXPECT_EQ(offset(), 9);
    out_of_range(10, 12);
    EXPECT_EQ(offset(), 10);
    records_up_to(12, 12, 10);
    EXPECT_EQ(log_.last_missed, storage::Missed::no);
}

TEST_F(LinkPartitionCopy, ADivergingEpochStopsItAndNothingIsTrimmed) {
    begin();
    records_up_to(10, 10);
    respond({.high_watermark = 20, .log_start = 9, .diverges_at = 7});
    EXPECT_EQ(failure().reason, CopyFailure::diverged);
    EXPECT_EQ(failure().offset, 7);
    EXPECT_EQ(log_.start(), 0);
}

TEST_F(LinkPartitionCopy, AShorterSourceStopsItOnlyIfThatLasts) {
    begin();
    records_up_to(10, 10);
    for (const int64_t wait_ms : {int64_t{0}, PartitionCopy::confirm_ms}) {
        EXPECT_FALSE(copy_.failure());
        now_ += wait_ms;
        if (wait_ms > 0) find_leader();
        no_records(9, 9);
        offsets({9, 9, 9});
    }
    EXPECT_EQ(failure().reason, CopyFailure::diverged);
    EXPECT_EQ(log_.start(), 0);
}

TEST_F(LinkPartitionCopy, StaleMetadataIsRetriedButADeletedOrReplacedTopicStopsIt) {
    const SourceLeader replaced{.topic_id = base::Uuid::from_random(8, 9), .broker = {1}};
    for (const auto& gone : {SourceLeader{ErrorCode::unknown_topic_or_partition}, replaced}) {
        copy_.restart();
        begin();
        copy_.on_leader(gone, log_, now_);
        EXPECT_EQ(need(), Need::nothing);
        now_ += PartitionCopy::confirm_ms;
        find_leader();
        copy_.on_leader(gone, log_, now_);
        EXPECT_FALSE(copy_.failure());
        now_ += PartitionCopy::confirm_ms;
        copy_.on_leader(gone, log_, now_);
        EXPECT_EQ(failure().reason, CopyFailure::topic_deleted);
    }
}

TEST_F(LinkPartitionCopy, AfterAnErrorBothTheEpochAndTheLastBatchAreChecked) {
    begin();
    records_up_to(10, 10);
    for (int i = 0; i < 2; ++i) {
        respond({ErrorCode::not_leader_or_follower});
        EXPECT_NE(copy_.progress(log_, now_).error, "");
        EXPECT_EQ(need(), Need::nothing);
        now_ += 1000;
        find_leader();
        EXPECT_EQ(copy_.fetch_from(log_), (FetchFrom{9, 5, 4}));
    }
    out_of_range(0, 10);  // the source doesn't know that epoch
    now_ += 1000;
    find_leader();
    EXPECT_EQ(copy_.fetch_from(log_), (FetchFrom{9, 5, -1}));
}

TEST_F(LinkPartitionCopy, OnlyTheTailOfACompactedTopicIsSkippedAndOnlyAfterEmptyResponses) {
    begin();
    records_up_to(10, 20);
    const auto wait = [this](int responses, bool empty) {
        for (int i = 0; i < responses; ++i, now_ += 600) no_records(20, 0, empty);
        return log_.end();
    };
    EXPECT_EQ(wait(10, true), 10);
    copy_.set_rules({.compacted = true});
    records_up_to(11, 20);
    EXPECT_EQ(wait(2, true), 11);
    EXPECT_EQ(wait(10, false), 11);
    EXPECT_TRUE(copy_.is_starved());
    EXPECT_EQ(wait(1, true), 20);
}

TEST_F(LinkPartitionCopy, ACorruptBatchIsFetchedAgainButAnOldFormatStopsItAtOnce) {
    begin();
    log_.error = {storage::CopyError::Kind::corrupt, 0, "checksum"};
    records_up_to(10, 10);
    EXPECT_FALSE(copy_.failure());
    now_ += PartitionCopy::confirm_ms;
    find_leader();
    records_up_to(10, 10);
    EXPECT_EQ(failure().reason, CopyFailure::invalid_batch);
    copy_.restart();
    find_leader();
    log_.error = {storage::CopyError::Kind::old_format, 3, "format 1"};
    records_up_to(10, 10);
    EXPECT_EQ(failure().reason, CopyFailure::old_format);
    EXPECT_EQ(failure().offset, 3);
}

TEST_F(LinkPartitionCopy, IsCatchingUpFromALongLagUntilItReachesTheEnd) {
    begin();
    records_up_to(10, 100);
    EXPECT_FALSE(copy_.is_catching_up());
    now_ += PartitionCopy::catching_up_after_ms + 1;
    records_up_to(20, 100);
    EXPECT_TRUE(copy_.is_catching_up());
    records_up_to(100, 100);
    EXPECT_FALSE(copy_.is_catching_up());
}

TEST_F(LinkPartitionCopy, CountsUncommittedBytes) {
    begin();
    log_.max_committed = 0;
    records_up_to(10, 100);
    EXPECT_EQ(copy_.uncommitted_bytes(log_), 10U);
    records_up_to(20, 100);
    EXPECT_EQ(copy_.uncommitted_bytes(log_), 20U);
    log_.max_committed = 10;
    EXPECT_EQ(copy_.uncommitted_bytes(log_), 10U);
    log_.max_committed = 20;
    EXPECT_EQ(copy_.uncommitted_bytes(log_), 0U);
}

/// A compacted topic whose copy is complete up to offset 10.
class LinkCompactedCopy : public LinkPartitionCopy {
  protected:
    static constexpr int64_t retention_ms = 60'000;

    LinkCompactedCopy() {
        now_ = 10 * retention_ms;
        log_.end_offset = 10;
        log_.checked = true;
    }
    void begin_compacted(base::TimestampMs created_ms = 0) {
        begin({.compacted = true, .delete_retention_ms = retention_ms, .created_ms = created_ms});
    }
    /// Batches of one record each.
    void records_at(const std::vector<base::Offset>& offsets) {
        base::Bytes all;
        for (const base::Offset offset : offsets) {
            kafka::BatchBuilder builder({.compression = {}, .base_offset = offset});
            builder.add({.timestamp = 1});
            const base::Bytes batch = std::move(builder).build();
            all.insert(all.end(), batch.begin(), batch.end());
        }
        log_.next_end = offsets.back() + 1;
        respond({.high_watermark = 100, .log_start = 0, .records = all});
    }
};

TEST_F(LinkCompactedCopy, StopsAtAGapAfterAPauseBeyondTheRetentionOfTombstones) {
    begin_compacted();
    no_records(10);
    now_ += retention_ms;
    records_at({12});
    now_ += 1;
    records_at({12, 13, 14});
    EXPECT_EQ(log_.end(), 15);
    records_at({15, 17});
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
    EXPECT_EQ(failure().offset, 16);
    EXPECT_EQ(log_.end(), 15);
}

TEST_F(LinkCompactedCopy, ANewLeaderJudgesByTheNewestRecord) {
    begin_compacted();
    log_.newest = now_ - retention_ms;
    records_at({12});
    EXPECT_EQ(log_.end(), 13);
    log_.newest = now_ + 1;
    records_at({14});
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
}

TEST_F(LinkCompactedCopy, ANewLeaderContinuesARecentFirstCopy) {
    begin_compacted(now_ - retention_ms);
    records_at({12});
    EXPECT_EQ(log_.end(), 13);
}

TEST_F(LinkCompactedCopy, AnEmptyLogHasNothingToDelete) {
    log_.end_offset = 0;
    begin_compacted();
    records_at({12});
    records_at({20});
    EXPECT_EQ(log_.end(), 21);
}

TEST_F(LinkCompactedCopy, StopsAtARemovedTail) {
    begin_compacted();
    for (int i = 0; i < 3; ++i, now_ += 500) no_records(20);
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
    EXPECT_EQ(log_.end(), 10);
}

TEST_F(LinkCompactedCopy, ARaisedRetentionDoesNotHideEarlierRemovals) {
    begin({.compacted = true,
           .delete_retention_ms = 100 * retention_ms,
           .tombstones_since_ms = now_ - retention_ms});
    records_at({12});
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
}

TEST_F(LinkPartitionCopy, TheNextLeaderOfAnEmptyCopyMissesRecordsToo) {
    begin();
    EXPECT_FALSE(copy_.has_unrecorded_start(log_));
    no_records(0);
    EXPECT_TRUE(copy_.has_unrecorded_start(log_));
    copy_ = {};
    begin({.began_empty = true});
    out_of_range(25, 40);
    EXPECT_EQ(failure().reason, CopyFailure::records_missed);
}

}  // namespace
}  // namespace links
