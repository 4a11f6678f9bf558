#include "broker/shard/topic_rules.h"

#include "common/base/contains.h"
#include "common/config/bucket_options.h"
#include "common/config/topic_options.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tier.h"

namespace broker {

namespace {

std::optional<kafka::Compression> compression(const config::ConfigView& configs,
                                              const std::string& topic) {
    using kafka::Codec;
    const std::string type = configs.topic_string(topic, "compression.type");
    const auto with_level = [&](Codec codec, const char* option) {
        return kafka::Compression{codec, static_cast<int>(configs.topic_int(topic, option))};
    };
    if (type == "uncompressed") return kafka::Compression{Codec::none, std::nullopt};
    if (type == "snappy") return kafka::Compression{Codec::snappy, std::nullopt};
    if (type == "gzip") return with_level(Codec::gzip, "compression.gzip.level");
    if (type == "lz4") return with_level(Codec::lz4, "compression.lz4.level");
    if (type == "zstd") return with_level(Codec::zstd, "compression.zstd.level");
    return std::nullopt;  // "producer"
}

/// `part` is "key" or "value".
SchemaRule schema_rule(const config::ConfigView& configs, const std::string& topic,
                       const std::string& part) {
    SchemaRule rule;
    rule.strict = configs.topic_bool(topic, part + ".schema.validation.strict");
    rule.enabled =
        rule.strict || configs.topic_bool(topic, "confluent." + part + ".schema.validation");
    if (!rule.enabled) return rule;
    const auto strategy =
        configs.topic_string(topic, "confluent." + part + ".subject.name.strategy");
    if (strategy == config::record_name_strategy) {
        rule.strategy = SubjectStrategy::record;
    } else if (strategy == config::topic_record_name_strategy) {
        rule.strategy = SubjectStrategy::topic_record;
        rule.subject = topic + "-";
    } else {
        rule.subject = topic + "-" + part;
    }
    return rule;
}

/// A later change of log.cleanup.policy must not remove the tombstones of uploaded records.
bool compacts_records(const config::ConfigView& configs, const metadata::Topic& topic) {
    return !metadata::is_tiered(*topic.configs) &&
           base::contains(configs.topic_list(topic.name, "cleanup.policy"), "compact");
}

int64_t local_retention(int64_t local, int64_t overall) {
    return local == config::same_as_retention ? overall : local;
}

/// The tier applies the overall retention. It also deletes what a longer local one would keep.
void apply_tiering(const config::ConfigView& configs, const metadata::Topic& topic,
                   replication::Partitions::Settings& settings) {
    const base::TierConfig tier = metadata::tier_config(configs, topic);
    if (!tier.uploads) return;
    settings.options.has_local_retention = true;
    settings.log.cleanup_delete = true;  // only of what is uploaded
    settings.log.retention_ms = local_retention(
        configs.topic_int(topic.name, config::local_retention_ms), tier.retention_ms);
    settings.log.retention_bytes = local_retention(
        configs.topic_int(topic.name, config::local_retention_bytes), tier.retention_bytes);
}

}  // namespace

std::shared_ptr<const SchemaRules> schema_rules(const config::ConfigView& configs,
                                                const metadata::Topic& topic) {
    SchemaRules rules{schema_rule(configs, topic.name, "key"),
                      schema_rule(configs, topic.name, "value")};
    if (!rules.key.enabled && !rules.value.enabled) return nullptr;
    return std::make_shared<const SchemaRules>(std::move(rules));
}

kafka::BatchRules batch_rules(const config::ConfigView& configs, const metadata::Topic& topic) {
    const auto number = [&](const char* option) { return configs.topic_int(topic.name, option); };
    kafka::BatchRules rules;
    rules.max_message_bytes = static_cast<uint32_t>(number("max.message.bytes"));
    // Compression must not make a batch fail that the topic accepts without it.
    rules.decompressed_max_bytes = std::clamp<size_t>(
        rules.max_message_bytes, rules.decompressed_max_bytes, kafka::max_decompressed_bytes);
    rules.decompressed_record_max_bytes =
        static_cast<int32_t>(number("max.decompressed.message.bytes"));
    rules.keys_required = compacts_records(configs, topic);
    if (configs.topic_string(topic.name, "message.timestamp.type") == "LogAppendTime")
        rules.timestamp_type = kafka::TimestampType::log_append_time;
    rules.timestamp_before_max_ms = number("message.timestamp.before.max.ms");
    rules.timestamp_after_max_ms = number("message.timestamp.after.max.ms");
    rules.compression = compression(configs, topic.name);
    return rules;
}

replication::Partitions::Settings partition_settings(const config::ConfigView& configs,
                                                     const metadata::Topic& topic) {
    const auto number = [&](const char* option) { return configs.topic_int(topic.name, option); };
    const auto cleanup = configs.topic_list(topic.name, "cleanup.policy");
    replication::Partitions::Settings out;
    out.topic = topic.name;
    out.log.segment_bytes = static_cast<uint32_t>(number("segment.bytes"));
    out.log.segment_ms = number("segment.ms");
    out.log.segment_jitter_ms = number("segment.jitter.ms");
    out.log.retention_ms = number("retention.ms");
    out.log.retention_bytes = number("retention.bytes");
    out.log.retention_pause = config::retention_pause(configs);
    out.log.index_interval_bytes = static_cast<uint32_t>(number("index.interval.bytes"));
    out.log.segment_index_bytes = static_cast<uint32_t>(number("segment.index.bytes"));
    out.log.file_delete_delay_ms = number("file.delete.delay.ms");
    out.log.max_message_bytes = static_cast<uint32_t>(number("max.message.bytes"));
    out.log.cleanup_delete = base::contains(cleanup, "delete");
    out.log.cleanup_compact = compacts_records(configs, topic);
    out.log.cleaning = {
        .min_dirty_ratio = configs.topic_double(topic.name, "min.cleanable.dirty.ratio"),
        .min_compaction_lag_ms = number("min.compaction.lag.ms"),
        .max_compaction_lag_ms = number("max.compaction.lag.ms"),
        .delete_retention_ms = number("delete.retention.ms")};
    out.log.message_timestamp_after_append =
        configs.topic_string(topic.name, "message.timestamp.type") == "LogAppendTime";
    out.log.producer_id_expiration_ms = configs.broker_int("producer.id.expiration.ms");
    out.options.uses_reserve = metadata::topic_policy(topic).uses_disk_reserve;
    out.options.write_caching = configs.topic_bool(topic.name, "write.caching");
    out.options.lag_max_ms = configs.broker_int("replica.lag.time.max.ms");
    out.options.slow_ms = configs.broker_int("replica.slow.threshold.ms");
    apply_tiering(configs, topic, out);
    return out;
}

}  // namespace broker
