#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/ids.h"

namespace config {

/// Config name → value. An option that is absent has its inherited or default value.
using Configs = std::map<std::string, std::string, std::less<>>;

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
    /// The number of registered brokers, on which the replication defaults depend.
    virtual size_t broker_count() const = 0;
    /// The default of balancer.enable: false in a cluster that is older than the balancer.
    virtual bool balances_by_default() const = 0;
};

}  // namespace config
