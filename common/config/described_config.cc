#include "common/config/described_config.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace config {

namespace {

/// Kafka stores this option as a cluster-wide default when the cluster is formed (KIP-966).
constexpr char min_isr_option[] = "min.insync.replicas";

bool is_set_for_brokers(const ConfigEntry::Synonym& synonym) {
    return synonym.source != ConfigSource::fallback &&
           synonym.source != ConfigSource::dynamic_topic;
}

/// `broker_option`: the name of the corresponding broker option; empty if there is none.
ConfigEntry with_kafka_synonyms(ConfigEntry entry, std::string_view broker_option) {
    auto& synonyms = entry.synonyms;
    if (std::ranges::any_of(synonyms, is_set_for_brokers)) return entry;
    // Drop the defaults of further synonyms, such as log.retention.hours for retention.ms.
    std::erase_if(synonyms, [&](const auto& synonym) {
        return synonym.source == ConfigSource::fallback && synonym.name != broker_option;
    });
    if (broker_option == min_isr_option) {
        auto cluster_default = synonyms.back();
        cluster_default.source = ConfigSource::dynamic_default_broker;
        synonyms.insert(synonyms.end() - 1, std::move(cluster_default));
        entry.source = synonyms.front().source;
    }
    return entry;
}

}  // namespace

ConfigEntry described_for_topic(ConfigEntry entry) {
    const auto& inherited = entry.option->synonyms;
    return with_kafka_synonyms(std::move(entry),
                               inherited.empty() ? std::string_view() : inherited.front().name);
}

ConfigEntry described_for_broker(ConfigEntry entry) {
    const base::Option& option = *entry.option;
    return with_kafka_synonyms(std::move(entry), option.name);
}

bool is_listed(const ConfigEntry& entry) {
    const std::string_view name = entry.option->name;
    const bool is_throttle = name.ends_with(".replication.throttled.rate") ||
                             name == "replica.alter.log.dirs.io.max.bytes.per.second";
    return !is_throttle || entry.source != ConfigSource::fallback;
}

std::vector<ConfigEntry> described_for_cluster(const ConfigView& view) {
    auto entries = view.all_cluster_wide();
    const auto is_min_isr = [](const auto& entry) { return entry.option->name == min_isr_option; };
    if (std::ranges::any_of(entries, is_min_isr)) return entries;
    auto entry = view.broker(min_isr_option);
    std::erase_if(entry.synonyms, [](const auto& synonym) {
        return synonym.source == ConfigSource::dynamic_broker;
    });
    entry.value = entry.synonyms.front().value;
    entry.source = ConfigSource::dynamic_default_broker;
    entry.synonyms = {{min_isr_option, entry.value, entry.source}};
    entries.push_back(std::move(entry));
    return entries;
}

}  // namespace config
