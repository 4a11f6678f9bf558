#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/tenant_options.h"
#include "common/kafka/errors.h"
#include "controller/decisions/decision.h"

namespace controller {

// These enforce the options of common/config/tenant_options.h. Each error is POLICY_VIOLATION, as
// from a policy of Kafka. The brokers' own topics are exempt.

/// A client that ACLs confine to some topics.
struct Tenant {
    std::string principal;
    std::function<bool(std::string_view topic)> may_manage;
};

/// Checks only the values that change, so that a topic which is older than a limit can be altered.
std::optional<kafka::Error> config_limit_error(const State&, std::string_view topic,
                                               const config::Configs& before,
                                               const config::Configs& after);

/// Fails if these configs of the brokers would let no client create a topic.
std::optional<kafka::Error> contradictory_limits_error(const config::Configs&);

/// The limits on the topics and partitions that one request creates.
class CreationLimits {
  public:
    using Assignment = std::vector<std::vector<base::BrokerId>>;  // by partition
    using MemoryLimits = std::map<base::BrokerId, int64_t>;       // in bytes; 0 is no limit

    /// Without a tenant, only the limits of single topics and of the brokers' memory apply.
    CreationLimits(const State&, std::optional<Tenant>, MemoryLimits = {});

    std::optional<kafka::Error> creation_error(std::string_view topic, const Assignment&,
                                               const config::Configs&);
    std::optional<kafka::Error> growth_error(const metadata::Topic&, const Assignment& added);
    /// Call this for partitions that have passed all checks.
    void count(const Assignment&);

  private:
    std::optional<kafka::Error> partitions_error(size_t total, const Assignment& added);
    std::optional<kafka::Error> memory_error(const Assignment& added) const;
    std::optional<kafka::Error> tenant_error(size_t added);
    size_t count_existing() const;

    const State state_;
    const std::optional<Tenant> tenant_;
    const MemoryLimits memory_limits_;
    const base::Result<std::vector<config::ConfigLimit>> config_limits_;
    const base::Result<std::map<std::string, int64_t>> overrides_;
    std::optional<size_t> existing_;  // the tenant's partitions before the request, once counted
    size_t added_ = 0;
    std::map<base::BrokerId, size_t> added_replicas_;
};

}  // namespace controller
