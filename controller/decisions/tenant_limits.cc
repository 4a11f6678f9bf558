#include "controller/decisions/tenant_limits.h"

#include <ranges>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/metadata/internal_topics.h"

namespace controller {

namespace {

using kafka::Error;

template <class... Parts>
Error policy_violation(const Parts&... parts) {
    return {kafka::ErrorCode::policy_violation, absl::StrCat(parts...)};
}

bool is_brokers_topic(std::string_view name, const config::Configs& configs) {
    return !metadata::topic_policy(name).clients_may_manage ||
           metadata::has_registry_marker(configs);
}

size_t limit_of(const State& state, const char* option) {
    return static_cast<size_t>(state.configs().broker_int(option));
}

std::optional<Error> replicas_limit_error(const State& state, size_t replicas) {
    if (const size_t min = limit_of(state, config::topic_min_replicas); replicas < min)
        return policy_violation("the replication factor is ", replicas, ", and must be at least ",
                                min, " (", config::topic_min_replicas, ")");
    if (const size_t max = limit_of(state, config::topic_max_replicas); replicas > max)
        return policy_violation("the replication factor is ", replicas, ", and must be at most ",
                                max, " (", config::topic_max_replicas, ")");
    return std::nullopt;
}

using ConfigLimits = base::Result<std::vector<config::ConfigLimit>>;

ConfigLimits config_limits_of(const State& state) {
    return config::parse_config_limits(
        state.configs().broker(config::topic_config_limits).value.value_or(""));
}

std::optional<Error> changed_configs_error(const ConfigLimits& limits,
                                           const config::Configs& before,
                                           const config::Configs& after) {
    if (after.empty()) return std::nullopt;
    // A later release may have stored a limit that this one can't read.
    if (!limits.ok()) return policy_violation(base::message(limits.status()));
    for (const config::ConfigLimit& limit : *limits) {
        const auto value = after.find(limit.option->name), old = before.find(limit.option->name);
        if (value == after.end() || (old != before.end() && old->second == value->second)) continue;
        if (!limit.allows(value->second))
            return policy_violation(value->first, "=", value->second.substr(0, 100),
                                    " is not allowed: ", config::topic_config_limits, " has ",
                                    limit.text);
    }
    return std::nullopt;
}

}  // namespace

std::optional<Error> config_limit_error(const State& state, std::string_view topic,
                                        const config::Configs& before,
                                        const config::Configs& after) {
    if (is_brokers_topic(topic, after)) return std::nullopt;
    return changed_configs_error(config_limits_of(state), before, after);
}

std::optional<Error> contradictory_limits_error(const config::Configs& configs) {
    const config::ConfigView view(configs);
    if (view.broker_int(config::topic_min_replicas) <= view.broker_int(config::topic_max_replicas))
        return std::nullopt;
    return Error{kafka::ErrorCode::invalid_config,
                 absl::StrCat(config::topic_min_replicas, " is larger than ",
                              config::topic_max_replicas, ", so no topic could be created")};
}

CreationLimits::CreationLimits(const State& state, std::optional<Tenant> tenant,
                               MemoryLimits memory_limits)
    : state_(state),
      tenant_(std::move(tenant)),
      memory_limits_(std::move(memory_limits)),
      config_limits_(config_limits_of(state)),
      overrides_(config::parse_partition_overrides(
          state.configs().broker_string(config::user_partition_overrides))) {}

std::optional<Error> CreationLimits::creation_error(std::string_view topic,
                                                    const Assignment& assignment,
                                                    const config::Configs& configs) {
    if (is_brokers_topic(topic, configs)) return std::nullopt;
    if (auto error = replicas_limit_error(state_, assignment.front().size())) return error;
    if (auto error = changed_configs_error(config_limits_, {}, configs)) return error;
    return partitions_error(assignment.size(), assignment);
}

std::optional<Error> CreationLimits::growth_error(const metadata::Topic& topic,
                                                  const Assignment& added) {
    return partitions_error(topic.partitions.size() + added.size(), added);
}

void CreationLimits::count(const Assignment& assignment) {
    added_ += assignment.size();
    for (const auto broker : assignment | std::views::join) ++added_replicas_[broker];
}

std::optional<Error> CreationLimits::partitions_error(size_t total, const Assignment& added) {
    if (const size_t max = limit_of(state_, config::topic_max_partitions); total > max)
        return policy_violation("the topic would have ", total,
                                " partitions, and may have at most ", max, " (",
                                config::topic_max_partitions, ")");
    if (auto error = memory_error(added)) return error;
    return tenant_ ? tenant_error(added.size()) : std::nullopt;
}

/// A broker with more replicas than its memory holds is killed, and again at each start.
std::optional<Error> CreationLimits::memory_error(const Assignment& added) const {
    std::map<base::BrokerId, size_t> replicas;
    for (const auto broker : added | std::views::join) ++replicas[broker];
    for (auto [broker, count] : replicas) {
        const auto limit = memory_limits_.find(broker);
        if (limit == memory_limits_.end() || limit->second <= 0) continue;
        count += state_.image.replica_counts(broker).replicas;
        if (added_replicas_.contains(broker)) count += added_replicas_.at(broker);
        const int64_t max = limit->second / config::memory_bytes_per_replica;
        if (std::cmp_greater(count, max))
            return policy_violation("broker ", broker.value, " would have ", count,
                                    " replicas, and its memory limit of ", limit->second >> 20,
                                    " MiB holds at most ", max,
                                    ". Raise that limit, add brokers, or delete topics");
    }
    return std::nullopt;
}

std::optional<Error> CreationLimits::tenant_error(size_t added) {
    if (!overrides_.ok()) return policy_violation(base::message(overrides_.status()));
    const auto own = overrides_->find(tenant_->principal);
    const bool has_own = own != overrides_->end();
    const size_t max =
        has_own ? static_cast<size_t>(own->second) : limit_of(state_, config::user_max_partitions);
    // A limit that the whole cluster stays below, such as the default, needs no count.
    if (state_.image.partition_count() + added_ + added <= max) return std::nullopt;
    if (!existing_) existing_ = count_existing();
    const size_t total = *existing_ + added_ + added;
    if (total <= max) return std::nullopt;
    return policy_violation(
        "the topics that ", tenant_->principal, " may create or alter would have ", total,
        " partitions, and may have at most ", max, " (",
        has_own ? config::user_partition_overrides : config::user_max_partitions,
        "). Delete topics, or ask for a higher limit");
}

size_t CreationLimits::count_existing() const {
    size_t partitions = 0;
    for (const auto& [name, topic] : state_.image.topics())
        if (tenant_->may_manage(name) && !is_brokers_topic(name, *topic->configs))
            partitions += topic->partitions.size();
    return partitions;
}

}  // namespace controller
