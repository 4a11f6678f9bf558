#include "client/consumer/fetched.h"

#include <gtest/gtest.h>

#include <string>

#include "client/consumer/record_cursor.h"
#include "client/producer/batch.h"
#include "moldau/error.h"

namespace client {
namespace {

using Offsets = std::vector<int64_t>;
constexpr size_t kUnlimited = 1 << 20;

struct BatchOptions {
    int64_t producer = -1;
    int16_t attributes = 0;
    kafka::Codec codec = kafka::Codec::none;
};

/// Batches as a log stores them, with three records each.
class Log {
  public:
    void add(const BatchOptions& options = {}) {
        Batch batch(1000);
        for (const char* value : {"a", "b", "c"})
            EXPECT_TRUE(batch.records.add({.value = value + std::to_string(end_)}, 7));
        compress(batch, options.codec);
        const auto header = header_of(batch, {.producer = {.id = options.producer, .epoch = 0}});
        const auto payload = batch.payload();
        const size_t at = bytes_.size();
        bytes_.insert(bytes_.end(), header.begin(), header.end());
        bytes_.insert(bytes_.end(), payload.begin(), payload.end());
        kafka::BatchEditor editor(base::MutableView(bytes_).subspan(at));
        editor.set_base_offset(end_);
        editor.set_attributes(
            static_cast<int16_t>(editor.view().attributes() | options.attributes));
        editor.update_crc();
        end_ += 3;
    }
    void corrupt(size_t at) { bytes_[at] ^= std::byte{1}; }
    /// Gives the first record of the batch at `at` a negative offset delta, and updates the
    /// checksum.
    void misplace_record(size_t at) {
        constexpr size_t offset_delta_at = 3;  // after length, attributes and timestamp
        corrupt(at + kafka::batch_header_size + offset_delta_at);
        auto batch = base::MutableView(bytes_).subspan(at);
        const auto size = kafka::peek_batch(base::View(batch).first(kafka::batch_peek_size)).size;
        kafka::BatchEditor(batch.first(size)).update_crc();
    }
    size_t size() const { return bytes_.size(); }

    /// A reply with the whole log, received in pieces of that size.
    std::unique_ptr<Fetched> fetched(base::Offset from, size_t piece = kUnlimited,
                                     std::vector<AbortedTransaction> aborted = {}) const {
        const auto memory = std::make_shared<base::Bytes>(bytes_);
        Received message{.memory = memory, .pieces = {}};
        for (size_t at = 0; at < memory->size(); at += piece)
            message.pieces.push_back(
                base::View(*memory).subspan(at, std::min(piece, memory->size() - at)));
        FetchReply reply;
        reply.next_offset = end_;
        reply.batches = Pieces(std::span(message.pieces));
        reply.aborted = std::move(aborted);
        return std::make_unique<Fetched>("partition orders-0", std::move(message), std::move(reply),
                                         from);
    }

  private:
    base::Bytes bytes_;
    base::Offset end_ = 0;
};

Offsets offsets_in(Batches batches, base::Offset from) {
    RecordCursor cursor("orders", 0, from, std::move(batches));
    Offsets out;
    while (const auto* record = cursor.next()) out.push_back(record->offset);
    return out;
}

/// The offsets that a consumer sees when it starts at `from`.
Offsets offsets(const Log& log, base::Offset from, std::vector<AbortedTransaction> aborted = {}) {
    const auto fetched = log.fetched(from, kUnlimited, std::move(aborted));
    auto out = offsets_in(fetched->next(kUnlimited), from);
    EXPECT_TRUE(fetched->empty());
    return out;
}

constexpr int16_t kTransactional = kafka::batch_attribute::transactional;
constexpr int16_t kMarker = kTransactional | kafka::batch_attribute::control;

TEST(FetchedTest, StartsAtTheRequestedOffset) {
    Log log;
    log.add();
    log.add({.codec = kafka::Codec::lz4});
    EXPECT_EQ(offsets(log, 0), (Offsets{0, 1, 2, 3, 4, 5}));
    EXPECT_EQ(offsets(log, 4), (Offsets{4, 5}));
    EXPECT_EQ(offsets(log, -2).size(), 6u) << "the oldest";
}

TEST(FetchedTest, SkipsMarkersAndAbortedTransactions) {
    Log log;
    log.add({.producer = 1, .attributes = kTransactional});
    log.add({.producer = 2, .attributes = kTransactional});
    log.add({.producer = 1, .attributes = kMarker});
    log.add({.producer = 1, .attributes = kTransactional});
    const std::vector<AbortedTransaction> aborted{{.producer_id = 1, .first_offset = 0}};
    EXPECT_EQ(offsets(log, 0, aborted), (Offsets{3, 4, 5, 9, 10, 11}));
}

TEST(FetchedTest, OnlyRecordsThatSpanPiecesAreCopied) {
    Log log;
    for (int i = 0; i < 3; ++i) log.add();
    const size_t batch = log.size() / 3;
    const size_t record = (batch - kafka::batch_header_size) / 3;
    EXPECT_EQ(log.fetched(0)->next(kUnlimited).copied(), 0u);
    EXPECT_EQ(log.fetched(0, batch)->next(kUnlimited).copied(), 0u);
    EXPECT_EQ(log.fetched(0, batch - record)->next(kUnlimited).copied(), 0u) << "cut between two";
    EXPECT_EQ(log.fetched(0, batch - 1)->next(kUnlimited).copied(), 3 * record);
    for (size_t piece = 1; piece < log.size(); ++piece)
        EXPECT_EQ(offsets_in(log.fetched(0, piece)->next(kUnlimited), 0).size(), 9u) << piece;
}

TEST(FetchedTest, AMalformedRecordIsReportedOnce) {
    Log log;
    log.add();
    log.misplace_record(0);
    log.add();
    for (size_t piece = 1; piece <= log.size(); ++piece) {
        RecordCursor cursor("orders", 0, 3, log.fetched(0, piece)->next(kUnlimited));
        EXPECT_THROW(cursor.next(), moldau::Error) << piece;
        const auto* record = cursor.next();
        ASSERT_NE(record, nullptr) << piece;
        EXPECT_EQ(record->offset, 3) << piece;
    }
}

TEST(FetchedTest, RecordsAreIntactAtAnyPieceSize) {
    Log log;
    log.add();
    log.add({.codec = kafka::Codec::lz4});
    for (size_t piece = 1; piece < log.size(); ++piece) {
        RecordCursor cursor("orders", 0, 0, log.fetched(0, piece)->next(kUnlimited));
        std::string values;
        while (const auto* record = cursor.next()) values += *record->value;
        EXPECT_EQ(values, "a0b0c0a3b3c3") << piece;
    }
}

/// All views of a Records stay valid together, so decompressed batches must not share a buffer.
TEST(FetchedTest, ViewsStayValidAcrossCompressedBatches) {
    Log log;
    for (int i = 0; i < 3; ++i) log.add({.codec = kafka::Codec::zstd});
    RecordCursor cursor("orders", 0, 0, log.fetched(0)->next(kUnlimited));
    std::vector<std::string_view> values;
    while (const auto* record = cursor.next()) values.push_back(*record->value);
    EXPECT_EQ(values, (std::vector<std::string_view>{"a0", "b0", "c0", "a3", "b3", "c3", "a6", "b6",
                                                     "c6"}));
}

TEST(FetchedTest, CopiedBytesAreBounded) {
    Log log;
    for (int i = 0; i < 3; ++i) log.add({.codec = kafka::Codec::gzip});
    const auto fetched = log.fetched(0);
    EXPECT_EQ(offsets_in(fetched->next(1), 0), (Offsets{0, 1, 2}));
    EXPECT_EQ(fetched->position(), 3);
    EXPECT_FALSE(fetched->empty());
    EXPECT_EQ(offsets_in(fetched->next(kUnlimited), 3), (Offsets{3, 4, 5, 6, 7, 8}));
    EXPECT_EQ(fetched->position(), 9);
}

TEST(FetchedTest, ReadsUpToACorruptBatchAndDoesNotSkipIt) {
    Log log;
    log.add();
    const size_t good = log.size();
    log.add();
    log.add();
    log.corrupt(good + kafka::batch_header_size);
    const auto fetched = log.fetched(0);
    EXPECT_EQ(offsets_in(fetched->next(kUnlimited), 0), (Offsets{0, 1, 2}));
    EXPECT_EQ(fetched->position(), 3);
    try {
        fetched->next(kUnlimited);
        FAIL() << "it was read";
    } catch (const moldau::Error& e) {
        EXPECT_EQ(e.code(), 2);
        EXPECT_NE(std::string(e.what()).find("orders-0 at offset 3"), std::string::npos)
            << e.what();
    }
    EXPECT_EQ(fetched->position(), 3);
}

}  // namespace
}  // namespace client
