#pragma once
#include <cstddef>
#include <string_view>

#include "common/config/dynamic_configs.h"

namespace config {

/// A cluster in which nothing was set at run time.
class NoDynamicConfigs final : public DynamicConfigs {
  public:
    /// A new cluster without brokers.
    NoDynamicConfigs() = default;
    /// Has the same built-in defaults as `cluster`.
    explicit NoDynamicConfigs(const DynamicConfigs& cluster)
        : brokers_(cluster.broker_count()),
          balances_(cluster.balances_by_default()),
          keeps_deleted_topics_(cluster.keeps_deleted_topics_by_default()) {}

    const Configs& topic_configs(std::string_view) const override { return empty_; }
    const Configs& group_configs(std::string_view) const override { return empty_; }
    const Configs& broker_configs(base::BrokerId) const override { return empty_; }
    const Configs& cluster_configs() const override { return empty_; }
    const SharedConfigs* shared_configs() const override { return nullptr; }
    size_t broker_count() const override { return brokers_; }
    bool balances_by_default() const override { return balances_; }
    bool keeps_deleted_topics_by_default() const override { return keeps_deleted_topics_; }

  private:
    Configs empty_;
    size_t brokers_ = 0;
    bool balances_ = true;
    bool keeps_deleted_topics_ = true;
};

}  // namespace config
