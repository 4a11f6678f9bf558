#include "services/groups/records.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>

#include "common/base/endian.h"
#include "common/base/source_tree.h"
#include "common/kafka/consumer_protocol.h"
#include "services/groups/tasks.h"

namespace groups {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Written by Kafka's own classes: tests/golden/generate/groups.
const std::map<std::string, base::Bytes>& golden() {
    static const auto all = [] {
        std::map<std::string, base::Bytes> map;
        std::ifstream in(base::source_tree("tests/golden/groups_records.txt"));
        for (std::string name, hex; in >> name >> hex;) {
            if (name.starts_with("partition_of:")) {
                in >> hex;
                continue;
            }
            base::Bytes bytes;
            for (size_t i = 0; i + 1 < hex.size(); i += 2)
                bytes.push_back(static_cast<std::byte>(std::stoi(hex.substr(i, 2), nullptr, 16)));
            map[name] = bytes;
        }
        return map;
    }();
    return all;
}

OffsetCommitValue offset_of(int version) {
    OffsetCommitValue v{
        .offset = 1234567890123, .metadata = "note", .commit_timestamp = 1700000000123};
    if (version >= 3) v.leader_epoch = 5;
    if (version == 1) v.expire_timestamp = 1700000600123;
    if (version == 4) v.topic_id = {0x0123456789abcdef, 0xfedcba9876543210};
    return v;
}

GroupMetadataValue group_of(int version) {
    auto bytes = [](std::initializer_list<int> list) {
        base::Bytes b;
        for (int i : list) b.push_back(static_cast<std::byte>(i));
        return b;
    };
    GroupMetadataValue v{.protocol_type = "consumer",
                         .generation = 7,
                         .protocol = "range",
                         .leader = "consumer-1-abc"};
    if (version >= 2) v.current_state_timestamp = 1700000000123;
    v.members.push_back({.member_id = "consumer-1-abc",
                         .client_id = "consumer-1",
                         .client_host = "/127.0.0.1",
                         .rebalance_timeout = version >= 1 ? 300000 : -1,
                         .session_timeout = 45000,
                         .subscription = bytes({0, 1, 2, 3}),
                         .assignment = bytes({9, 8})});
    v.members.push_back({.member_id = "consumer-2-def",
                         .client_id = "consumer-2",
                         .client_host = "/10.0.0.7",
                         .rebalance_timeout = version >= 1 ? 60000 : -1,
                         .session_timeout = 10000});
    if (version >= 3) v.members[1].group_instance_id = "static-é";
    return v;
}

TEST(GroupRecords, EveryVersionThatKafkaWroteIsRead) {
    for (int v = 0; v <= 4; ++v) {
        const auto n = "_v" + std::to_string(v);
        const auto offset = parse(golden().at("offset_key_v1"), golden().at("offset_value" + n));
        ASSERT_TRUE(offset.ok()) << offset.status();
        EXPECT_EQ(std::get<OffsetRecord>(*offset).key, (OffsetKey{"grüppe", "topic", 42}));
        EXPECT_EQ(std::get<OffsetRecord>(*offset).value, offset_of(v));
        const auto group = parse(golden().at("group_key_v2"), golden().at("group_value" + n));
        ASSERT_TRUE(group.ok()) << group.status();
        EXPECT_EQ(std::get<GroupRecord>(*group).key.group, "grüppe");
        EXPECT_EQ(std::get<GroupRecord>(*group).value, group_of(v));
    }
    const auto old = parse(golden().at("offset_key_v0"), std::nullopt);
    ASSERT_TRUE(old.ok());
    EXPECT_EQ(std::get<OffsetRecord>(*old).key, (OffsetKey{"group", "topic", 3}));
    EXPECT_FALSE(std::get<OffsetRecord>(*old).value.has_value());
}

TEST(GroupRecords, WhatIsWrittenIsByteForByteKafkas) {
    const OffsetKey key{"grüppe", "topic", 42};
    EXPECT_EQ(to_record(key, offset_of(4)),
              (Record{golden().at("offset_key_v1"), golden().at("offset_value_v4")}));
    EXPECT_EQ(to_record(key, offset_of(1)).value, golden().at("offset_value_v1"));
    EXPECT_EQ(to_record(key, {.offset = 1, .commit_timestamp = 2}).value,
              golden().at("offset_value_no_topic_id_v4"));
    EXPECT_EQ(to_record("grüppe", group_of(3)),
              (Record{golden().at("group_key_v2"), golden().at("group_value_v3")}));
    const GroupMetadataValue empty{
        .protocol_type = "consumer", .generation = 8, .current_state_timestamp = 1700000000124};
    EXPECT_EQ(to_record("g", empty).value, golden().at("group_value_empty_v3"));
    EXPECT_EQ(tombstone(key), (Record{golden().at("offset_key_v1"), std::nullopt}));
    EXPECT_EQ(tombstone("grüppe"), (Record{golden().at("group_key_v2"), std::nullopt}));
}

TEST(GroupRecords, BytesThatAreNoRecordAreRefused) {
    for (const auto& [name, bytes] : golden()) {
        if (!name.starts_with("group_value") && !name.starts_with("offset_value")) continue;
        const auto& key = golden().at(name.starts_with("group") ? "group_key_v2" : "offset_key_v1");
        for (size_t cut = 0; cut < bytes.size(); ++cut)
            EXPECT_FALSE(parse(key, base::View(bytes).first(cut)).ok())
                << name << " cut at " << cut;
        auto longer = bytes;
        longer.push_back({});
        EXPECT_FALSE(parse(key, longer).ok()) << name;
        auto newer = bytes;
        base::store_be<int16_t>(newer.data(), 5);
        EXPECT_THAT(parse(key, newer).status().message(), HasSubstr("version 5"));
    }
    EXPECT_FALSE(parse({}, std::nullopt).ok());
    EXPECT_FALSE(parse(base::as_bytes("\xff\xff"), std::nullopt).ok());
}

TEST(GroupRecords, ThoseOfConsumerGroupsAreKafkas) {
    using namespace consumer;
    const base::Uuid t{0x0123456789abcdef, 0xfedcba9876543210};
    const auto check = [](const std::string& key, const std::string& value, const std::string& name,
                          auto content) {
        const ConsumerRecord record{"g", name, std::optional(std::move(content))};
        const Record kafkas{golden().at("consumer_" + key + "_key"),
                            golden().at("consumer_" + value + "_v0")};
        EXPECT_EQ(to_record(record), kafkas) << value;
        const auto parsed = parse(kafkas.key, kafkas.value);
        ASSERT_TRUE(parsed.ok()) << value << parsed.status();
        EXPECT_EQ(std::get<ConsumerRecord>(*parsed), record) << value;
    };
    check("epoch", "epoch", "", GroupEpoch{7, -9});
    check("partitions", "partitions", "", PartitionMetadata{});
    check("member", "member", "m",
          MemberMetadata{"i", "r", "c", "/h", {"a", "b"}, "t.*", 300'000, "range"});
    check("member", "classic_member", "m",
          MemberMetadata{.client_id = "c",
                         .client_host = "/h",
                         .topics = {"a", "b"},
                         .rebalance_timeout_ms = 300'000,
                         .classic = {{10'000, {{"range", {std::byte{'x'}}}}}}});
    check("target_epoch", "target_epoch", "", TargetEpoch{6, 1700000000123});
    check("target", "target", "m", Target{{{t, 0}, {t, 2}}});
    check("current", "current", "m",
          CurrentAssignment{
              5, 4, MemberState::unrevoked, {{{t, 0}, {t, 2}}, {2, 5}}, {{{t, 1}}, {3}}});
    check("pattern", "pattern", "t.*", ResolvedPattern{{"t", "t2"}, 12, 1700000000123});
}

TEST(GroupRecords, PartitionsWithoutEpochsHaveTheirMembers) {
    const auto parsed = parse(golden().at("consumer_current_key"),
                              golden().at("consumer_current_without_epochs_v0"));
    ASSERT_TRUE(parsed.ok());
    const auto& value = std::get<consumer::ConsumerRecord>(*parsed).value;
    const auto current = std::get<std::optional<consumer::CurrentAssignment>>(value);
    EXPECT_THAT(current.value_or(consumer::CurrentAssignment{}).assigned.epochs, ElementsAre(5, 5));
}

TEST(GroupRecords, KindsOfOtherGroupsAreToldApart) {
    const auto record = parse(base::as_bytes(std::string_view("\0\77rest", 6)), std::nullopt);
    ASSERT_TRUE(record.ok());
    EXPECT_EQ(std::get<ForeignRecord>(*record).kind, 63);
}

TEST(GroupRecords, SubscriptionsOfEveryVersionNameTheirTopics) {
    for (int v = 0; v <= 3; ++v) {
        const auto& bytes = golden().at("subscription_v" + std::to_string(v));
        const auto topics = kafka::read_subscription(bytes);
        ASSERT_TRUE(topics.has_value());
        EXPECT_THAT(*topics, ElementsAre("orders", "paÿments"));
        for (size_t cut = 0; cut < 2 + 4 + 2 + 6 + 2 + 9; ++cut)
            EXPECT_FALSE(kafka::read_subscription(base::View(bytes).first(cut))) << cut;
    }
}

TEST(GroupRecords, ThoseOfStreamsGroupsAreKafkas) {
    const auto check = [](const std::string& sample, const std::string& name, auto content) {
        const streams::StreamsRecord record{"g", name, std::optional(std::move(content))};
        const Record kafkas{golden().at("streams_" + sample + "_key"),
                            golden().at("streams_" + sample + "_v0")};
        EXPECT_EQ(to_record(record), kafkas) << sample;
        const auto parsed = parse(kafkas.key, kafkas.value);
        ASSERT_TRUE(parsed.ok()) << sample << parsed.status();
        EXPECT_EQ(std::get<streams::StreamsRecord>(*parsed), record) << sample;
    };
    const streams::Task active{streams::packed_id("0", streams::Role::active), 2};
    const streams::Task standby{streams::packed_id("1", streams::Role::standby), 0};
    check("member", "m",
          consumer::MemberMetadata{.instance_id = "i",
                                   .client_id = "c",
                                   .client_host = "/h",
                                   .rebalance_timeout_ms = 300000,
                                   .streams = {{1, "p", {{"host", 40000}}, {{"zone", "a"}}}}});
    check("epoch", "", consumer::GroupEpoch{7, -9});
    check("target_epoch", "", consumer::TargetEpoch{6, 1700000000123});
    check("target", "m", consumer::Target{{active, standby}});
    check("current", "m",
          consumer::CurrentAssignment{
              5, 4, consumer::MemberState::unrevoked, {{active}, {3}}, {{standby}, {4}}});
    check("topology", "",
          kafka::StreamsTopology{1,
                                 {{"0",
                                   {"t"},
                                   {},
                                   {{"log", 0, 3, {{"k", "v"}}}},
                                   {"out"},
                                   {{"in", 2, 0, {}}},
                                   {{{0}, {}, {0}}}}}});
}

TEST(GroupRecords, ThoseOfShareGroupsAreKafkas) {
    const base::Uuid t{0x0123456789abcdef, 0xfedcba9876543210};
    const auto check = [](const std::string& sample, const std::string& name, auto content) {
        const share::ShareRecord record{"g", name, std::optional(std::move(content))};
        const Record kafkas{golden().at("share_" + sample + "_key"),
                            golden().at("share_" + sample + "_v0")};
        EXPECT_EQ(to_record(record), kafkas) << sample;
        const auto parsed = parse(kafkas.key, kafkas.value);
        ASSERT_TRUE(parsed.ok()) << sample << parsed.status();
        EXPECT_EQ(std::get<share::ShareRecord>(*parsed), record) << sample;
    };
    check("member", "m",
          consumer::MemberMetadata{.client_id = "c", .client_host = "/h", .topics = {"a", "b"}});
    check("epoch", "", consumer::GroupEpoch{7, -9});
    check("target_epoch", "", consumer::TargetEpoch{6, 1700000000123});
    check("target", "m", consumer::Target{{{t, 0}, {t, 2}}});
    check("current", "m",
          consumer::CurrentAssignment{
              .epoch = 5, .previous_epoch = 4, .assigned = {{{t, 0}, {t, 2}}, {5, 5}}});
    const base::Uuid old{1, 2};
    check("state", "",
          share::StatePartitions{{{t, 2}}, {{t, 0}, {t, 1}}, {old}, {{t, "t"}, {old, "old"}}});
}

}  // namespace
}  // namespace groups
