// Fetches with isolation.level=read_committed.
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/list_offsets.h"
#include "tests/node/transactional.h"

namespace tests {
namespace {

using Partition = kafka::FetchResponse::PartitionData;
using Aborted = std::vector<kafka::FetchResponse::AbortedTransaction>;
using Values = std::vector<std::string>;

class CommittedTest : public NodeTest {
  protected:
    void put(const std::string& value) {
        const auto batch = batch_of({value});
        client().call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
    }
    static kafka::FetchRequest committed(int64_t offset, int32_t max_wait_ms = 0) {
        auto request = fetch("t", 0, offset, max_wait_ms);
        request.isolation_level = 1;
        return request;
    }
    Partition read(const kafka::FetchRequest& request) {
        return client().call<kafka::FetchResponse>(request, 12).responses.at(0).partitions.at(0);
    }
    int64_t offset_at(int64_t timestamp, int8_t isolation) {
        kafka::ListOffsetsRequest request;
        request.replica_id = -1;
        request.isolation_level = isolation;
        auto& topic = request.topics.emplace_back();
        topic.name = "t";
        topic.partitions.push_back({.partition_index = 0, .timestamp = timestamp});
        const auto got = client().call<kafka::ListOffsetsResponse>(request, 7);
        return got.topics.at(0).partitions.at(0).offset;
    }
    auto producer_state() {
        kafka::DescribeProducersRequest request;
        request.topics = {{.name = "t", .partition_indexes = {0}}};
        const auto got = client().call<kafka::DescribeProducersResponse>(request, 0);
        return got.topics.at(0).partitions.at(0).active_producers.at(0);
    }
};

TEST_F(CommittedTest, AnOpenTransactionHoldsBackCommittedReadersOnly) {
    create_topic("t");
    Transactional producer(client());
    producer.put("a");
    put("b");

    const auto all = read(fetch("t", 0, 0));
    EXPECT_EQ(values_in(all.records->bytes()), (Values{"a", "b"}));
    EXPECT_EQ(all.last_stable_offset, 0);
    EXPECT_FALSE(all.aborted_transactions);
    const auto none = read(committed(0));
    EXPECT_EQ(none.records->size(), 0u);
    EXPECT_EQ(none.high_watermark, 2);
    EXPECT_EQ(none.last_stable_offset, 0);
    EXPECT_EQ(none.aborted_transactions, Aborted{});

    EXPECT_EQ(offset_at(-1, 0), 2);
    EXPECT_EQ(offset_at(-1, 1), 0);
    EXPECT_EQ(offset_at(0, 0), 0);
    EXPECT_EQ(offset_at(0, 1), -1);
    EXPECT_EQ(producer_state().current_txn_start_offset, 0);
    EXPECT_EQ(producer_state().coordinator_epoch, -1);

    Peer waiting = connect();
    const auto id = waiting.send(committed(0, 20'000), 12);
    const auto first = producer.id.value;
    producer.end(false);
    const auto got = waiting.receive<kafka::FetchResponse>(id, 12).responses[0].partitions[0];
    EXPECT_EQ(got.last_stable_offset, 3);
    EXPECT_EQ(got.aborted_transactions, (Aborted{{first, 0}}));
    EXPECT_EQ(offset_at(-1, 1), 3);
    EXPECT_EQ(producer_state().current_txn_start_offset, -1);
    EXPECT_GE(producer_state().coordinator_epoch, 0);
}

TEST_F(CommittedTest, AbortedTransactionsAreReportedAfterARestart) {
    create_topic("t");
    Transactional producer(client());
    const auto first = producer.id.value;
    producer.put("a");
    producer.end(false);
    producer.put("b");
    producer.end(true);
    // Waits until the commit is recorded as complete; otherwise the start repeats its marker.
    const Transactional successor(client());
    stop();
    start();  // the aborted transaction now comes from the store
    const auto got = read(committed(0));
    EXPECT_EQ(got.aborted_transactions, (Aborted{{first, 0}}));
    EXPECT_EQ(got.last_stable_offset, 4);
    EXPECT_EQ(read(committed(2)).aborted_transactions, Aborted{});
}

}  // namespace
}  // namespace tests
