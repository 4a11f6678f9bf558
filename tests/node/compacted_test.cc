// Compacted topics as clients see them.
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "tests/node/transactional.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class CompactedTest : public NodeTest {
  protected:
    CompactedTest() {
        stop();
        settings_.static_configs["log.cleaner.backoff.ms"] = "100";
        start();
    }
    void set(std::vector<kafka::IncrementalAlterConfigsRequest::AlterableConfig> configs) {
        constexpr int8_t of_topic = 2;
        kafka::IncrementalAlterConfigsRequest request;
        request.resources.push_back({of_topic, "t", std::move(configs)});
        const auto done = client().call<kafka::IncrementalAlterConfigsResponse>(request, 1);
        EXPECT_EQ(done.responses.at(0).error_code, ErrorCode::none);
    }
    void put(const std::string& value, int32_t partition) {
        const auto batch = batch_of({value});
        const auto done = client().call<kafka::ProduceResponse>(produce("t", partition, batch), 9);
        EXPECT_EQ(done.responses.at(0).partition_responses.at(0).error_code, ErrorCode::none);
    }
    void put_keyed(const std::string& key, const std::string& value) {
        kafka::BatchBuilder builder;
        builder.add(1'700'000'000'000, key, value);
        const auto batch = std::move(builder).build();
        const auto done = client().call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
        EXPECT_EQ(done.responses.at(0).partition_responses.at(0).error_code, ErrorCode::none);
    }
    /// The base offsets of all batches that a consumer is sent below `end`.
    std::vector<int64_t> batches_sent(int64_t end, int32_t max_bytes, int8_t isolation_level = 0) {
        std::vector<int64_t> out;
        for (int64_t offset = 0; offset < end;) {
            auto request = fetch("t", 0, offset, 5000);
            request.max_bytes = max_bytes;
            request.isolation_level = isolation_level;
            const auto got = client().call<kafka::FetchResponse>(request, 12);
            base::View rest = got.responses.at(0).partitions.at(0).records->bytes();
            if (rest.empty()) break;
            while (const auto batch = kafka::take_batch(rest)) {
                out.push_back(batch->base_offset());
                offset = batch->next_offset();
            }
        }
        return out;
    }
    ErrorCode delete_before(int64_t offset) {
        kafka::DeleteRecordsRequest request;
        request.timeout_ms = 10'000;
        request.topics.push_back(
            {.name = "t", .partitions = {{.partition_index = 0, .offset = offset}}});
        const auto done = client().call<kafka::DeleteRecordsResponse>(request, 2);
        return done.topics.at(0).partitions.at(0).error_code;
    }
};

/// Compaction removes all readable records of the first partition, as they have no keys. For a
/// client that is stuck there, every fetch begins with the remaining empty batch.
TEST_F(CompactedTest, AnEmptyPartitionDoesNotStarveOthers) {
    create_topic("t", 2, {{"segment.bytes", "1024"}, {"retention.ms", "-1"}});
    const std::string large(900, 'x');  // a segment each
    for (int i = 0; i < 3; ++i) put(large, 0);
    put(large, 1);
    Transactional producer(client());
    ASSERT_EQ(producer.put("open"), ErrorCode::none);
    set({{"cleanup.policy", 0, "compact"}});

    auto request = fetch("t", 0, 0);
    request.isolation_level = 1;
    request.max_bytes = 100;
    auto second = request.topics[0].partitions[0];
    second.partition = 1;
    request.topics[0].partitions.push_back(second);
    kafka::FetchResponse got;
    for (int i = 0; i < 1000; ++i) {
        got = client().call<kafka::FetchResponse>(request, 12);
        if (got.responses.at(0).partitions.at(0).records->size() == kafka::batch_header_size) break;
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    const auto& partitions = got.responses.at(0).partitions;
    EXPECT_EQ(values_in(partitions.at(0).records->bytes()), std::vector<std::string>{});
    EXPECT_EQ(values_in(partitions.at(1).records->bytes()), std::vector<std::string>{large});
}

/// kafka-go's Reader panics on two consecutive empty batches.
TEST_F(CompactedTest, NoEmptyBatchIsSentBeforeALaterRecord) {
    create_topic("t", 1, {{"segment.bytes", "1024"}, {"retention.ms", "-1"}});
    const std::string large(900, 'x');  // a segment each
    for (const char* key : {"a", "hot", "b"}) put_keyed(key, "small");
    for (const char* key : {"hot", "hot", "hot", "hot", "c"}) put_keyed(key, large);
    set({{"cleanup.policy", 0, "compact"}});

    const std::vector<int64_t> with_records{0, 2, 6, 7};
    for (int i = 0; i < 1000 && batches_sent(8, 1 << 20) != with_records; ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    for (const int32_t max_bytes : {1, 150, 300, 400, 1 << 20}) {
        EXPECT_EQ(batches_sent(8, max_bytes), with_records) << max_bytes;
        EXPECT_EQ(batches_sent(8, max_bytes, 1), with_records) << max_bytes << ", read_committed";
    }
}

/// The broker's log recommends this if a segment is corrupt and no other replica has it.
TEST_F(CompactedTest, RecordsCanBeDeletedWhileThePolicyHasDelete) {
    create_topic("t", 1, {{"retention.ms", "-1"}});
    for (const char* value : {"a", "b"}) put(value, 0);
    set({{"cleanup.policy", 0, "compact"}});
    EXPECT_EQ(delete_before(1), ErrorCode::policy_violation);
    set({{"cleanup.policy", 0, "compact,delete"}, {"retention.ms", 0, "-1"}});
    EXPECT_EQ(delete_before(1), ErrorCode::none);
    set({{"cleanup.policy", 0, "compact"}});
    const auto got = client().call<kafka::FetchResponse>(fetch("t", 0, 1), 12);
    const auto& left = got.responses.at(0).partitions.at(0);
    EXPECT_EQ(left.log_start_offset, 1);
    EXPECT_EQ(values_in(left.records->bytes()), std::vector<std::string>{"b"});
}

}  // namespace
}  // namespace tests
