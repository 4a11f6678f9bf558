#include "client/producer/batch.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/varint.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"

namespace client {
namespace {

using std::string_view_literals::operator""sv;

/// The batch as a broker receives it.
base::Bytes whole(const Batch& batch, const ProducerState& producer_state) {
    const auto header = header_of(batch, producer_state);
    const auto payload = batch.payload();
    base::Bytes out(header.begin(), header.end());
    out.insert(out.end(), payload.begin(), payload.end());
    return out;
}

TEST(BatchTest, ASplitKeepsRecordsAndReports) {
    Batch batch(1000);
    const std::string large(300, 'x');
    ASSERT_TRUE(batch.records.add({.key = "k", .headers = {{"a", "1"}, {"b"}}}, 1000));
    ASSERT_TRUE(batch.records.add({.value = ""}, 990));
    ASSERT_TRUE(batch.records.add({.value = large}, 5000));
    ASSERT_TRUE(batch.records.add({.value = large}, 5001));
    batch.reports.emplace_back(1, [](const moldau::Delivery&) {});
    batch.reports.emplace_back(3, [](const moldau::Delivery&) {});
    compress(batch, kafka::Codec::lz4);

    const auto pieces = split(batch, 100);
    ASSERT_EQ(pieces.size(), 3u);
    const auto first = pieces[0]->records.bytes();
    EXPECT_EQ(base::as_text(first), base::as_text(batch.records.bytes().first(first.size())));
    EXPECT_EQ(pieces[0]->records.count(), 2);
    EXPECT_EQ(pieces[0]->records.base_timestamp(), 1000);
    EXPECT_EQ(pieces[2]->records.base_timestamp(), 5001);
    EXPECT_EQ(pieces[0]->reports.at(0).first, 1);
    EXPECT_TRUE(pieces[1]->reports.empty());
    EXPECT_EQ(pieces[2]->reports.at(0).first, 0);
}

/// "key=value;" for each; "key;" for a null value.
std::string headers_of(const moldau::Message& message) {
    std::string out;
    for (const auto& [key, value] : message.headers)
        out += std::string(key) + (value ? "=" + std::string(*value) : "") + ";";
    return out;
}

TEST(MessageTest, HeadersMayBeABracedList) {
    const std::string id = "7";
    EXPECT_EQ(headers_of({.headers = {{"a", "1"}}}), "a=1;");
    EXPECT_EQ(headers_of({.headers = {{"a", "1"}, {"id", id}}}), "a=1;id=7;");
    EXPECT_EQ(headers_of({.headers = {{"a"}, {.key = "b", .value = "2"}}}), "a;b=2;");
    EXPECT_EQ(headers_of({.headers = {}}), "");
}

TEST(MessageTest, HeadersMayBeWhateverASpanAccepts) {
    const std::vector<moldau::Header> all{{"a", "1"}, {"b", "2"}};
    EXPECT_EQ(headers_of({.headers = all}), "a=1;b=2;");
    EXPECT_EQ(headers_of({.headers = std::span<const moldau::Header>(all)}), "a=1;b=2;");
    EXPECT_EQ(headers_of({.headers = {all.data(), 1}}), "a=1;");
    EXPECT_EQ(headers_of({.headers = {all.begin(), all.end()}}), "a=1;b=2;");
    EXPECT_EQ(headers_of({.headers = {{all[0], all[1]}}}), "a=1;b=2;");
    EXPECT_EQ(headers_of({.headers = {{{"a", "1"}}}}), "a=1;");
    EXPECT_EQ(headers_of({.headers = {{{"a", "1"}, {"b", "2"}}}}), "a=1;b=2;");
}

TEST(BatchTest, BrokersCanParseABatch) {
    Batch batch(1000);
    const moldau::Header headers[] = {{"a", "1"sv}, {"b", std::nullopt}};
    ASSERT_TRUE(batch.records.add({.key = "k", .value = "v", .headers = headers}, 1000));
    ASSERT_TRUE(batch.records.add({.value = ""}, 990));
    ASSERT_TRUE(batch.records.add({.key = std::string(200, 'x')}, 5000));

    const auto bytes = whole(batch, {.producer = {.id = 12, .epoch = 3}, .sequence = 40});
    base::View in(bytes);
    const auto read = kafka::take_batch(in);
    ASSERT_TRUE(read);
    EXPECT_TRUE(in.empty());
    EXPECT_TRUE(read->crc_ok());
    EXPECT_EQ(read->producer_id().value, 12);
    EXPECT_EQ(read->producer_epoch(), 3);
    EXPECT_EQ(read->base_sequence(), 40);
    EXPECT_EQ(read->max_timestamp(), 5000);

    kafka::RecordReader records(*read, read->records());
    ASSERT_TRUE(records.next());
    EXPECT_EQ(base::as_text(*records.record().key), "k");
    EXPECT_EQ(base::as_text(*records.record().value), "v");
    ASSERT_EQ(records.record().headers.count(), 2);
    EXPECT_EQ(records.record().headers.begin()->key, "a");
    ASSERT_TRUE(records.next());
    EXPECT_EQ(records.record().timestamp, 990);
    EXPECT_FALSE(records.record().key) << "null is not empty";
    EXPECT_TRUE(records.record().value->empty());
    ASSERT_TRUE(records.next());
    EXPECT_EQ(records.record().key->size(), 200u);
    EXPECT_FALSE(records.record().value);
    EXPECT_FALSE(records.next());
    EXPECT_TRUE(records.ok()) << records.error();
}

TEST(BatchTest, ATransactionalBatchIsFlagged) {
    Batch batch(1000);
    ASSERT_TRUE(batch.records.add({.value = "v"}, 1));
    for (const bool transactional : {false, true}) {
        const auto bytes = whole(batch, {.producer = {1, 0}, .transactional = transactional});
        const kafka::BatchView read(bytes);
        EXPECT_EQ(read.transactional(), transactional);
        EXPECT_TRUE(read.crc_ok());
    }
}

TEST(BatchTest, EachCodecRoundTrips) {
    using kafka::Codec;
    for (const auto codec : {Codec::none, Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
        Batch batch(10'000);
        while (batch.records.add({.value = "the same again and again"}, 1)) continue;
        compress(batch, codec);
        const auto bytes = whole(batch, {});
        base::View in(bytes);
        const auto read = kafka::take_batch(in);
        ASSERT_TRUE(read && read->crc_ok());
        EXPECT_EQ(read->codec(), codec);
        const auto decompressed = kafka::decompress(codec, read->records(), 1 << 20);
        ASSERT_TRUE(decompressed.ok()) << decompressed.status();
        EXPECT_TRUE(base::equal(decompressed->bytes(), batch.records.bytes()));
    }
}

TEST(BatchTest, ARecordThatDoesNotFitChangesNothing) {
    const moldau::Message message{.key = "key", .value = "value"};
    const size_t max_size = RecordBuffer::max_encoded_size(message);
    RecordBuffer records(2 * max_size);
    ASSERT_TRUE(records.add(message, 1));
    ASSERT_TRUE(records.add(message, 1));
    const auto size = records.size();
    EXPECT_LE(size, 2 * max_size);
    EXPECT_FALSE(records.add({.value = std::string(2 * max_size, 'x')}, 1));
    EXPECT_EQ(records.size(), size);
    EXPECT_EQ(records.count(), 2);
}

}  // namespace
}  // namespace client
