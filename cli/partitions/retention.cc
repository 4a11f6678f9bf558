#include "cli/partitions/retention.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "cli/cluster/offsets.h"
#include "cli/cluster/overview.h"
#include "cli/partitions/disks.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"
#include "common/config/bucket_options.h"
#include "common/config/topic_options.h"
#include "common/config/view.h"
#include "common/io/shard.h"

namespace cli {
namespace {

using config::ConfigSource;
using ConfigValues = std::vector<config::ConfigEntry::Synonym>;

std::vector<std::string> cleanup_options() {
    return {"cleanup.policy", "retention.bytes", "retention.ms", config::remote_storage_enable};
}

/// The broker option from which a topic inherits this one. Other names are returned unchanged.
std::string inherited_name(const std::string& name) {
    const base::Option* option = config::topic_options().find(name);
    return option == nullptr || option->synonyms.empty() ? name : option->synonyms.front().name;
}

/// A limit of -1 removes nothing.
struct CleanupPolicy {
    int64_t retention_ms = -1;
    int64_t retention_bytes = -1;
    bool compacts = false;
    bool is_tiered = false;
    bool deletes_tier = false;

    bool removes_any() const {
        return retention_ms >= 0 || retention_bytes >= 0 || compacts || deletes_tier;
    }
};

CleanupPolicy cleanup_policy(ConfigValues values) {
    std::ranges::stable_sort(values, {}, &config::ConfigEntry::Synonym::source);
    config::Configs in_force;
    for (const auto& one : values)
        if (one.value) in_force.emplace(inherited_name(one.name), *one.value);
    const auto tiering = in_force.extract(config::remote_storage_enable);
    const bool is_tiered = tiering && absl::EqualsIgnoreCase(tiering.mapped(), "true");
    const config::ConfigView view(in_force);
    const auto policies = view.topic_list("", "cleanup.policy");
    CleanupPolicy out{.compacts = !is_tiered && base::contains(policies, std::string("compact")),
                      .is_tiered = is_tiered};
    if (!base::contains(policies, std::string("delete"))) return out;
    out.retention_ms = std::max<int64_t>(-1, view.topic_int("", "retention.ms"));
    out.retention_bytes = std::max<int64_t>(-1, view.topic_int("", "retention.bytes"));
    return out;
}

ConfigValues values_after(ConfigValues values, const Alteration& change) {
    auto level = ConfigSource::dynamic_topic;
    if (change.what == ConfigOf::broker)
        level = change.owner.empty() ? ConfigSource::dynamic_default_broker
                                     : ConfigSource::dynamic_broker;
    // Topics inherit the safest value of the single brokers, which may depend on the old default.
    const auto first = std::min(level, ConfigSource::dynamic_broker);
    for (const auto& option : change.options) {
        std::erase_if(values, [&](const auto& one) {
            return one.name == option.first && one.source >= first && one.source <= level;
        });
        if (option.second) values.push_back({option.first, option.second, level});
    }
    return values;
}

/// The parts of `after` that may remove records which `before` keeps.
CleanupPolicy stricter_parts(const CleanupPolicy& before, const CleanupPolicy& after) {
    const auto if_lower = [](int64_t from, int64_t to) { return from < 0 || to < from ? to : -1; };
    return {if_lower(before.retention_ms, after.retention_ms),
            if_lower(before.retention_bytes, after.retention_bytes),
            after.compacts && !before.compacts, before.is_tiered,
            before.is_tiered && !after.is_tiered};
}

bool changes_cleanup(const Alteration& change) {
    return std::ranges::any_of(cleanup_options(), [&](const std::string& name) {
        const std::string wanted = change.what == ConfigOf::topic ? name : inherited_name(name);
        return std::ranges::any_of(change.options,
                                   [&](const auto& option) { return option.first == wanted; });
    });
}

/// By topic. Omits the topics whose policy does not get stricter.
base::Result<std::map<std::string, CleanupPolicy>> stricter_policies(
    KafkaClient& client, const std::vector<std::string>& topics, const Alteration& change) {
    std::map<std::string, CleanupPolicy> out;
    if (topics.empty()) return out;
    ASSIGN_OR_RETURN(Connection* const broker, client.any());
    ASSIGN_OR_RETURN(const auto configs,
                     describe_configs(*broker, ConfigOf::topic, topics, cleanup_options(),
                                      client.deadline(), /*with_synonyms=*/true));
    std::map<std::string, ConfigValues> by_topic;
    for (const Config& config : configs) {
        ConfigValues& values = by_topic[config.owner];
        values.insert(values.end(), config.synonyms.begin(), config.synonyms.end());
    }
    for (const auto& [topic, values] : by_topic) {
        const CleanupPolicy policy =
            stricter_parts(cleanup_policy(values), cleanup_policy(values_after(values, change)));
        if (policy.removes_any()) out[topic] = policy;
    }
    return out;
}

int64_t share_of_total(int64_t total, int64_t part, int64_t whole) {
    if (part <= 0) return 0;
    const double share = static_cast<double>(part) / static_cast<double>(whole);
    return static_cast<int64_t>(std::ceil(share * static_cast<double>(total)));
}

/// Assumes records of equal size. A limit by age needs its offset in `found`. `size` is that on
/// disk: the size in the bucket is unknown, so any limit by size may remove all records there.
Removal estimate_removal(const CleanupPolicy& policy, const ResolvedOffsets& found,
                         std::optional<int64_t> size) {
    const int64_t all = found.range.end - found.range.start;
    const int64_t remote = found.local_start - found.range.start;
    Removal out;
    const auto consider = [&out](int64_t records, const char* cause) {
        if (records > out.records) out = {.records = records, .cause = cause};
    };
    if (policy.retention_ms >= 0) consider(found.offsets.at(0) - found.range.start, "retention.ms");
    if (policy.retention_bytes >= 0 && size)
        consider(remote + share_of_total(all - remote, *size - policy.retention_bytes, *size),
                 "retention.bytes");
    if (policy.compacts) consider(all, "cleanup.policy");
    if (policy.deletes_tier) consider(remote, config::remote_storage_enable);
    if (size && (remote == 0 || out.records == 0))
        out.bytes = share_of_total(*size, out.records, all);
    return out;
}

/// One query for each limit by age.
base::Result<OffsetListing> list_expiring_offsets(
    KafkaClient& client, const std::vector<Topic>& topics,
    const std::map<std::string, CleanupPolicy>& policies) {
    std::map<int64_t, std::vector<Topic>> by_retention;
    for (const Topic& topic : topics)
        by_retention[policies.at(topic.name.value_or("")).retention_ms].push_back(topic);
    OffsetListing out;
    for (const auto& [retention_ms, group] : by_retention) {
        OffsetQuery query;
        ASSIGN_OR_RETURN(query.partitions, select_partitions(group));
        query.with_local_start = std::ranges::any_of(group, [&](const Topic& topic) {
            return policies.at(topic.name.value_or("")).is_tiered;
        });
        if (retention_ms >= 0)
            query.positions = {
                {Position::Kind::time, std::max<int64_t>(0, io::wall_clock() - retention_ms)}};
        ASSIGN_OR_RETURN(OffsetListing listing, list_available_offsets(client, std::move(query)));
        out.resolved.merge(listing.resolved);
        out.errors.merge(listing.errors);
    }
    return out;
}

base::Result<RetentionPlan> estimate_removals(
    KafkaClient& client, const std::map<std::string, CleanupPolicy>& policies) {
    RetentionPlan out;
    if (policies.empty()) return out;
    std::set<std::string> names;
    for (const auto& [name, policy] : policies) names.insert(name);
    ASSIGN_OR_RETURN(const auto topics, existing_topics(client, names));
    ASSIGN_OR_RETURN(OffsetListing listing, list_expiring_offsets(client, topics, policies));
    out.errors = std::move(listing.errors);
    DisksOfBrokers disks(client);
    for (const Topic& topic : topics)
        for (const auto& p : topic.partitions) {
            const TopicPartition partition{topic.name.value_or(""), p.partition_index};
            const auto found = listing.resolved.find(partition);
            if (found == listing.resolved.end()) continue;
            const CleanupPolicy& policy = policies.at(partition.first);
            const OffsetRange range = found->second.range;
            const std::optional<int64_t> size =
                range.start == range.end
                    ? 0
                    : disks.size(p.leader_id, partition.first, partition.second);
            if (!size && policy.retention_bytes >= 0)
                out.errors[partition] = "unknown size, which needs DESCRIBE on the cluster";
            else out.removals[partition] = estimate_removal(policy, found->second, size);
        }
    return out;
}

}  // namespace

std::string RetentionPlan::summary() const {
    int64_t records = 0, partitions = 0;
    std::optional<int64_t> bytes = 0;
    std::vector<std::string> topics;
    for (const auto& [partition, removal] : removals) {
        if (removal.records == 0) continue;
        records += removal.records;
        ++partitions;
        bytes = bytes && removal.bytes ? std::optional(*bytes + *removal.bytes) : std::nullopt;
        const std::string name = "'" + partition.first + "'";
        if (topics.empty() || topics.back() != name) topics.push_back(name);
    }
    if (records == 0) return "";
    constexpr size_t max_names = 5;
    return "up to " + counted(records, "message") +
           (bytes ? " (about " + bytes_text(*bytes) + ")" : "") + " in " +
           counted(partitions, "partition") + " of " + abridged(topics, max_names);
}

base::Result<RetentionPlan> plan_retention(KafkaClient& client, const Alteration& change) {
    if (change.what == ConfigOf::group || !changes_cleanup(change)) return RetentionPlan{};
    TopicsByAccess topics{.allowed = {change.owner}};
    if (change.what == ConfigOf::broker) {
        ASSIGN_OR_RETURN(topics, topics_by_access(client, rights::Operation::describe_configs));
    }
    ASSIGN_OR_RETURN(const auto policies, stricter_policies(client, topics.allowed, change));
    ASSIGN_OR_RETURN(RetentionPlan out, estimate_removals(client, policies));
    out.hidden = std::move(topics.denied);
    return out;
}

}  // namespace cli
