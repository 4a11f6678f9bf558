#include "common/kafka/records/batch.h"
#include "services/groups/coordinator_fixture.h"

namespace groups {
namespace {

constexpr int64_t refused_as_unstable = -100 - static_cast<int>(ErrorCode::unstable_offset_commit);

/// Offsets of t-0 that producers commit in transactions, and the transactions' markers.
class CoordinatorTransactionsTest : public CoordinatorTest {
  protected:
    CoordinatorTransactionsTest() { shards.settle(); }

    void commit_in(int64_t producer, int64_t offset, int16_t epoch = 0) {
        kafka::TxnOffsetCommitRequest request;
        request.group_id = "g";
        request.producer_id = producer;
        request.producer_epoch = epoch;
        request.topics.push_back(
            {.name = "t", .topic_id = {7, 1}, .partitions = {{.committed_offset = offset}}});
        coordinators->commit(shards.at(0), request, client(5), into(committed));
    }
    ErrorCode outcome() { return committed.value().topics.at(0).partitions.at(0).error_code; }
    void end(int64_t producer, bool commit, int16_t epoch = 0) {
        marked.reset();
        coordinators->end_transaction(shards.at(0), 0,
                                      {.producer = {producer},
                                       .producer_epoch = epoch,
                                       .coordinator_epoch = 1,
                                       .committed = commit},
                                      0, into(marked));
    }
    int64_t stable_offset() {
        std::optional<kafka::OffsetFetchResponse> response;
        kafka::OffsetFetchRequest request;
        request.require_stable = true;
        request.groups.emplace_back().group_id = "g";
        request.groups[0].topics->push_back(
            {.name = "t", .topic_id = {}, .partition_indexes = {0}});
        coordinators->fetch(shards.at(0), request, into(response));
        const auto& p = response->groups.at(0).topics.at(0).partitions.at(0);
        return p.error_code == ErrorCode::none ? p.committed_offset
                                               : -100 - static_cast<int>(p.error_code);
    }
    /// The log's batches, as stored in its segment.
    std::vector<base::Bytes> batches() {
        std::vector<base::Bytes> out;
        const auto read = partition->log().read(0, partition->log().end(), 1 << 20, true);
        for (const auto& slice : read->slices) {
            base::Bytes bytes(slice.size);
            CHECK(slice.file->read_at(slice.position, bytes).ok());
            for (base::View rest = bytes; const auto batch = kafka::take_batch(rest);)
                out.emplace_back(batch->bytes().begin(), batch->bytes().end());
        }
        return out;
    }

    std::optional<kafka::TxnOffsetCommitResponse> committed;
    std::optional<ErrorCode> marked;
};

TEST_F(CoordinatorTransactionsTest, OffsetsAndMarkersAreWrittenAsInKafka) {
    commit_in(5, 42, 3);
    end(5, true, 3);
    EXPECT_FALSE(committed || marked) << "before they are durable";
    shards.settle();
    EXPECT_EQ(outcome(), ErrorCode::none);
    EXPECT_EQ(marked, ErrorCode::none);
    EXPECT_EQ(stable_offset(), 42);
    const auto written = batches();
    ASSERT_EQ(written.size(), 2u);
    const kafka::BatchView offsets(written[0]);
    EXPECT_TRUE(offsets.transactional() && !offsets.control());
    EXPECT_EQ(offsets.producer_id(), base::ProducerId{5});
    EXPECT_EQ(offsets.producer_epoch(), 3);
    EXPECT_EQ(offsets.base_sequence(), 0);
    const auto marker = kafka::parse_marker(kafka::BatchView(written[1]));
    EXPECT_EQ(marker, (kafka::TransactionMarker{{5}, 3, 1, true}));
}

// KAFKA-15784: otherwise a marker could land between the producer's verification and its offsets.
TEST_F(CoordinatorTransactionsTest, OffsetsAreAppendedWithinTheCall) {
    commit_in(5, 42);
    EXPECT_EQ(partition->log().end(), 1);
    shards.settle();
    EXPECT_EQ(outcome(), ErrorCode::none);
}

TEST_F(CoordinatorTransactionsTest, EachProducersOffsetsGetASeparateBatch) {
    std::optional<kafka::OffsetCommitResponse> response;
    coordinators->commit(shards.at(0), commit_request(1), client(8), into(response));
    commit_in(5, 2);
    commit_in(6, 3);
    shards.settle();
    const auto written = batches();
    ASSERT_EQ(written.size(), 3u);
    EXPECT_FALSE(kafka::BatchView(written[0]).has_producer());
    EXPECT_EQ(kafka::BatchView(written[1]).producer_id(), base::ProducerId{5});
    EXPECT_EQ(kafka::BatchView(written[2]).producer_id(), base::ProducerId{6});
    EXPECT_EQ(fetched(), 1);
}

TEST_F(CoordinatorTransactionsTest, TheNextLeaderEndsATransactionThatWasOpen) {
    commit(1, {7, 1});
    commit_in(5, 42);
    commit_in(6, 43);
    shards.settle();
    fail_over(1);
    EXPECT_EQ(fetched(), 1);
    EXPECT_EQ(stable_offset(), refused_as_unstable);
    end(6, false);
    shards.settle();
    EXPECT_EQ(stable_offset(), refused_as_unstable);
    end(5, true);
    shards.settle();
    EXPECT_EQ(stable_offset(), 42);
    fail_over(2);
    EXPECT_EQ(stable_offset(), 42);
}

TEST_F(CoordinatorTransactionsTest, ARejectedAppendChangesNothing) {
    commit_in(5, 42, 3);
    shards.settle();
    end(5, true, 2);
    shards.settle();
    EXPECT_EQ(marked, ErrorCode::invalid_producer_epoch);
    commit_in(5, 43, 2);
    shards.settle();
    EXPECT_EQ(outcome(), ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(stable_offset(), refused_as_unstable);
    end(5, true, 3);
    shards.settle();
    EXPECT_EQ(stable_offset(), 42);
}

TEST_F(CoordinatorTransactionsTest, AMarkerNeedsALeaderThatHasLoadedThePartition) {
    commit_in(5, 42);
    shards.settle();
    coordinators->remove(0);
    end(5, true);
    EXPECT_EQ(marked, ErrorCode::not_leader_or_follower);
    serve(0);
    end(5, true);
    EXPECT_EQ(marked, ErrorCode::not_leader_or_follower);
    shards.settle();
    end(5, true);
    shards.settle();
    EXPECT_EQ(marked, ErrorCode::none);
    EXPECT_EQ(stable_offset(), 42);
}

}  // namespace
}  // namespace groups
