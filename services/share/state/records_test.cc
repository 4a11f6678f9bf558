#include "services/share/state/records.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"

namespace share::state {
namespace {

// Kafka 4.4.0's own classes write the same bytes.
const Key recorded_key{"g", {{1, 2}, 3}};
const std::string key_hex =
    "000167"
    "00000000000000010000000000000002"
    "00000003";
const std::string batches_hex =
    "02"
    "000000000000000a"
    "000000000000000b"
    "02"
    "0001"
    "00";

std::string hex_of(const std::optional<base::Bytes>& bytes) {
    return bytes ? absl::BytesToHexString(std::string(base::as_text(*bytes))) : "null";
}

base::Result<std::optional<Record>> parse_hex(const std::string& key,
                                              const std::optional<std::string>& value) {
    const auto key_bytes = absl::HexStringToBytes(key);
    const auto value_bytes = absl::HexStringToBytes(value.value_or(""));
    return parse(base::as_bytes(key_bytes),
                 value ? std::optional(base::as_bytes(value_bytes)) : std::nullopt);
}

void expect_bytes(const Record& record, const std::string& key,
                  const std::optional<std::string>& value) {
    const auto encoded = encode(record);
    EXPECT_EQ(hex_of(encoded.key), key);
    EXPECT_EQ(hex_of(encoded.value), value.value_or("null"));
    const auto parsed = parse_hex(key, value);
    ASSERT_TRUE(parsed.ok()) << parsed.status();
    EXPECT_EQ(*parsed, record);
}

TEST(StateRecords, Snapshot) {
    const State state{{5, 6, 7, 2}, {{10, 11, DeliveryState::acknowledged, 1}}};
    expect_bytes({recorded_key, Snapshot{4, state, 8, 9}}, "0000" + key_hex,
                 "0000"
                 "00000004"
                 "00000005"
                 "00000006"
                 "0000000000000007"
                 "0000000000000008"
                 "0000000000000009" +
                     batches_hex +
                     "01"
                     "00"
                     "04"
                     "00000002");
}

TEST(StateRecords, UpdateWithoutDeliveryCompleteCount) {
    const Update update{4, 6, 7, -1, {{10, 11, DeliveryState::acknowledged, 1}}};
    expect_bytes({recorded_key, update}, "0001" + key_hex,
                 "0000"
                 "00000004"
                 "00000006"
                 "0000000000000007" +
                     batches_hex + "00");
}

TEST(StateRecords, Tombstone) {
    expect_bytes({recorded_key, Tombstone{}}, "0000" + key_hex, std::nullopt);
}

TEST(StateRecords, UnknownTypesAreSkippedAndMalformedRecordsRejected) {
    const auto unknown = parse_hex("0002ff", "ff");
    ASSERT_TRUE(unknown.ok());
    EXPECT_EQ(*unknown, std::nullopt);
    EXPECT_FALSE(parse_hex("00", std::nullopt).ok());
    EXPECT_FALSE(parse_hex("0001" + key_hex, std::nullopt).ok());
    EXPECT_FALSE(parse_hex("0000" + key_hex, "0000").ok());
    const auto reversed = encode({recorded_key, Update{.batches = {{2, 1}}}});
    EXPECT_FALSE(parse(reversed.key, reversed.value).ok());
}

TEST(ShareKey, IsParsedFromItsText) {
    const Key key{"a:b", {{1, 2}, 3}};
    EXPECT_EQ(to_string(key), "a:b:AAAAAAAAAAEAAAAAAAAAAg:3");
    EXPECT_EQ(parse_key(to_string(key)), key);
    for (const char* text : {"", "g", ":1", "g:topic:1", ":AAAAAAAAAAEAAAAAAAAAAg:3",
                             "g:AAAAAAAAAAEAAAAAAAAAAg:", "g:AAAAAAAAAAEAAAAAAAAAAg:3x"})
        EXPECT_EQ(parse_key(text), std::nullopt) << text;
}

}  // namespace
}  // namespace share::state
