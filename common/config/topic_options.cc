#include "common/config/topic_options.h"

#include <cstdint>

#include "common/config/balancer_options.h"
#include "common/config/bucket_options.h"

namespace config {

namespace {

using namespace base::option;
using base::Option;

constexpr int64_t kUnlimited = INT64_MAX;

std::vector<Option> retention() {
    return {
        list(
            "cleanup.policy", "delete",
            "What happens to old segments: delete them, or compact them to the last record of each "
            "key, or both.")
            .one_of({"compact", "delete"})
            .or_else("log.cleanup.policy"),
        int64("retention.ms", 604'800'000,
              "A segment is deleted once its newest record is older than this. -1: no limit.")
            .at_least(-1)
            .or_else("log.retention.ms"),
        int64(
            "retention.bytes", -1,
            "The oldest segments of a partition are deleted while it holds more than this. -1: no "
            "limit.")
            .unlimited_if_negative()
            .or_else("log.retention.bytes"),
        int64("delete.retention.ms", 86'400'000,
              "How long a compacted topic keeps delete markers (tombstones).")
            .at_least(0)
            .or_else("log.cleaner.delete.retention.ms"),
        int64("min.compaction.lag.ms", 0, "A record is not compacted away before it is this old.")
            .at_least(0)
            .or_else("log.cleaner.min.compaction.lag.ms"),
        int64("max.compaction.lag.ms", kUnlimited,
              "Maximum time that a record remains ineligible for compaction.")
            .at_least(1)
            .or_else("log.cleaner.max.compaction.lag.ms"),
        float64("min.cleanable.dirty.ratio", "0.5",
                "Share of a log that must have been written since its last compaction before it is "
                "compacted again.")
            .between(0.0, 1.0)
            .or_else("log.cleaner.min.cleanable.ratio"),
        int64("file.delete.delay.ms", 60'000,
              "How long a deleted segment's files stay on disk, for reads in progress.")
            .at_least(0)
            .or_else("log.segment.delete.delay.ms"),
    };
}

std::vector<Option> segments() {
    return {
        int32("segment.bytes", 1 << 30, "A new segment is rolled at this size.")
            .at_least(1024)
            .or_else("log.segment.bytes"),
        int64("segment.ms", 604'800'000,
              "A new segment is rolled after this time, even if the last one is not full.")
            .at_least(1)
            .or_else("log.roll.ms"),
        int64("segment.jitter.ms", 0,
              "Random time of up to this much subtracted from segment.ms, so that partitions don't "
              "roll all at once.")
            .at_least(0)
            .or_else("log.roll.jitter.ms"),
        int32("segment.index.bytes", 10 << 20,
              "A new segment is rolled when the offset index has this size.")
            .at_least(4)
            .or_else("log.index.size.max.bytes"),
        int32("index.interval.bytes", 4096,
              "Bytes of records between two entries of the offset index.")
            .at_least(0)
            .or_else("log.index.interval.bytes"),
        boolean("preallocate", false, "Reserve a new segment's space on disk at once.")
            .or_else("log.preallocate")
            .without_effect("segments grow as they are written"),
        int64("flush.messages", kUnlimited, "Sync a partition after this many records.")
            .at_least(1)
            .or_else("log.flush.interval.messages")
            .without_effect("every acks=all produce is synced, unless write.caching is on"),
        int64("flush.ms", kUnlimited, "Sync a partition after this time.")
            .at_least(0)
            .or_else("log.flush.interval.ms")
            .without_effect("every acks=all produce is synced, unless write.caching is on"),
    };
}

std::vector<Option> records() {
    return {
        int32("max.message.bytes", 1'048'588, "Largest record batch, as it is sent (compressed).")
            .at_least(0)
            .or_else("message.max.bytes"),
        int32("max.decompressed.message.bytes", 2'147'483'639,
              "Largest record that a producer may send in a compressed batch, once decompressed. "
              "A whole batch is limited to 64 MiB, or to max.message.bytes up to 256 MiB.")
            .at_least(1)
            .or_else("max.decompressed.message.bytes"),
        string("compression.type", "producer",
               "Compression codec for stored batches; producer: as the producer sent them.")
            .one_of({"uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"})
            .or_else("compression.type"),
        int32("compression.gzip.level", -1,
              "Level for compression.type=gzip. -1: the codec's default.")
            .between(int64_t{-1}, int64_t{9})
            .not_zero()
            .or_else("compression.gzip.level"),
        int32("compression.lz4.level", 9, "Level for compression.type=lz4.")
            .between(int64_t{1}, int64_t{17})
            .or_else("compression.lz4.level"),
        int32("compression.zstd.level", 3, "Level for compression.type=zstd.")
            .between(int64_t{-131072}, int64_t{22})
            .or_else("compression.zstd.level"),
        string(
            "message.timestamp.type", "CreateTime",
            "Timestamp of a record: when the producer created it, or when the broker appended it.")
            .one_of({"CreateTime", "LogAppendTime"})
            .or_else("log.message.timestamp.type"),
        int64("message.timestamp.before.max.ms", kUnlimited,
              "A record with a timestamp this much before the broker's clock is rejected.")
            .at_least(0)
            .or_else("log.message.timestamp.before.max.ms"),
        int64("message.timestamp.after.max.ms", 3'600'000,
              "A record with a timestamp this much after the broker's clock is rejected.")
            .at_least(0)
            .or_else("log.message.timestamp.after.max.ms"),
    };
}

std::vector<Option> schemas() {
    const auto strategy = [](const char* name, const char* help) {
        return string(name, topic_name_strategy, help)
            .one_of({topic_name_strategy, record_name_strategy, topic_record_name_strategy});
    };
    return {
        boolean("confluent.key.schema.validation", false,
                "Reject a record unless its key is null, or starts with the id of a schema that is "
                "registered under the key's subject.")
            .own(),
        boolean("confluent.value.schema.validation", false,
                "Reject a record unless its value is null, or starts with the id of a schema that "
                "is registered under the value's subject.")
            .own(),
        strategy("confluent.key.subject.name.strategy",
                 "The subject that keys are validated against: TOPIC-key, the record's name, or "
                 "TOPIC- and the record's name.")
            .own(),
        strategy("confluent.value.subject.name.strategy",
                 "The subject that values are validated against: TOPIC-value, the record's name, "
                 "or TOPIC- and the record's name.")
            .own(),
        boolean("key.schema.validation.strict", false,
                "As confluent.key.schema.validation, and the key must also decode with its schema.")
            .own(),
        boolean("value.schema.validation.strict", false,
                "As confluent.value.schema.validation, and the value must also decode with its "
                "schema.")
            .own(),
    };
}

std::vector<Option> safety() {
    return {
        int32("min.insync.replicas", 1,
              "With fewer in-sync replicas, a produce with acks=all is rejected, and the high "
              "watermark does not advance. If not set, it is 2 once the cluster has three brokers, "
              "and 1 before that. Capped at the topic's replication factor.")
            .at_least(1)
            .or_else("min.insync.replicas"),
        boolean("unclean.leader.election.enable", false,
                "Whether a replica that may lack acknowledged records can become leader when no "
                "other is left.")
            .or_else("unclean.leader.election.enable"),
        boolean(
            "write.caching", false,
            "Acknowledge acks=all once all in-sync replicas have the record in memory, as Kafka "
            "does, instead of on disk.")
            .or_else("write.caching")
            .own(),
        list("leader.replication.throttled.replicas", "",
             "Leaders that send at their leader.replication.throttled.rate to followers that are "
             "not in sync, as PARTITION:BROKER, separated by commas; * for all.")
            .of_replicas(),
        list("follower.replication.throttled.replicas", "",
             "Followers that receive records at their follower.replication.throttled.rate while "
             "they are not in sync, as PARTITION:BROKER, separated by commas; * for all.")
            .of_replicas(),
        string(balancer_mode, "auto",
               "Which partitions the balancer moves between brokers to even out the load: auto, "
               "all but those that have one replica or were assigned explicitly; all; or off. "
               "Replicas on dead and leaving brokers are replaced in any case.")
            .one_of({"auto", "all", "off"})
            .own(),
        boolean("schema.registry.store", false,
                "Marks the topic in which the brokers' schema registry stores its state. Brokers "
                "set it when they create that topic; clients can't.")
            .own(),
    };
}

/// Of Kafka's features that are not there, so that its tools and other clusters' topics are taken.
std::vector<Option> not_served() {
    return {
        boolean("errors.deadletterqueue.group.enable", false,
                "Whether share groups may write their dead letters to this topic."),
        int32("internal.segment.bytes", std::nullopt,
              "Replaces segment.bytes in Kafka's own tests.")
            .without_effect("segment.bytes may be as small as a test needs it"),
    };
}

base::OptionTable topic_table() {
    std::vector<Option> all;
    for (auto part : {retention(), segments(), records(), schemas(), safety(),
                      tiered_topic_options(), not_served()})
        for (auto& option : part) all.push_back(std::move(option).in(base::OptionScope::topic));
    return base::OptionTable(std::move(all));
}

}  // namespace

const base::OptionTable& topic_options() {
    static const base::OptionTable options = topic_table();
    return options;
}

}  // namespace config
