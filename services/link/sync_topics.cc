#include "services/link/sync_topics.h"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "absl/strings/numbers.h"
#include "common/base/contains.h"
#include "common/config/balancer_options.h"
#include "common/config/shared_options.h"
#include "common/config/topic_options.h"
#include "common/metadata/internal_topics.h"

namespace links {

namespace {

/// Options that decide which records a topic keeps and accepts. They are copied even if the source
/// has them from its brokers' defaults, which may differ from ours.
bool is_always_copied(std::string_view option) {
    constexpr auto names = std::to_array<std::string_view>(
        {"cleanup.policy", "delete.retention.ms", "max.message.bytes", "message.timestamp.type",
         "min.compaction.lag.ms", "retention.bytes", "retention.ms"});
    return std::ranges::count(names, option) > 0;
}

/// Options about the source's own brokers and disks.
bool is_cluster_specific(std::string_view option) {
    constexpr auto names = std::to_array<std::string_view>(
        {"internal.segment.bytes", "min.insync.replicas", "unclean.leader.election.enable",
         "write.caching", config::balancer_mode, metadata::registry_marker});
    return std::ranges::count(names, option) > 0 || option.ends_with(".throttled.replicas") ||
           option.starts_with("remote.") || option.starts_with("local.retention.");
}

config::Configs copied_configs(const SourceConfigs& source, Notes& left_out) {
    constexpr int8_t set_for_topic = 1;
    config::Configs out;
    for (const auto& row : source) {
        const bool wanted = row.config_source == set_for_topic || is_always_copied(row.name);
        if (!wanted || !row.value || is_cluster_specific(row.name)) continue;
        if (config::topic_options().find(row.name) != nullptr) out[row.name] = *row.value;
        else left_out.add("options that Moldau does not have are left out", row.name);
    }
    return out;
}

int64_t retention_limit(const std::string& text) {
    int64_t limit = -1;
    return absl::SimpleAtoi(text, &limit) && limit >= 0 ? limit
                                                        : std::numeric_limits<int64_t>::max();
}

/// For a copy that may keep more than its source: its retention is only ever raised, and its
/// cleanup.policy gains no way to remove records.
void keep_longer_retention(const SelectedTopic& topic, config::Configs& wanted) {
    config::Configs current = *topic.copy->configs;
    current.insert(topic.retention.begin(), topic.retention.end());
    for (const char* const option : retention_options) {
        const auto ours = current.find(option);
        const auto theirs = wanted.find(option);
        if (ours != current.end() && theirs != wanted.end() &&
            retention_limit(ours->second) > retention_limit(theirs->second))
            wanted.erase(theirs);
    }
    const auto ours = current.find("cleanup.policy");
    const auto theirs = wanted.find("cleanup.policy");
    if (ours == current.end() || theirs == wanted.end()) return;
    const config::SharedOption policy{.safer = config::SharedOption::Safer::common};
    theirs->second = policy.safer_value(theirs->second, ours->second);
}

std::vector<kafka::ConfigValue> config_changes(const config::Configs& current,
                                               const config::Configs& wanted) {
    std::vector<kafka::ConfigValue> changes;
    for (const auto& [option, value] : wanted) {
        const auto found = current.find(option);
        if (found == current.end() || found->second != value) changes.push_back({option, value});
    }
    for (const auto& [option, value] : current)
        if (!wanted.contains(option) && !is_cluster_specific(option) && !is_always_copied(option))
            changes.push_back({option, std::nullopt});
    return changes;
}

bool is_schemas_topic(const SourceTopicRow& row, const config::LinkSettings& settings) {
    return !settings.schemas_topic.empty() && row.name == settings.schemas_topic;
}

/// Why no copy can be made of the source's topic; empty if one can.
std::string creation_problem(const metadata::Image& image, const SourceTopicRow& row,
                             const std::string& name, bool holds_schemas) {
    if (holds_schemas && image.registry_topic())
        return "the schema registry here has its own schemas, whose ids may mean others at the "
               "source (to do without the source's, set schemas.topic to nothing)";
    if (image.topic(name))
        return "a topic of this name exists here (delete it, or exclude it from the link)";
    if (row.error_code != kafka::ErrorCode::none || row.partitions.empty())
        return "not yet available at the source";
    if (holds_schemas && row.partitions.size() != 1)
        return "schemas.topic must name a topic with one partition";
    return {};
}

void select_new_topics(const metadata::Image& image, const metadata::Link& link,
                       const config::LinkSettings& settings,
                       const std::map<std::string, const SourceTopicRow*>& source,
                       TopicSelection& out) {
    for (const auto& [name, row] : source) {
        const auto existing = image.topic(name);
        if (existing && metadata::belongs_to(*existing, link)) continue;
        if (!is_selected(*row, settings) || link.deleted_topics.contains(name)) continue;
        const bool schemas = is_schemas_topic(*row, settings);
        if (const auto problem = creation_problem(image, *row, name, schemas); !problem.empty())
            out.problems[name].add(problem, name);
        else
            out.topics.push_back({name, row->topic_id, static_cast<int32_t>(row->partitions.size()),
                                  nullptr, schemas});
    }
}

bool all_partitions_failed(const metadata::Topic& topic) {
    return std::ranges::all_of(topic.partitions, [&](const auto& partition) {
        return metadata::copied_partition(topic, partition->index).failed();
    });
}

}  // namespace

bool is_selected(const SourceTopicRow& row, const config::LinkSettings& settings) {
    if (is_schemas_topic(row, settings)) return true;
    const std::string name = row.name.value_or("");
    if (row.is_internal || !metadata::topic_policy(name).clients_may_manage) return false;
    // By convention such a topic belongs to the cluster, so a pattern does not select it.
    if (name.starts_with("__") && !base::contains(settings.topics.include, name)) return false;
    return settings.topics.matches(name);
}

std::shared_ptr<const metadata::Link> link_that_selects(const metadata::Image& image,
                                                        const std::string& topic) {
    SourceTopicRow row;
    row.name = topic;
    for (const auto& [name, link] : image.links()) {
        if (link->state == base::LinkState::finished || link->deleted_topics.contains(topic))
            continue;
        const auto settings = config::parse_link_options(link->options);
        if (settings.ok() && is_selected(row, *settings)) return link;
    }
    return nullptr;
}

std::vector<std::string> unlisted_topics(const kafka::MetadataResponse& source,
                                         const config::LinkSettings& settings) {
    std::vector<std::string> out;
    for (const std::string& name : settings.topics.include)
        if (name.find('*') == std::string::npos && settings.topics.matches(name) &&
            std::ranges::none_of(source.topics, [&](const auto& row) { return row.name == name; }))
            out.push_back(name);
    return out;
}

bool is_origin_of(const SourceTopicRow& row, const metadata::Topic& copy) {
    const base::TopicId& recorded = copy.copy->source_topic_id;
    const bool comparable = !recorded.is_zero() && !row.topic_id.is_zero();
    return (!comparable || recorded == row.topic_id) &&
           row.partitions.size() >= copy.partitions.size();
}

TopicSelection TopicSelector::select(const metadata::Image& image, const metadata::Link& link,
                                     const config::LinkSettings& settings,
                                     const kafka::MetadataResponse& source, base::InstantMs now) {
    std::map<std::string, const SourceTopicRow*> rows;
    for (const SourceTopicRow& row : source.topics)
        if (row.name) rows[*row.name] = &row;
    TopicSelection out;
    const auto missed_before = std::exchange(missing_since_, {});
    for (const auto& topic : metadata::topics_of(image, link)) {
        if (!base::is_fetching(topic->copy->state)) continue;
        const auto row = rows.find(topic->name);
        if (row != rows.end() && is_origin_of(*row->second, *topic)) {
            out.topics.push_back({topic->name, topic->copy->source_topic_id,
                                  static_cast<int32_t>(row->second->partitions.size()), topic,
                                  metadata::is_registry_topic(*topic)});
            continue;
        }
        const char* const reason =
            row == rows.end() ? "deleted at the source, or the link may no longer describe it"
                              : "deleted and created again at the source";
        out.problems[topic->name].add(reason, topic->name);
        if (row != rows.end() && row->second->error_code != kafka::ErrorCode::none) continue;
        if (all_partitions_failed(*topic)) continue;
        const auto before = missed_before.find(topic->id);
        const auto since = before == missed_before.end() ? now : before->second;
        missing_since_[topic->id] = since;
        if (now - since >= deletion_delay_ms)
            out.deletions.push_back({.topic_id = topic->id,
                                     .state_epoch = topic->copy->epoch,
                                     .step = kafka::SyncLinkRequest::Step::source_deleted,
                                     .message = std::string("the topic was ") + reason});
    }
    select_new_topics(image, link, settings, rows, out);
    return out;
}

bool needs_configs(const SelectedTopic& topic, const config::LinkSettings& settings) {
    return !topic.holds_schemas && (!topic.copy || settings.sync_topic_configs);
}

std::optional<kafka::SyncLinkRequest::Topic> topic_change(const SelectedTopic& topic,
                                                          const SourceConfigs* configs,
                                                          const config::LinkSettings& settings,
                                                          Notes& left_out) {
    kafka::SyncLinkRequest::Topic change{topic.name, topic.source_id, topic.partitions, {}};
    if (topic.holds_schemas) {
        if (topic.copy) return std::nullopt;
        change.configs = {{std::string(metadata::registry_marker), "true"}};
        return change;
    }
    if (configs != nullptr && needs_configs(topic, settings)) {
        const config::Configs none;
        const config::Configs& current = topic.copy ? *topic.copy->configs : none;
        config::Configs wanted = copied_configs(*configs, left_out);
        if (topic.copy && !metadata::follows_source_start(*topic.copy, settings.follow_log_start))
            keep_longer_retention(topic, wanted);
        change.configs = config_changes(current, wanted);
    }
    if (!topic.copy) return configs == nullptr ? std::nullopt : std::optional(std::move(change));
    const bool grows = static_cast<size_t>(topic.partitions) > topic.copy->partitions.size();
    if (!grows && change.configs.empty()) return std::nullopt;
    return change;
}

}  // namespace links
