#include "services/transactions/records.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string_view>

#include "common/base/endian.h"

namespace transactions {
namespace {

using testing::HasSubstr;

/// Parses hexadecimal digits, ignoring spaces.
base::Bytes hex(std::string_view text) {
    std::string digits;
    for (const char c : text)
        if (c != ' ') digits += c;
    base::Bytes bytes;
    for (size_t i = 0; i < digits.size(); i += 2)
        bytes.push_back(static_cast<std::byte>(std::stoi(digits.substr(i, 2), nullptr, 16)));
    return bytes;
}

// Transcribed field by field from Kafka's TransactionLogKey.json and TransactionLogValue.json.

const base::Bytes key =
    hex("0000"           // version
        "0003 6f7264");  // transactional id: "ord"

TransactionValue ongoing() {
    return {.producer = {1234, 5},
            .timeout_ms = 60'000,
            .state = State::ongoing,
            .partitions = {{"a", 0}, {"a", 2}, {"bc", 1}},
            .last_update = 1'700'000'000'123,
            .start = 1'700'000'000'100};
}
const base::Bytes ongoing_v0 =
    hex("0000"                                 // version
        "00000000000004d2 0005 0000ea60 01"    // producer id, epoch, timeout, status
        "00000002"                             // two topics
        "0001 61 00000002 00000000 00000002"   // "a": 0, 2
        "0002 6263 00000001 00000001"          // "bc": 1
        "0000018bcfe5687b 0000018bcfe56864");  // last update, start
const base::Bytes ongoing_v1 =
    hex("0001"                               // version
        "00000000000004d2 0005 0000ea60 01"  // producer id, epoch, timeout, status
        "03"                                 // two topics
        "02 61 03 00000000 00000002 00"      // "a": 0, 2; no tags
        "03 6263 02 00000001 00"             // "bc": 1; no tags
        "0000018bcfe5687b 0000018bcfe56864"  // last update, start
        "00");                               // no tags

/// A producer at its last epoch, so that every tag is present.
TransactionValue committing() {
    auto value = ongoing();
    value.state = State::prepare_commit;
    value.partitions = {{"a", 7}};
    value.producer.epoch = 32'767;
    value.previous_producer_id = 1234;
    value.next_producer_id = 5678;
    value.last_epoch = 32'766;
    value.client_version = 2;
    return value;
}
const base::Bytes committing_v1 =
    hex("0001"
        "00000000000004d2 7fff 0000ea60 02"
        "02 02 61 02 00000007 00"
        "0000018bcfe5687b 0000018bcfe56864"
        "04"                      // four tags, each with its number and size
        "00 08 00000000000004d2"  // previous producer id
        "01 08 000000000000162e"  // next producer id
        "02 02 0002"              // the client's transaction version
        "04 02 7ffe");            // last epoch

const base::Bytes empty_v0 =
    hex("0000"
        "00000000000004d2 0005 0000ea60 00"
        "ffffffff"  // null: it has no transaction
        "0000018bcfe5687b ffffffffffffffff");
const base::Bytes empty_v1 =
    hex("0001"
        "00000000000004d2 0005 0000ea60 00"
        "00"  // null
        "0000018bcfe5687b ffffffffffffffff 00");

TransactionValue empty() {
    auto value = ongoing();
    value.state = State::empty;
    value.partitions.clear();
    value.start = -1;
    return value;
}

TEST(TransactionRecords, TheEncodingMatchesKafkasByteForByte) {
    EXPECT_EQ(to_record("ord", ongoing(), 0), (Record{key, ongoing_v0}));
    EXPECT_EQ(to_record("ord", ongoing(), 1), (Record{key, ongoing_v1}));
    EXPECT_EQ(to_record("ord", ongoing(), 2), (Record{key, ongoing_v1}));
    EXPECT_EQ(to_record("ord", committing(), 2), (Record{key, committing_v1}));
    EXPECT_EQ(to_record("ord", empty(), 0), (Record{key, empty_v0}));
    EXPECT_EQ(to_record("ord", empty(), 2), (Record{key, empty_v1}));
    EXPECT_EQ(tombstone("ord"), (Record{key, std::nullopt}));
}

TEST(TransactionRecords, AnEndedTransactionHasNoPartitionsButNotNull) {
    auto value = empty();
    value.state = State::complete_abort;
    const auto bytes = *to_record("ord", value, 0).value;
    EXPECT_EQ(base::load_be<int32_t>(bytes.data() + 17), 0);
}

TEST(TransactionRecords, TheNextProducerIdSurvivesADowngrade) {
    EXPECT_EQ(to_record("ord", committing(), 0).value, committing_v1);
}

TEST(TransactionRecords, BothVersionsAreRead) {
    const auto value_of = [](const base::Bytes& bytes) {
        auto record = parse(key, bytes);
        EXPECT_TRUE(record.ok()) << record.status();
        EXPECT_EQ(record->transactional_id, "ord");
        return *record->value;
    };
    EXPECT_EQ(value_of(ongoing_v0), ongoing());
    EXPECT_EQ(value_of(ongoing_v1), ongoing());
    EXPECT_EQ(value_of(committing_v1), committing());
    EXPECT_EQ(value_of(empty_v0), empty());
    EXPECT_EQ(value_of(empty_v1), empty());
    const auto deleted = parse(key, std::nullopt);
    ASSERT_TRUE(deleted.ok());
    EXPECT_EQ(deleted->transactional_id, "ord");
    EXPECT_FALSE(deleted->value.has_value());
}

TEST(TransactionRecords, TagsOfLaterVersionsAreSkipped) {
    auto bytes = ongoing_v1;
    bytes.back() = std::byte{1};
    for (const auto b : hex("09 02 abcd")) bytes.push_back(b);
    const auto record = parse(key, bytes);
    ASSERT_TRUE(record.ok()) << record.status();
    EXPECT_EQ(record->value, ongoing());
}

TEST(TransactionRecords, DamageIsRefused) {
    for (const auto* bytes : {&ongoing_v0, &ongoing_v1, &committing_v1, &empty_v0, &empty_v1}) {
        for (size_t cut = 0; cut < bytes->size(); ++cut)
            EXPECT_FALSE(parse(key, base::View(*bytes).first(cut)).ok()) << "cut at " << cut;
        auto longer = *bytes;
        longer.push_back({});
        EXPECT_FALSE(parse(key, longer).ok());
    }
    for (size_t cut = 0; cut < key.size(); ++cut)
        EXPECT_FALSE(parse(base::View(key).first(cut), std::nullopt).ok()) << "cut at " << cut;
}

TEST(TransactionRecords, UnknownVersionsAndStatesAreNamed) {
    const auto reason = [](const base::Bytes& k, const base::Bytes& v) {
        return std::string(parse(k, v).status().message());
    };
    auto newer = ongoing_v1;
    base::store_be<int16_t>(newer.data(), 2);
    EXPECT_THAT(reason(key, newer), HasSubstr("a value of unknown version 2"));
    auto other = key;
    base::store_be<int16_t>(other.data(), 1);
    EXPECT_THAT(reason(other, ongoing_v1), HasSubstr("a key of unknown version 1"));
    // 6 and 7 are states that Kafka has in memory only.
    for (const int status : {-1, 6, 7}) {
        auto strange = ongoing_v0;
        strange[16] = static_cast<std::byte>(status);
        EXPECT_THAT(reason(key, strange), HasSubstr("unknown state " + std::to_string(status)));
    }
}

}  // namespace
}  // namespace transactions
