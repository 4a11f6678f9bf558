#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/status.h"
#include "common/config/view.h"
#include "common/kafka/messages/describe_cluster.h"

namespace cli {

/// All brokers that are registered, by id, those out of service too.
base::Result<kafka::DescribeClusterResponse> describe_cluster(KafkaClient& client);

/// Whose options to ask for, numbered as DescribeConfigs has it.
enum class ConfigOf : int8_t { topic = 2, broker = 4, group = 32 };
/// "'orders'", "broker 1", "the cluster", "group 'billing'"
std::string owner_text(ConfigOf what, const std::string& owner);

/// Replaces the value of a sensitive option.
constexpr const char* kHiddenValue = "(hidden)";

/// An option with the value that is in force.
struct Config {
    std::string owner;  // the topic, broker or group
    std::string name;
    std::string value;
    std::string source;  // "topic", "broker, file", "default", …
    bool is_default = false;
    std::vector<config::ConfigEntry::Synonym> synonyms = {};  // by precedence, if requested
};
/// Of each owner; `names`: only these options.
base::Result<std::vector<Config>> describe_configs(
    Connection& connection, ConfigOf what, const std::vector<std::string>& owners,
    const std::optional<std::vector<std::string>>& names, Deadline deadline,
    bool with_synonyms = false);

struct OwnerConfigs {
    std::string owner;
    base::Result<std::vector<Config>> configs;
};
/// Does the same, but an owner that can't be read does not fail the others.
base::Result<std::vector<OwnerConfigs>> describe_configs_by_owner(
    Connection& connection, ConfigOf what, const std::vector<std::string>& owners,
    const std::optional<std::vector<std::string>>& names, Deadline deadline,
    bool with_synonyms = false);

/// min.insync.replicas by topic, which may be more than a topic has replicas.
using MinIsr = std::map<std::string, int64_t>;
base::Result<MinIsr> min_isr_of(KafkaClient&, const std::vector<std::string>& topics);

}  // namespace cli
