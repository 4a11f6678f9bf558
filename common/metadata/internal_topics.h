#pragma once
#include <cstdint>
#include <span>
#include <string_view>

#include "common/config/dynamic_configs.h"

namespace metadata {

class Image;
struct Topic;

inline constexpr std::string_view offsets_topic = "__consumer_offsets";
inline constexpr std::string_view transactions_topic = "__transaction_state";
inline constexpr std::string_view share_state_topic = "__share_group_state";
inline constexpr std::string_view audit_topic = "__moldau_audit";
/// The topic config that marks the schema registry's topic. Its name can't: another registry may
/// have created `_schemas`, which then remains an ordinary topic.
inline constexpr std::string_view registry_marker = "schema.registry.store";
inline constexpr std::string_view registry_marker_is_reserved =
    "only brokers set schema.registry.store, when they create the schema registry's topic";

/// How a topic is created, and what clients may do with it, whatever their ACLs allow. The defaults
/// are those of an internal topic.
struct TopicPolicy {
    enum class Creation : uint8_t {
        by_client,
        on_first_use,    // when a request names or needs it
        by_audit_trail,  // with the partitions and configs of broker/audit/topic.cc
        when_needed,     // by the broker; naming it does not create it
    };
    enum class Writer : uint8_t { client, coordinator, audit_trail, schema_registry };
    struct Config {
        std::string_view name;
        std::string_view value = {};
        std::string_view option = {};  // if set, the integer broker option that has the value
    };

    std::string_view name = {};
    Creation creation = Creation::when_needed;
    /// The broker options and topic configs that it is created with. The controller adds replicas
    /// up to the replication factor as brokers join.
    std::string_view partitions_option = {};
    std::string_view replication_factor_option = {};
    std::span<const Config> configs = {};

    Writer writer = Writer::coordinator;
    bool clients_may_trim = false;    // DeleteRecords
    bool clients_may_manage = false;  // CreateTopics, CreatePartitions and DeleteTopics
    bool listed_as_internal = true;
    bool uses_disk_reserve = true;  // accepts writes when a disk is too full for other topics

    constexpr bool clients_may_write() const { return writer == Writer::client; }
    /// Whether brokers produce to the topic, as clients do to others.
    constexpr bool produced_by_brokers() const {
        return writer == Writer::audit_trail || writer == Writer::schema_registry;
    }
};

inline constexpr TopicPolicy::Config offsets_topic_configs[] = {
    {"cleanup.policy", "compact"},
    {.name = "segment.bytes", .option = "offsets.topic.segment.bytes"},
    {"compression.type", "producer"},
};
inline constexpr TopicPolicy::Config transactions_topic_configs[] = {
    {"cleanup.policy", "compact"},
    {.name = "segment.bytes", .option = "transaction.state.log.segment.bytes"},
    {"compression.type", "uncompressed"},
    {.name = "min.insync.replicas", .option = "transaction.state.log.min.isr"},
    {"unclean.leader.election.enable", "false"},
};
/// Updates build on earlier records, so nothing is compacted; the coordinator trims the log.
inline constexpr TopicPolicy::Config share_state_topic_configs[] = {
    {"cleanup.policy", "delete"},
    {"retention.ms", "-1"},
    {"retention.bytes", "-1"},
    {.name = "segment.bytes", .option = "share.coordinator.state.topic.segment.bytes"},
    {"compression.type", "producer"},
    {.name = "min.insync.replicas", .option = "share.coordinator.state.topic.min.isr"},
};

inline constexpr TopicPolicy internal_topics[] = {
    {.name = offsets_topic,
     .creation = TopicPolicy::Creation::on_first_use,
     .partitions_option = "offsets.topic.num.partitions",
     .replication_factor_option = "offsets.topic.replication.factor",
     .configs = offsets_topic_configs},
    {.name = audit_topic,
     .creation = TopicPolicy::Creation::by_audit_trail,
     .replication_factor_option = "offsets.topic.replication.factor",
     .writer = TopicPolicy::Writer::audit_trail,
     .uses_disk_reserve = false},
    {.name = transactions_topic,
     .creation = TopicPolicy::Creation::on_first_use,
     .partitions_option = "transaction.state.log.num.partitions",
     .replication_factor_option = "transaction.state.log.replication.factor",
     .configs = transactions_topic_configs},
    {.name = share_state_topic,
     .partitions_option = "share.coordinator.state.topic.num.partitions",
     .replication_factor_option = "share.coordinator.state.topic.replication.factor",
     .configs = share_state_topic_configs},
};

/// Includes every config that affects whether records are accepted unchanged and retained, so that
/// the cluster-wide defaults can't. Tombstones stay for a century: a broker that was cut off must
/// not miss one.
inline constexpr TopicPolicy::Config registry_topic_configs[] = {
    {registry_marker, "true"},
    {"cleanup.policy", "compact"},
    {"compression.type", "producer"},
    {"delete.retention.ms", "3153600000000"},
    {"max.message.bytes", "16777216"},
    {"message.timestamp.after.max.ms", "9223372036854775807"},
    {"message.timestamp.before.max.ms", "9223372036854775807"},
    {"message.timestamp.type", "CreateTime"},
    {"unclean.leader.election.enable", "false"},
    {"write.caching", "false"},
};
/// Has one partition, and the name in schema.registry.topic.
inline constexpr TopicPolicy registry_topic{
    .replication_factor_option = "offsets.topic.replication.factor",
    .configs = registry_topic_configs,
    .writer = TopicPolicy::Writer::schema_registry};

inline constexpr TopicPolicy ordinary_topic{.creation = TopicPolicy::Creation::by_client,
                                            .writer = TopicPolicy::Writer::client,
                                            .clients_may_trim = true,
                                            .clients_may_manage = true,
                                            .listed_as_internal = false,
                                            .uses_disk_reserve = false};

/// Returns the name's row of `internal_topics`, or `ordinary_topic`. For a topic that may exist,
/// use the overloads below, which also recognize `registry_topic`.
constexpr const TopicPolicy& topic_policy(std::string_view name) {
    for (const auto& topic : internal_topics)
        if (topic.name == name) return topic;
    return ordinary_topic;
}

const TopicPolicy& topic_policy(const Topic&);
const TopicPolicy& topic_policy(const Image&, std::string_view name);

bool has_registry_marker(const config::Configs&);
bool is_registry_topic(const Topic&);

/// Whether naming the topic in a request never creates it.
constexpr bool is_reserved(std::string_view topic) {
    const auto creation = topic_policy(topic).creation;
    return creation != TopicPolicy::Creation::by_client &&
           creation != TopicPolicy::Creation::on_first_use;
}

constexpr bool clients_may_write(std::string_view topic) {
    return topic_policy(topic).clients_may_write();
}

constexpr bool written_by_audit_trail(std::string_view topic) {
    return topic_policy(topic).writer == TopicPolicy::Writer::audit_trail;
}

}  // namespace metadata
