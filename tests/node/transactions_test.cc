#include "common/kafka/messages/incremental_alter_configs.h"
#include "common/kafka/messages/write_txn_markers.h"
#include "tests/node/transactional.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class TransactionsTest : public NodeTest {
  protected:
    TransactionsTest() { create_topic("t", 2); }

    /// The values that a read_committed fetch returns, including those of aborted records.
    std::vector<std::string> stable(int32_t partition, int64_t from, size_t records) {
        auto request = fetch("t", partition, from, 5000);
        request.isolation_level = 1;
        std::vector<std::string> values;
        for (int i = 0; i < 100 && values.size() < records; ++i) {
            const auto response = client().call<kafka::FetchResponse>(request, 12);
            const auto& got = response.responses.at(0).partitions.at(0);
            if (got.records) values = data_in(got.records->bytes());
        }
        return values;
    }
    static std::vector<std::string> data_in(base::View batches) {
        std::vector<std::string> values;
        while (const auto batch = kafka::take_batch(batches)) {
            if (batch->control()) continue;
            kafka::RecordReader reader(*batch, batch->records());
            while (reader.next()) values.emplace_back(base::as_text(*reader.record().value));
        }
        return values;
    }

    Transactional producer{client()};
};

TEST_F(TransactionsTest, ANewClientsPartitionsAreAddedByItsRecords) {
    EXPECT_EQ(producer.put("a", 12), ErrorCode::none);
    EXPECT_EQ(producer.put("b", 12), ErrorCode::none);
    EXPECT_EQ(producer.end(true, 5), ErrorCode::none);
    EXPECT_EQ(stable(0, 0, 2), (std::vector<std::string>{"a", "b"}));
    EXPECT_EQ(producer.put("c", 12), ErrorCode::none) << "the next transaction";
    EXPECT_EQ(producer.end(false, 5), ErrorCode::none);
}

/// Flink's committer uses the writer's producer id and epoch on a separate connection.
TEST_F(TransactionsTest, AConnectionOlderThanTheWritersMayCommit) {
    auto newer = connect();
    Transactional writer(newer);
    EXPECT_EQ(writer.add(0), ErrorCode::none);
    EXPECT_EQ(writer.put("a", 9), ErrorCode::none);
    producer.id = writer.id;
    producer.epoch = writer.epoch;
    EXPECT_EQ(producer.end(true, 3), ErrorCode::none);
    EXPECT_EQ(stable(0, 0, 1), (std::vector<std::string>{"a"}));
}

TEST_F(TransactionsTest, AnOlderClientsPartitionsMustBeInItsTransaction) {
    EXPECT_EQ(producer.put("a", 9), ErrorCode::invalid_txn_state);
    EXPECT_EQ(producer.put("a", 11), ErrorCode::transaction_abortable) << "it has none yet";
    EXPECT_EQ(producer.add(1), ErrorCode::none);
    EXPECT_EQ(producer.put("a", 9), ErrorCode::invalid_txn_state);
    EXPECT_EQ(producer.put("a", 11), ErrorCode::transaction_abortable);
    EXPECT_EQ(producer.put("a", 9, 1), ErrorCode::none);
    EXPECT_EQ(producer.end(true, 1), ErrorCode::none);
    EXPECT_EQ(stable(1, 0, 1), (std::vector<std::string>{"a"}));
    EXPECT_EQ(producer.add(1), ErrorCode::none);
    EXPECT_EQ(producer.put("b", 9, 1), ErrorCode::none) << "the next one, with the same epoch";
    EXPECT_EQ(producer.end(true, 1), ErrorCode::none);
    EXPECT_EQ(stable(1, 2, 1), (std::vector<std::string>{"b"}));
}

/// Sets the cluster-wide default, as Kafka's tools do.
TEST_F(TransactionsTest, VerificationMayEndAtRunTime) {
    EXPECT_EQ(producer.put("a", 9), ErrorCode::invalid_txn_state);
    constexpr int8_t of_brokers = 4;
    kafka::IncrementalAlterConfigsRequest request;
    request.resources.push_back(
        {of_brokers, "", {{"transaction.partition.verification.enable", 0, "false"}}});
    const auto done = client().call<kafka::IncrementalAlterConfigsResponse>(request, 1);
    EXPECT_EQ(done.responses.at(0).error_code, ErrorCode::none);
    EXPECT_EQ(producer.put("a", 9), ErrorCode::none);
}

TEST_F(TransactionsTest, AFencedProducerWritesNothing) {
    const auto old = producer.epoch;
    producer.initialize();
    EXPECT_GT(producer.epoch, old);
    producer.epoch = old;
    EXPECT_EQ(producer.put("a", 12), ErrorCode::invalid_producer_epoch);
}

TEST_F(TransactionsTest, ATransactionalBatchNeedsAnId) {
    EXPECT_EQ(producer.put("a", 12, 0, false), ErrorCode::transactional_id_authorization_failed);
}

TEST_F(TransactionsTest, OneRequestHasBatchesOfOneProducer) {
    std::vector<base::Bytes> batches;
    for (const int64_t id : {producer.id.value, producer.id.value + 1}) {
        kafka::BatchBuilder builder({.producer_id = {id},
                                     .producer_epoch = producer.epoch,
                                     .base_sequence = 0,
                                     .transactional = true});
        builder.add(1'700'000'000'000, "k", "v");
        batches.push_back(std::move(builder).build());
    }
    auto request = produce("t", 0, batches[0]);
    request.transactional_id = "tx";
    request.topic_data[0].partition_data.push_back({1, kafka::Records(batches[1])});
    const auto response = client().call<kafka::ProduceResponse>(request, 12);
    for (const auto& partition : response.responses.at(0).partition_responses)
        EXPECT_EQ(partition.error_code, ErrorCode::invalid_producer_id_mapping);
}

/// `kafka-transactions abort` does this if no coordinator knows the transaction.
TEST_F(TransactionsTest, AnOperatorsMarkerEndsAnOpenTransaction) {
    EXPECT_EQ(producer.put("a", 12), ErrorCode::none);
    kafka::WriteTxnMarkersRequest request;
    request.markers = {{.producer_id = producer.id.value,
                        .producer_epoch = producer.epoch,
                        .topics = {{"t", {0, 7}}, {"nowhere", {0}}}}};
    const auto response = client().call<kafka::WriteTxnMarkersResponse>(request, 1);
    const auto& topics = response.markers.at(0).topics;
    EXPECT_EQ(topics.at(0).partitions.at(0).error_code, ErrorCode::none);
    EXPECT_EQ(topics.at(0).partitions.at(1).error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(topics.at(1).partitions.at(0).error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(stable(0, 0, 1), (std::vector<std::string>{"a"}));
}

}  // namespace
}  // namespace tests
