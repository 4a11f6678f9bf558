#include "storage/cleaner/filter.h"

#include <gtest/gtest.h>

#include "common/kafka/records/samples.h"
#include "storage/cleaner/batches.h"

namespace storage::cleaner {
namespace {

/// An in-memory log that is compacted by a Filter.
class FilterTest : public testing::Test {
  protected:
    using Options = kafka::BatchBuilder::Options;
    static constexpr base::TimestampMs now = 5'000'000;
    static constexpr base::ProducerId pid{7};

    void append(const std::vector<Entry>& entries, Options options = {}) {
        options.base_offset = next;
        next += static_cast<base::Offset>(entries.size());
        log.push_back(batch_of(entries, options));
    }
    void append_marker(bool commit, int16_t epoch = 0) {
        log.push_back(marker_of(
            commit, {.base_offset = next++, .producer_id = pid, .producer_epoch = epoch}));
    }
    static Options in_transaction(int32_t sequence = 0) {
        return {.producer_id = pid,
                .producer_epoch = 0,
                .base_sequence = sequence,
                .transactional = true};
    }

    /// Compacts the log in place below `end`, with every key in the map.
    void clean(base::Offset end = 1000) {
        map.clear(0);
        for (const auto& bytes : log) {
            const kafka::BatchView batch(bytes);
            if (batch.control() || aborted(batch)) continue;
            const auto unpacked = unpack(batch);
            ASSERT_TRUE(unpacked.ok());
            kafka::RecordReader reader(batch, unpacked->records);
            while (reader.next()) {
                if (reader.record().key && reader.record().offset < end)
                    map.put(*reader.record().key, reader.record().offset);
            }
        }
        Filter filter(map, producers, {.end = end, .settled = settled});
        std::vector<base::Bytes> after;
        for (const auto& bytes : log) {
            const kafka::BatchView batch(bytes);
            const auto kept = filter.keep(batch, aborted(batch));
            ASSERT_TRUE(kept.ok()) << kept.status();
            if (kept->empty()) continue;
            EXPECT_TRUE(kafka::BatchView(*kept).crc_ok());
            after.emplace_back(kept->begin(), kept->end());
        }
        log = std::move(after);
    }

    /// Decided by the producer's next marker.
    bool aborted(const kafka::BatchView& data) const {
        for (const auto& bytes : log) {
            const kafka::BatchView batch(bytes);
            if (batch.control() && batch.base_offset() > data.base_offset() &&
                batch.producer_id() == data.producer_id() && batch.count() > 0)
                return data.transactional() && !kafka::parse_marker(batch)->committed;
        }
        return false;
    }

    /// "0:a=1 3:b= [5-7] 8!commit": records, tombstones, empty headers and markers.
    std::string content() const {
        std::string out;
        for (const auto& bytes : log) {
            const kafka::BatchView batch(bytes);
            if (batch.control()) {
                out += std::to_string(batch.base_offset()) +
                       (kafka::parse_marker(batch)->committed ? "!commit " : "!abort ");
                continue;
            }
            if (batch.count() == 0) {
                out += "[" + std::to_string(batch.base_offset()) + "-" +
                       std::to_string(batch.last_offset()) + "] ";
            }
            const auto unpacked = unpack(batch);
            kafka::RecordReader reader(batch, unpacked->records);
            while (reader.next()) {
                const auto& r = reader.record();
                out += std::to_string(r.offset) + ":" + std::string(base::as_text(*r.key)) + "=" +
                       (r.value ? std::string(base::as_text(*r.value)) : "") + " ";
            }
            EXPECT_TRUE(reader.ok()) << reader.error();
        }
        return out;
    }

    KeyMap map{1 << 14, {1, 2}};
    ProducerTable producers;
    base::Offset settled = std::numeric_limits<base::Offset>::max();
    std::vector<base::Bytes> log;
    base::Offset next = 0;
};

TEST_F(FilterTest, TheLastValueOfEachKeyStays) {
    append({{"a", "1"}, {"b", "1"}});
    append({{"a", "2"}});
    append({{"c", "1"}, {"a", "3"}, {"c", "2"}});
    clean();
    EXPECT_EQ(content(), "1:b=1 4:a=3 5:c=2 ");
}

TEST_F(FilterTest, AnUnchangedBatchKeepsItsBytes) {
    for (const auto codec : kafka::all_codecs) {
        append(
            {{std::string(kafka::name(codec)), "1"}, {"x" + std::string(kafka::name(codec)), "2"}},
            {.compression = {.codec = codec, .level = 1}});
    }
    const auto before = log;
    clean();
    EXPECT_EQ(log, before);
}

TEST_F(FilterTest, ARebuiltBatchKeepsItsCodecAndHeaderFields) {
    for (const auto codec : kafka::all_codecs) {
        log.clear();
        next = 40;
        append({{"a", "1"}, {"b", std::string(500, 'b')}, {"a", "2"}, {"b", "2"}},
               {.compression = {.codec = codec},
                .leader_epoch = 3,
                .producer_id = pid,
                .producer_epoch = 2,
                .base_sequence = 9});
        clean();
        EXPECT_EQ(content(), "42:a=2 43:b=2 ");
        const kafka::BatchView batch(log[0]);
        EXPECT_EQ(batch.codec(), codec);
        EXPECT_EQ(batch.base_offset(), 40);
        EXPECT_EQ(batch.last_offset(), 43);
        EXPECT_EQ(batch.leader_epoch(), 3);
        EXPECT_EQ(batch.last_sequence(), 12);
        EXPECT_EQ(batch.producer_epoch(), 2);
        EXPECT_EQ(batch.count(), 2);
        EXPECT_EQ(batch.max_timestamp(), 1'000'003);
    }
}

TEST_F(FilterTest, RecordsPastTheEndAreAlwaysKept) {
    append({{"a", "1"}, {"a", "2"}, {"a", "3"}, {"a", "4"}});
    append({{"a", "5"}});
    clean(2);
    EXPECT_EQ(content(), "1:a=2 2:a=3 3:a=4 4:a=5 ");
}

TEST_F(FilterTest, RecordsWithoutAKeyAreRemoved) {
    append({{"a", "1"}});
    kafka::BatchBuilder builder({.base_offset = next});
    builder.add({.timestamp = now, .value = base::as_bytes("no key")});
    log.push_back(std::move(builder).build());
    clean();
    EXPECT_EQ(content(), "0:a=1 ");
}

TEST_F(FilterTest, TombstonesAndMarkersStayUntilAllReplicasHaveCompacted) {
    append({{"a", "1"}}, in_transaction());
    append_marker(true);
    append({{"a", {}}});
    settled = 1;
    clean();
    clean();
    EXPECT_EQ(content(), "1!commit 2:a= ");
    settled = 3;
    clean();
    EXPECT_EQ(content(), "");
}

TEST_F(FilterTest, AbortedRecordsAreRemovedAndSupersedeNothing) {
    append({{"a", "1"}});
    append({{"a", "2"}, {"b", "2"}}, in_transaction());
    append_marker(false);
    append({{"b", "3"}}, in_transaction(2));
    append_marker(true);
    clean();
    EXPECT_EQ(content(), "0:a=1 4:b=3 ");
}

// KAFKA-14055: user keys that look like marker keys.
TEST_F(FilterTest, NoKeySupersedesAMarker) {
    append({{"a", "1"}}, in_transaction());
    append_marker(false);
    append({{std::string(4, '\0'), "x"}});
    settled = 0;
    clean();
    EXPECT_EQ(content(), "1!abort 2:" + std::string(4, '\0') + "=x ");
}

TEST_F(FilterTest, CompactedRecordsOfATransactionNeedNoMarker) {
    append({{"a", "1"}}, in_transaction());
    append({{"b", "1"}, {"a", "2"}}, in_transaction(1));
    append({{"b", "2"}}, in_transaction(3));
    append_marker(true);
    settled = 0;
    clean(3);
    EXPECT_EQ(content(), "1:b=1 2:a=2 3:b=2 4!commit ");
    EXPECT_FALSE(kafka::BatchView(log[0]).transactional());
    EXPECT_TRUE(kafka::BatchView(log[1]).transactional()) << "it is yet to be compacted";
    settled = 5;
    clean();
    EXPECT_EQ(content(), "2:a=2 3:b=2 ");
    EXPECT_FALSE(kafka::BatchView(log[1]).transactional());
    EXPECT_EQ(kafka::BatchView(log[1]).base_sequence(), 3);
}

// KAFKA-5490, 8335: one header is kept per producer, that of its last batch by offset. Here all
// batches have sequence 0.
TEST_F(FilterTest, TheHeaderOfAProducersLastBatchStays) {
    for (int i = 0; i < 5; ++i) append({{"a", "1"}, {"a", "2"}}, in_transaction());
    append_marker(true);
    append({{"a", "3"}});
    producers[pid] = {.headers_from = 8, .markers_from = {}};
    for (int i = 0; i < 3; ++i) clean();
    EXPECT_EQ(content(), "[8-9] 11:a=3 ");
    const kafka::BatchView header(log[0]);
    EXPECT_EQ(header.last_sequence(), 1);
    EXPECT_EQ(header.max_timestamp(), -1);
    EXPECT_FALSE(header.transactional()) << "it would be open without its marker";
}

TEST_F(FilterTest, AMarkerThatFencesStays) {
    append_marker(true, 4);
    append_marker(true, 5);
    producers[pid] = {.headers_from = std::numeric_limits<base::Offset>::max(), .markers_from = 5};
    clean();
    clean();
    EXPECT_EQ(content(), "1!commit ");
}

// KAFKA-7467
TEST_F(FilterTest, AnEmptyMarkerIsSkipped) {
    append({{"a", "1"}});
    log.push_back(kafka::BatchBuilder({.base_offset = next++,
                                       .producer_id = pid,
                                       .producer_epoch = 0,
                                       .transactional = true,
                                       .control = true})
                      .build());
    clean();
    EXPECT_EQ(content(), "0:a=1 ");
}

TEST_F(FilterTest, MalformedRecordsAreRejected) {
    append({{"a", "1"}}, {.compression = {.codec = kafka::Codec::lz4}});
    log[0].resize(log[0].size() - 3);
    Filter filter(map, producers, {.end = 9});
    EXPECT_TRUE(absl::IsDataLoss(filter.keep(kafka::BatchView(log[0]), false).status()));
}

}  // namespace
}  // namespace storage::cleaner
