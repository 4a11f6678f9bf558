#include "storage/checkpoint.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

#include "absl/strings/escaping.h"
#include "common/base/source_tree.h"
#include "storage/encoding.h"

namespace storage {
namespace {

Checkpoint sample() {
    return {.recovery = {.offset = 12, .segment = 10, .position = 300, .newest = 77},
            .start = 3,
            .high_watermark = 11,
            .lineage = {{1, 3}, {4, 9}}};
}

TEST(Checkpoint, SurvivesSerialization) {
    const auto back = Checkpoint::parse(sample().serialize());
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(back->serialize(), sample().serialize());
    EXPECT_EQ(back->recovery.position, 300u);
    EXPECT_EQ(back->lineage, sample().lineage);
}

TEST(Checkpoint, TheFlagsThatTellOfLostRecordsAreReadAsStored) {
    const std::string stored = absl::HexStringToBytes(
        "0118000000000000000300000000000000030000000000000000ffffffffffffffff000000000000"
        "0003000000000000000b000000010000000100000000000000030b1b134b");
    const auto row = Checkpoint::parse(stored);
    ASSERT_TRUE(row.ok()) << row.status();
    EXPECT_TRUE(row->high_watermark_synced);
    EXPECT_TRUE(row->created);
    EXPECT_EQ(row->serialize(), stored);
    const base::TopicPartition id{{1, 2}, 3};
    EXPECT_EQ(incomplete_key(id), row_prefix(id) + "incomplete");
    EXPECT_EQ(creating_key(id), row_prefix(id) + "creating");
    EXPECT_EQ(generation_key(id), row_prefix(id) + "generation");
    EXPECT_EQ(held_key(id), row_prefix(id) + "held");
}

TEST(Checkpoint, EveryFlippedBitAndEveryPrefixIsFound) {
    const std::string text = sample().serialize();
    for (size_t i = 0; i < text.size(); ++i) {
        EXPECT_FALSE(Checkpoint::parse(text.substr(0, i)).ok()) << i;
        std::string bad = text;
        bad[i] = static_cast<char>(bad[i] ^ 1);
        EXPECT_FALSE(Checkpoint::parse(bad).ok()) << i;
    }
}

TEST(Checkpoint, NonsenseWithARightChecksumIsRefused) {
    Checkpoint bad = sample();
    bad.recovery.segment = 13;
    EXPECT_FALSE(Checkpoint::parse(bad.serialize()).ok()) << "the offset lies before its segment";
    bad = sample();
    bad.start = -1;
    EXPECT_FALSE(Checkpoint::parse(bad.serialize()).ok());
    bad = sample();
    bad.lineage = {{4, 3}, {1, 9}};
    EXPECT_FALSE(Checkpoint::parse(bad.serialize()).ok());
}

/// As a version to come might write it: another format, and what that has more.
std::string of_format(uint8_t format, std::string_view rest) {
    Encoder out;
    out.put(format);
    out.put(rest);
    return std::move(out).sealed();
}

TEST(Checkpoint, ANewerFormatIsNoDamage) {
    const auto expect_newer = [](const base::Status& status, const std::string& formats) {
        EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition) << status;
        EXPECT_NE(base::message(status).find(formats), std::string::npos) << status;
    };
    expect_newer(Checkpoint::parse(of_format(2, "unknown")).status(),
                 "has format 2, this version reads 1");
    expect_newer(ProducerSnapshot::parse(of_format(3, "unknown")).status(),
                 "has format 3, this version reads 2");
    expect_newer(AbortedRow::parse(of_format(2, "unknown")).status(),
                 "has format 2, this version reads 1");
    EXPECT_EQ(Checkpoint::parse(of_format(0, "")).status().code(), absl::StatusCode::kDataLoss);
}

std::string stored_sample(const std::string& name) {
    std::ifstream in(base::source_tree("tests/fuzz/corpus/producer_snapshot/" + name),
                     std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

/// What a node of 0.1.0 wrote, and reads, as long as no transaction has ended.
TEST(ProducerSnapshot, TheFirstFormatIsReadAndWritten) {
    const std::string text = stored_sample("two_producers");
    const auto snapshot = ProducerSnapshot::parse(text);
    ASSERT_TRUE(snapshot.ok()) << snapshot.status();
    EXPECT_EQ(snapshot->producers.states().size(), 2u);
    EXPECT_EQ(snapshot->ended.aborted.rows(), 0);
    EXPECT_EQ(snapshot->serialize(), text);
}

TEST(ProducerSnapshot, ARowThatNamesAFileIsReadAndWritten) {
    const std::string name = "00000000000000000012-0123456789abcdef.producers";
    const std::string file =
        ProducerSnapshot::parse(stored_sample("two_producers"))->producers.serialize();
    const std::string text = stored_sample("names_a_file");
    const auto snapshot = ProducerSnapshot::parse(text, [&](const std::string& wanted) {
        EXPECT_EQ(wanted, name);
        const base::View bytes = base::as_bytes(file);
        return base::Bytes(bytes.begin(), bytes.end());
    });
    ASSERT_TRUE(snapshot.ok()) << snapshot.status();
    EXPECT_EQ(snapshot->producers.states().size(), 2u);
    EXPECT_EQ(snapshot->serialize(name), text);
    EXPECT_EQ(ProducerSnapshot::parse(text).status().code(), absl::StatusCode::kDataLoss);
}

ProducerSnapshot with_transactions() {
    ProducerSnapshot out{.segment = 9, .position = 153};
    out.producers.record(
        {.id = {3}, .epoch = 0, .first_sequence = 0, .last_sequence = 0, .transactional = true},
        {0, 0, 11, 11, 1011});
    out.producers.record_marker({{4000}, 7, 23, true}, 1012);
    out.ended = {UnreplicatedMarkers({{10, 12}}), AbortedIndex(2, 8)};
    return out;
}

TEST(ProducerSnapshot, TheSecondFormatIsReadAndWritten) {
    const std::string text = stored_sample("with_transactions");
    EXPECT_EQ(with_transactions().serialize(), text);
    const auto snapshot = ProducerSnapshot::parse(text);
    ASSERT_TRUE(snapshot.ok()) << snapshot.status();
    EXPECT_EQ(snapshot->serialize(), text);
    EXPECT_EQ(snapshot->producers.first_open(), 11);
    EXPECT_EQ(snapshot->producers.states().at({4000}).coordinator_epoch, 23);
    EXPECT_EQ(snapshot->ended.unreplicated.entries(),
              with_transactions().ended.unreplicated.entries());
    EXPECT_EQ(snapshot->ended.aborted.rows(), 2);
    EXPECT_EQ(snapshot->ended.aborted.stored_to(), 8);
}

TEST(ProducerSnapshot, TheStateOfAPromotedCopyIsReadAndWritten) {
    ProducerSnapshot written{.segment = 9, .position = 153, .producers = Producers().promoted(6)};
    written.producers.record({.id = {3}, .epoch = 0, .first_sequence = 0, .last_sequence = 0},
                             {0, 0, 11, 11, 1011});
    const std::string text = stored_sample("promoted");
    EXPECT_EQ(written.serialize(), text);
    const auto snapshot = ProducerSnapshot::parse(text);
    ASSERT_TRUE(snapshot.ok()) << snapshot.status();
    EXPECT_EQ(snapshot->producers.promotion_epoch(), 6);
    EXPECT_EQ(snapshot->serialize(), text);
}

/// As docs/storage-format.md says. The row `merged` looks the same.
TEST(Checkpoint, HowFarALogIsCompactedIsReadAndWritten) {
    using namespace std::string_view_literals;
    const std::string text = serialize_cleaned(42);
    EXPECT_EQ(text.substr(0, text.size() - 4), "\x01\0\0\0\0\0\0\0\x2a"sv);
    EXPECT_EQ(parse_cleaned(text), 42);
    for (size_t i = 0; i < text.size(); ++i) {
        std::string bad = text;
        bad[i] = static_cast<char>(bad[i] ^ 1);
        EXPECT_EQ(parse_cleaned(bad), 0) << "then it is compacted from its start";
    }
}

TEST(Checkpoint, KeysSortByOffsetAndPartition) {
    const base::TopicPartition id{{1, 2}, 3};
    EXPECT_LT(snapshot_key(id, 9), snapshot_key(id, 10));
    EXPECT_EQ(parse_snapshot_key(id, snapshot_key(id, 123)), 123);
    EXPECT_EQ(parse_snapshot_key({{1, 2}, 4}, snapshot_key(id, 123)), std::nullopt);
    EXPECT_EQ(parse_snapshot_key(id, snapshot_prefix(id) + "x"), std::nullopt);
    EXPECT_TRUE(checkpoint_key(id).starts_with(row_prefix(id)));
}

}  // namespace
}  // namespace storage
