#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "common/base/ids.h"

namespace config {

/// Config name → value. An option that is absent has its inherited or default value.
using Configs = std::map<std::string, std::string, std::less<>>;

/// The cluster's values of the options in common/config/shared_options.h.
struct SharedConfigs {
    Configs files;      // in place of a node's static configs
    Configs overrides;  // for topics, in place of a single broker's dynamic configs

    bool operator==(const SharedConfigs&) const = default;
};

/// The configs that were set at run time. Implemented by metadata::Image.
class DynamicConfigs {
  public:
    virtual ~DynamicConfigs() = default;

    /// Each is empty if nothing is set.
    virtual const Configs& topic_configs(std::string_view topic) const = 0;
    virtual const Configs& group_configs(std::string_view group) const = 0;
    virtual const Configs& broker_configs(base::BrokerId) const = 0;
    /// The defaults for all brokers.
    virtual const Configs& cluster_configs() const = 0;
    /// Null while each node uses its own values, as below metadata.version 13.
    virtual const SharedConfigs* shared_configs() const = 0;
    /// The number of brokers that the replication defaults assume. From metadata.version 13 on,
    /// it never falls.
    virtual size_t broker_count() const = 0;
    /// The default of balancer.enable: false in a cluster that is older than the balancer.
    virtual bool balances_by_default() const = 0;
    /// False in a cluster that is older than deleted.topic.retention.ms, whose default is then 0.
    virtual bool keeps_deleted_topics_by_default() const = 0;
};

}  // namespace config
