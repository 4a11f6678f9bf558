#include "common/kafka/records/markers.h"

#include <gtest/gtest.h>

#include <string>

#include "common/kafka/records/builder.h"

namespace kafka {
namespace {

constexpr base::TimestampMs ended_at = 1'700'000'000'000;

std::string hex(base::View bytes) {
    std::string out;
    for (const auto b : bytes) {
        out += "0123456789abcdef"[static_cast<uint8_t>(b) >> 4];
        out += "0123456789abcdef"[static_cast<uint8_t>(b) & 15];
    }
    return out;
}

/// The marker in hex, as appended at offset 41 in leader epoch 5.
std::string written(const TransactionMarker& marker) {
    base::Bytes bytes = build_marker(marker, ended_at);
    BatchEditor editor(bytes);
    editor.set_base_offset(41);
    editor.set_leader_epoch(5);
    return hex(bytes);
}

TransactionMarker marker_of(bool committed) {
    return {
        .producer = {4000}, .producer_epoch = 7, .coordinator_epoch = 23, .committed = committed};
}

/// The bytes that MemoryRecords.withEndTransactionMarker writes in Apache Kafka 4.4.0.
TEST(Markers, AreKafkasOwnBytes) {
    EXPECT_EQ(written(marker_of(true)),
              "0000000000000029000000420000000502473313330030000000000000018bcfe568000000018bcfe568"
              "000000000000000fa00007ffffffff000000012000000008000000010c00000000001700");
    EXPECT_EQ(written(marker_of(false)),
              "0000000000000029000000420000000502b30dc57b0030000000000000018bcfe568000000018bcfe568"
              "000000000000000fa00007ffffffff000000012000000008000000000c00000000001700");
}

TEST(Markers, AreReadBack) {
    for (const bool committed : {true, false}) {
        const auto bytes = build_marker(marker_of(committed), ended_at);
        EXPECT_EQ(bytes.size(), marker_batch_size);
        EXPECT_TRUE(BatchView(bytes).crc_ok());
        EXPECT_TRUE(BatchView(bytes).transactional());
        EXPECT_EQ(parse_marker(BatchView(bytes)), marker_of(committed));
    }
}

TEST(Markers, OtherControlRecordsAreNotMarkers) {
    const auto control = [](std::string_view key, std::string_view value, bool is_control = true) {
        BatchBuilder builder({.producer_id = {1}, .producer_epoch = 0, .control = is_control});
        builder.add(ended_at, key, value);
        const auto bytes = std::move(builder).build();
        return parse_marker(BatchView(bytes)).has_value();
    };
    using namespace std::string_view_literals;
    EXPECT_TRUE(control("\0\0\0\1"sv, "\0\0\0\0\0\2"sv));
    EXPECT_TRUE(control("\0\1\0\1x"sv, "\0\1\0\0\0\2y"sv)) << "a newer version";
    EXPECT_FALSE(control("\0\0\0\2"sv, "\0\0\0\0\0\2"sv)) << "a leader change of Raft";
    EXPECT_FALSE(control("\0\0\0"sv, "\0\0\0\0\0\2"sv));
    EXPECT_FALSE(control("\0\0\0\1"sv, "\0\0\0\0\0"sv));
    EXPECT_FALSE(control("\0\0\0\1"sv, "\0\0\0\0\0\2"sv, false)) << "a client's record";
}

TEST(Markers, AnEmptiedControlBatchIsNotAMarker) {
    const auto empty =
        BatchBuilder(
            {.producer_id = {1}, .producer_epoch = 0, .transactional = true, .control = true})
            .build();
    EXPECT_EQ(parse_marker(BatchView(empty)), std::nullopt);
    const auto whole = build_marker(marker_of(true), ended_at);
    EXPECT_EQ(parse_marker(BatchView(base::View(whole).first(batch_header_size))), std::nullopt);
}

}  // namespace
}  // namespace kafka
