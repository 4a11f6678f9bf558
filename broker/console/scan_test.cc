#include "broker/console/scan.h"

#include <gmock/gmock.h>

#include "common/kafka/records/builder.h"

namespace broker::console {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// One partition's log, fetched as a whole.
class ConsoleScanTest : public testing::Test {
  protected:
    void append(kafka::BatchBuilder builder) {
        end += builder.count();
        const auto batch = std::move(builder).build();
        log.insert(log.end(), batch.begin(), batch.end());
    }
    /// Each key is the offset, and each timestamp 1000 more.
    void append_values(const std::vector<std::string>& values,
                       kafka::BatchBuilder::Options options = {}) {
        options.base_offset = end;
        kafka::BatchBuilder builder(options);
        for (const auto& value : values) {
            const auto offset = end + builder.count();
            builder.add(1000 + offset, std::to_string(offset), value);
        }
        append(std::move(builder));
    }
    void append_ten() {
        append_values(std::vector<std::string>(5, "plain"));
        append_values(std::vector<std::string>(5, "packed"),
                      {.compression = {kafka::Codec::lz4, std::nullopt}});
    }
    void append_in_transaction(int64_t producer, bool marker = false) {
        kafka::BatchBuilder::Options options;
        options.producer_id = {producer};
        options.transactional = true;
        options.control = marker;
        append_values({"x"}, options);
    }

    /// The offsets that `scan` keeps.
    std::vector<base::Offset> run(base::Offset from, std::optional<base::Offset> to = {}) {
        scan.ranges = {{0, from, to.value_or(end)}};
        fetched.high_watermark = fetched.last_stable_offset = end;
        fetched.records = kafka::Records(log);
        kafka::FetchResponse response;
        response.responses.emplace_back().partitions.push_back(fetched);
        apply_fetch(response, scan);
        std::vector<base::Offset> out;
        for (const auto& message : range().messages) out.push_back(message.offset);
        return out;
    }
    const ScanRange& range() const { return scan.ranges[0]; }

    base::Bytes log;
    base::Offset end = 0;
    kafka::FetchResponse::PartitionData fetched;
    Scan scan;
};

TEST_F(ConsoleScanTest, StopsAtTheLimitAndAtTheEndOfTheRange) {
    append_ten();
    EXPECT_THAT(run(6, 8), ElementsAre(6, 7));
    EXPECT_EQ(range().next, 8);
    scan.limit = 3;
    EXPECT_THAT(run(3), ElementsAre(3, 4, 5));
    EXPECT_EQ(range().next, 6);
    EXPECT_EQ(range().messages[2].timestamp, 1005);
    EXPECT_EQ(range().messages[2].payload.value, "packed");
}

TEST_F(ConsoleScanTest, KeepsTheLastMatches) {
    append_ten();
    scan.keep_last = true;
    scan.limit = 2;
    EXPECT_THAT(run(0, 6), ElementsAre(4, 5));
    EXPECT_TRUE(range().dropped);
    EXPECT_THAT(run(8), ElementsAre(8, 9));
    EXPECT_FALSE(range().dropped);
}

TEST_F(ConsoleScanTest, FiltersByKeyAndTime) {
    append_ten();
    scan.filter.since = 1008;
    EXPECT_THAT(run(0), ElementsAre(8, 9));
    scan.filter.key = "9";
    EXPECT_THAT(run(0), ElementsAre(9));
}

TEST_F(ConsoleScanTest, SearchesEachPartInAnyLetterCase) {
    kafka::BatchBuilder builder;
    builder.add(0, "Müller (x)", "");
    builder.add(0, "", "\xff\xfe MÜLLER (X)");
    const kafka::RecordHeader in_value[] = {{"name", base::as_bytes("müller (x)")}};
    const kafka::RecordHeader in_name[] = {{"müller (x)", std::nullopt}};
    builder.add({.timestamp = 0, .key = {}, .value = {}, .headers = in_value});
    builder.add({.timestamp = 0, .key = {}, .value = {}, .headers = in_name});
    builder.add(0, "", "Müller x");
    append(std::move(builder));
    scan.filter.text = *TextSearch::compile("müLLer (x)");
    EXPECT_THAT(run(0), ElementsAre(0, 1, 2, 3));
    scan.filter.part = MessageFilter::Part::key;
    EXPECT_THAT(run(0), ElementsAre(0));
    scan.filter.part = MessageFilter::Part::value;
    EXPECT_THAT(run(0), ElementsAre(1));
    scan.filter.part = MessageFilter::Part::headers;
    EXPECT_THAT(run(0), ElementsAre(2, 3));
}

TEST_F(ConsoleScanTest, HidesMarkersAndAbortedTransactions) {
    append_in_transaction(1);
    append_in_transaction(2);
    append_in_transaction(1, true);
    append_in_transaction(1);
    append_in_transaction(1, true);
    fetched.aborted_transactions->push_back({.producer_id = 1, .first_offset = 0});
    EXPECT_THAT(run(0), ElementsAre(1, 3));
    EXPECT_EQ(range().next, 5);
}

TEST_F(ConsoleScanTest, SkipsGapsLeftByCompaction) {
    end = 100;
    append_values({"kept"});
    EXPECT_THAT(run(0, 50), IsEmpty());
    EXPECT_EQ(range().next, 50);
    EXPECT_THAT(run(50), ElementsAre(100));
}

TEST_F(ConsoleScanTest, TruncatesPreviewsButSearchesWholeValues) {
    append_values({std::string(100'000, 'x') + "needle"});
    scan.filter.text = *TextSearch::compile("needle");
    ASSERT_THAT(run(0), ElementsAre(0));
    EXPECT_TRUE(range().messages[0].truncated);
    EXPECT_EQ(range().messages[0].payload.value->size(), kPreview.field_bytes);
    EXPECT_EQ(range().messages[0].value_bytes, 100'006u);
    scan.limits = kWholeMessage;
    ASSERT_THAT(run(0), ElementsAre(0));
    EXPECT_FALSE(range().messages[0].truncated);
}

TEST_F(ConsoleScanTest, StopsWhenTheResponseIsLarge) {
    append_values(std::vector<std::string>(3, std::string(1 << 20, 'x')));
    scan.limits = kWholeMessage;
    EXPECT_THAT(run(0), ElementsAre(0, 1));
    EXPECT_EQ(range().next, 2);
    EXPECT_TRUE(scan.budget_used());
}

TEST_F(ConsoleScanTest, AnEmptyFetchIsNotTheEndOfTheRange) {
    end = 10;
    EXPECT_THAT(run(3), IsEmpty());
    EXPECT_EQ(range().next, 3);
    EXPECT_TRUE(range().error.ok());
    run(10, 12);
    EXPECT_TRUE(absl::IsOutOfRange(range().error));
}

TEST_F(ConsoleScanTest, KeepsTheErrorOfAPartition) {
    fetched.error_code = kafka::ErrorCode::topic_authorization_failed;
    run(0, 1);
    EXPECT_TRUE(absl::IsPermissionDenied(range().error));
}

}  // namespace
}  // namespace broker::console
