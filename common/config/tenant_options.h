// The options that limit what clients may create. They take the place of Kafka's policy plug-ins.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/options.h"

namespace config {

/// The estimate of docs/production.md. An idle replica takes about two thirds of it.
inline constexpr int64_t memory_bytes_per_replica = 8000;

inline constexpr const char* topic_max_partitions = "topic.max.partitions";
inline constexpr const char* topic_min_replicas = "topic.min.replication.factor";
inline constexpr const char* topic_max_replicas = "topic.max.replication.factor";
inline constexpr const char* topic_config_limits = "topic.config.limits";
inline constexpr const char* user_max_partitions = "user.max.partitions";
inline constexpr const char* user_partition_overrides = "user.max.partitions.overrides";

/// Returns their rows of broker_options().
std::vector<base::Option> tenant_options();
bool is_tenant_option(std::string_view name);

/// The values that one option of a topic may have: a range of numbers, or a set of choices.
struct ConfigLimit {
    std::string text;  // as the operator has written it: "retention.ms=..86400000"
    const base::Option* option = nullptr;
    std::optional<base::OptionValue> min{}, max{};
    std::vector<std::string> choices{};  // normalized; empty for a range

    /// The value must be valid and normalized.
    bool allows(const std::string& value) const;
};

/// Parses topic.config.limits.
base::Result<std::vector<ConfigLimit>> parse_config_limits(std::string_view);
/// Parses user.max.partitions.overrides into the limit of each principal.
base::Result<std::map<std::string, int64_t>> parse_partition_overrides(std::string_view);
/// Checks the syntax of those two options, and accepts any value of the others.
base::Status check_tenant_option(const base::Option&, std::string_view text);

}  // namespace config
