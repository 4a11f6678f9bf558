// Configs as resolved against an image.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/broker_options.h"
#include "common/config/described_config.h"
#include "common/config/view.h"
#include "common/metadata/config_notes.h"
#include "common/metadata/delta.h"
#include "common/metadata/drained.h"
#include "common/metadata/records.h"

namespace metadata {
namespace {

using config::ConfigEntry;
using config::Configs;
using config::ConfigSource;
using config::ConfigView;
using config::described_for_broker;
using config::described_for_cluster;
using config::described_for_topic;
using config::kDrained;

constexpr base::BrokerId kSelf{0};

ImagePtr image_with(const std::vector<v1::Record>& records) {
    Delta delta{Image::empty()};
    for (const auto& r : records) EXPECT_TRUE(delta.replay(r).ok()) << r.ShortDebugString();
    return delta.apply();
}

using Synonyms = std::vector<ConfigEntry::Synonym>;

TEST(Config, DefaultsComeFromTheBrokersTable) {
    Configs none;
    ConfigView view(*Image::empty(), kSelf, none);
    auto e = view.topic("t", "retention.ms");
    EXPECT_EQ(e.value, "604800000");
    EXPECT_EQ(e.source, ConfigSource::fallback);
    EXPECT_EQ(e.synonyms, (Synonyms{{"log.retention.hours", "168", ConfigSource::fallback}}));
    EXPECT_EQ(view.topic_int("t", "segment.ms"), 604'800'000);
    EXPECT_EQ(view.topic_int("t", "segment.jitter.ms"), 0);
    EXPECT_EQ(view.topic_int("t", "flush.ms"), INT64_MAX);
    EXPECT_EQ(view.topic_list("t", "cleanup.policy"), (std::vector<std::string>{"delete"}));
    EXPECT_EQ(view.topic_double("t", "min.cleanable.dirty.ratio"), 0.5);
    EXPECT_FALSE(view.topic_bool("t", "write.caching"));
    EXPECT_EQ(view.topic_string("t", "compression.type"), "producer");
    EXPECT_EQ(view.broker_string("broker.rack"), "");
    EXPECT_EQ(view.broker_int("num.partitions"), 1);
    EXPECT_TRUE(view.broker_bool("auto.create.topics.enable"));
}

TEST(Config, ADefaultIsDescribedOnlyUnderTheBrokerOptionsOwnName) {
    Configs none;
    ConfigView view(*Image::empty(), kSelf, none);
    const auto synonyms = [&](const Configs& own, const char* option) {
        return described_for_topic(view.topic(own, option)).synonyms;
    };
    for (const char* option : {"retention.ms", "segment.ms", "segment.jitter.ms", "flush.ms",
                               "leader.replication.throttled.replicas"})
        EXPECT_EQ(synonyms({}, option), Synonyms{}) << option;
    EXPECT_EQ(synonyms({{"retention.ms", "5"}}, "retention.ms"),
              (Synonyms{{"retention.ms", "5", ConfigSource::dynamic_topic}}));
    EXPECT_EQ(synonyms({}, "retention.bytes"),
              (Synonyms{{"log.retention.bytes", "-1", ConfigSource::fallback}}));
    EXPECT_EQ(described_for_broker(view.broker("log.retention.ms")).synonyms, Synonyms{});

    const auto image = image_with({broker_config_record(kNoBroker, "log.retention.ms", "3")});
    const auto inherited = ConfigView(*image, kSelf, none).topic("t", "retention.ms");
    EXPECT_EQ(described_for_topic(inherited).synonyms,
              (Synonyms{{"log.retention.ms", "3", ConfigSource::dynamic_default_broker},
                        {"log.retention.hours", "168", ConfigSource::fallback}}));
}

TEST(Config, AThrottleIsListedOnlyIfItIsSet) {
    const auto image =
        image_with({broker_config_record(kSelf, "leader.replication.throttled.rate", "3")});
    Configs none;
    ConfigView view(*image, kSelf, none);
    EXPECT_TRUE(config::is_listed(view.broker("leader.replication.throttled.rate")));
    EXPECT_FALSE(config::is_listed(view.broker("follower.replication.throttled.rate")));
    EXPECT_TRUE(config::is_listed(view.broker("log.retention.ms")));
}

TEST(Config, MinIsrIsDescribedAsADefaultOfTheCluster) {
    const std::string name = "min.insync.replicas";
    Configs file;
    ConfigView view(*Image::empty(), kSelf, file);
    for (const auto& entry :
         {described_for_topic(view.topic("t", name)), described_for_broker(view.broker(name))}) {
        EXPECT_EQ(entry.source, ConfigSource::dynamic_default_broker);
        EXPECT_EQ(entry.synonyms, (Synonyms{{name, "1", ConfigSource::dynamic_default_broker},
                                            {name, "1", ConfigSource::fallback}}));
    }
    const auto of_cluster = [&](const Image& image) {
        const auto entries = described_for_cluster(ConfigView(image, kSelf, file));
        EXPECT_EQ(entries.size(), 1u);
        return entries.at(0).value;
    };
    EXPECT_EQ(of_cluster(*Image::empty()), "1");
    file[name] = "2";
    EXPECT_EQ(of_cluster(*image_with({broker_config_record(kSelf, name, "3")})), "2");
    EXPECT_EQ(of_cluster(*image_with({broker_config_record(kNoBroker, name, "4")})), "4");
}

TEST(Config, TopicDefaultsAgreeWithTheBrokersDefaults) {
    Configs none;
    ConfigView view(*Image::empty(), kSelf, none);
    for (const auto& e : view.all_topic("t"))
        EXPECT_EQ(e.value, e.option->fallback) << e.option->name;
}

TEST(Config, EveryBrokerValueInForceParses) {
    Configs none;
    ConfigView view(*Image::empty(), kSelf, none);
    for (const auto& e : view.all_broker())
        EXPECT_TRUE(!e.value || parse(*e.option, *e.value).ok()) << e.option->name;
    Configs old_name{{"broker.id", "7"}};
    EXPECT_EQ(ConfigView(*Image::empty(), kSelf, old_name).broker_int("node.id"), 7);
    EXPECT_EQ(view.broker_int("node.id"), 0);
}

TEST(Config, PrecedenceIsTopicBrokerClusterFileDefault) {
    std::vector<v1::Record> records{
        topic_record("t", {1, 1}),
        broker_config_record(kNoBroker, "log.retention.ms", "3"),
        broker_config_record(kSelf, "log.retention.ms", "4"),
        broker_config_record(base::BrokerId{1}, "log.retention.ms", "77"),
        topic_config_record("t", "retention.ms", "5"),
    };
    auto image = image_with(records);
    Configs file{{"log.retention.hours", "1"}, {"log.retention.minutes", "2"}};
    ConfigView view(*image, kSelf, file);
    auto e = view.topic("t", "retention.ms");
    EXPECT_EQ(e.value, "5");
    EXPECT_EQ(e.synonyms, (Synonyms{{"retention.ms", "5", ConfigSource::dynamic_topic},
                                    {"log.retention.ms", "4", ConfigSource::dynamic_broker},
                                    {"log.retention.ms", "3", ConfigSource::dynamic_default_broker},
                                    {"log.retention.minutes", "2", ConfigSource::static_broker},
                                    {"log.retention.hours", "1", ConfigSource::static_broker},
                                    {"log.retention.hours", "168", ConfigSource::fallback}}));
    EXPECT_EQ(view.topic_int("other", "retention.ms"), 4);
    EXPECT_EQ(ConfigView(*image, base::BrokerId{2}, file).topic_int("other", "retention.ms"), 3);
    EXPECT_EQ(ConfigView(*Image::empty(), kSelf, file).topic_int("t", "retention.ms"), 120'000);
    EXPECT_EQ(view.broker("log.retention.ms").source, ConfigSource::dynamic_broker);
    ASSERT_EQ(view.all_cluster_wide().size(), 1u);
    EXPECT_EQ(view.all_cluster_wide()[0].value, "3");
}

TEST(Config, UnitsOfSynonymsAreConverted) {
    Configs forever{{"log.retention.hours", "-1"}, {"log.roll.hours", "2"}};
    ConfigView view(*Image::empty(), kSelf, forever);
    EXPECT_EQ(view.topic_int("t", "retention.ms"), -1);
    EXPECT_EQ(view.topic_int("t", "segment.ms"), 7'200'000);
    EXPECT_EQ(view.broker("log.roll.ms").value, "7200000");
    EXPECT_EQ(view.broker_int("log.retention.ms"), -1);
}

TEST(Config, OnlyOptionsThatCanChangeAtRunTimeAreWritable) {
    Configs none;
    ConfigView view(*Image::empty(), kSelf, none);
    EXPECT_TRUE(view.broker("listeners").read_only);
    EXPECT_FALSE(view.broker("log.retention.ms").read_only);
    EXPECT_FALSE(view.topic("t", "retention.ms").read_only);
    EXPECT_FALSE(view.broker_set("listeners"));
}

TEST(Config, DefaultsAreSafeOnceThereAreThreeBrokers) {
    std::vector<v1::Record> records;
    for (int32_t id = 0; id < 3; ++id) {
        Broker b;
        b.id = base::BrokerId{id};
        records.push_back(broker_record(b));
    }
    auto image = image_with(records);
    Configs none;
    ConfigView view(*image, kSelf, none);
    EXPECT_EQ(view.broker_int("default.replication.factor"), 3);
    EXPECT_EQ(min_isr(view, "t", 3), 2);
    EXPECT_EQ(min_isr(view, "t", 1), 1);
    Configs said{{"min.insync.replicas", "1"}, {"default.replication.factor", "1"}};
    EXPECT_EQ(min_isr(ConfigView(*image, kSelf, said), "t", 3), 1);
    EXPECT_EQ(ConfigView(*image, kSelf, said).broker_int("default.replication.factor"), 1);
}

std::optional<std::string> value_of(const std::vector<ConfigEntry>& entries,
                                    std::string_view name) {
    for (const auto& e : entries)
        if (e.option->name == name) return e.value;
    return std::nullopt;
}

TEST(Config, AGroupHasWhatIsSetOfItOrKafkasDefault) {
    const std::string name = "consumer.session.timeout.ms";
    const auto image = image_with({group_config_record("g", name, "50000")});
    Configs none;
    ConfigView view(*image, kSelf, none);
    EXPECT_EQ(value_of(view.all_group("g"), name), "50000");
    EXPECT_EQ(value_of(view.all_group("g"), "consumer.heartbeat.interval.ms"), "5000");
    EXPECT_EQ(value_of(view.all_group("other"), name), "45000");
    for (const auto& e : view.all_group("g")) {
        const bool own = e.option->name == name;
        EXPECT_EQ(e.source, own ? ConfigSource::dynamic_group : ConfigSource::fallback);
        EXPECT_EQ(e.synonyms.size(), own ? 2u : 1u) << e.option->name;
        EXPECT_FALSE(e.read_only) << e.option->name;
    }
}

/// As after a downgrade, or beside nodes of a later version.
TEST(Config, WhatOnlyALaterVersionCanReadIsShownAndTheNextValueHolds) {
    const auto image =
        image_with({topic_record("t", {1, 1}), topic_config_record("t", "compression.type", "zst9"),
                    topic_config_record("t", "compression.zstd.level", "23"),
                    topic_config_record("t", "min.insync.replicas", "most"),
                    topic_config_record("t", "message.timestamp.type", "Both"),
                    broker_config_record(kNoBroker, "min.insync.replicas", "all"),
                    broker_config_record(kSelf, "log.message.timestamp.type", "LogAppendTime"),
                    broker_config_record(kSelf, "leader.replication.throttled.rate", "1 MB")});
    const Configs file{{"min.insync.replicas", "3"}};
    const ConfigView view(*image, kSelf, file);
    EXPECT_EQ(view.topic_string("t", "compression.type"), "producer");
    EXPECT_EQ(view.topic_int("t", "compression.zstd.level"), 3);
    EXPECT_EQ(view.topic_string("t", "message.timestamp.type"), "LogAppendTime");
    EXPECT_EQ(min_isr(view, "t", 5), 3);
    EXPECT_EQ(view.broker_int("leader.replication.throttled.rate"), INT64_MAX);
    const auto shown = view.topic("t", "compression.type");
    EXPECT_EQ(shown.value, "zst9");
    EXPECT_EQ(shown.source, ConfigSource::dynamic_topic);
    EXPECT_EQ(value_of(view.all_broker(), "leader.replication.throttled.rate"), "1 MB");
}

TEST(Config, ATopicWhoseRetentionCantBeReadKeepsItsRecords) {
    const auto image = image_with(
        {topic_record("t", {1, 1}), topic_config_record("t", "retention.ms", "7 days"),
         topic_config_record("t", "retention.bytes", "1g"),
         topic_config_record("t", "cleanup.policy", "archive"), topic_record("other", {1, 2}),
         broker_config_record(kNoBroker, "log.retention.ms", "30 days")});
    const Configs file{{"log.retention.hours", "1"}};
    const ConfigView view(*image, kSelf, file);
    EXPECT_EQ(view.topic_int("t", "retention.ms"), -1);
    EXPECT_EQ(view.topic_int("t", "retention.bytes"), -1);
    EXPECT_TRUE(view.topic_list("t", "cleanup.policy").empty());
    EXPECT_EQ(view.topic_int("other", "retention.ms"), -1);
}

TEST(Config, OptionsWithoutAPlaceHereAreShownOnceTheyAreSet) {
    const auto image = image_with({topic_record("t", {1, 1}), topic_config_record("t", "new", "1"),
                                   broker_config_record(kSelf, "num.replica.fetchers", "03"),
                                   broker_config_record(kNoBroker, "new", "4"),
                                   broker_config_record(kNoBroker, "log.cleaner.threads", "5")});
    const Configs none;
    const ConfigView view(*image, kSelf, none);
    EXPECT_EQ(value_of(view.all_topic("t"), "internal.segment.bytes"), std::nullopt);
    const auto all = view.all_broker();
    EXPECT_EQ(value_of(all, "num.replica.fetchers"), "3");
    EXPECT_EQ(value_of(all, "log.cleaner.threads"), "5");
    EXPECT_EQ(value_of(all, "log.cleaner.io.buffer.size"), std::nullopt) << "nobody has set it";
    EXPECT_EQ(view.all_cluster_wide().size(), 1u);
}

TEST(Config, ValuesAreShownInOneFormHoweverTheyWereStored) {
    const auto image = image_with({topic_record("t", {1, 1}),
                                   topic_config_record("t", "cleanup.policy", "compact, delete"),
                                   topic_config_record("t", "preallocate", "TRUE"),
                                   broker_config_record(kNoBroker, "log.retention.ms", "0003")});
    const Configs file{{"log.segment.bytes", " 2048"}};
    const ConfigView view(*image, kSelf, file);
    EXPECT_EQ(view.topic("t", "cleanup.policy").value, "compact,delete");
    EXPECT_EQ(view.topic("t", "preallocate").value, "true");
    EXPECT_EQ(view.topic("t", "retention.ms").value, "3");
    EXPECT_EQ(view.topic("t", "segment.bytes").value, "2048");
    EXPECT_EQ(view.all_cluster_wide()[0].value, "3");
}

TEST(Config, NotesSayOnceWhatDoesNotActAsItSays) {
    const std::vector<v1::Record> records{
        topic_record("a", {1, 1}),
        topic_record("b", {1, 2}),
        topic_config_record("a", "compression.type", "zst9"),
        topic_config_record("b", "compression.type", "zst9"),
        topic_config_record("b", "retention.ms", "7d"),
        topic_config_record("b", "segment.ms", "7"),
        topic_config_record("b", "remote.storage.enable", "false"),
        broker_config_record(kSelf, "new.secret", "2"),
        broker_config_record(kSelf, "num.io.threads", "2"),
        broker_config_record(base::BrokerId{1}, "num.io.threads", "2"),
        broker_config_record(kNoBroker, "log.cleaner.threads", "5"),
    };
    Delta first{Image::empty()};
    for (const auto& r : records) ASSERT_TRUE(first.replay(r).ok());
    const auto image = first.apply();
    EXPECT_THAT(
        config_notes(*Image::empty(), *image, first, kSelf),
        testing::UnorderedElementsAre(
            "config of topic a and 1 more: compression.type=zst9: must be one of uncompressed, "
            "zstd, lz4, snappy, gzip, producer; this version uses the value without it",
            "config of topic b: retention.ms=7d: not a whole number of milliseconds; this version "
            "uses retention.ms=-1",
            "config of this broker: new.secret is not known to this version, and has no effect",
            "config of this broker: num.io.threads has no effect at run time: a broker uses the "
            "value from its start",
            "config of all brokers: log.cleaner.threads has no effect: the cleaner has its own "
            "pace"));
    Delta second{image};
    for (const auto& r : {topic_config_record("b", "segment.ms", "8"),
                          broker_config_record(kSelf, "log.retention.ms", "2")})
        ASSERT_TRUE(second.replay(r).ok());
    EXPECT_THAT(config_notes(*image, *second.apply(), second, kSelf), testing::IsEmpty());
}

TEST(Config, ABrokerIsDrainedWhoseOwnOptionSaysSo) {
    constexpr base::BrokerId other{1}, back{2};
    const auto image = image_with({broker_config_record(kSelf, kDrained, " TRUE"),
                                   broker_config_record(other, "log.retention.ms", "4"),
                                   broker_config_record(back, kDrained, "false")});
    EXPECT_TRUE(drained(*image, kSelf));
    for (const auto id : {other, back, base::BrokerId{3}}) EXPECT_FALSE(drained(*image, id));
}

}  // namespace
}  // namespace metadata
