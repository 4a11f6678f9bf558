#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "cli/lab/faults/target.h"
#include "common/base/status.h"

namespace lab {

/// The aimed faults that the lab has armed in the cluster in a directory.
class AimedRules {
  public:
    explicit AimedRules(std::string cluster_path) : cluster_path_(std::move(cluster_path)) {}

    /// For FaultAction::aim and FaultAction::disarm. Returns once the brokers obey.
    base::Status execute(const ActionRequest&);
    /// The number of requests that an armed rule has hit.
    uint64_t hits_of(const std::string& rule) const;

  private:
    base::Status disarm(const ActionRequest&);
    base::Status wait_until_applied() const;

    std::string cluster_path_;
    std::multimap<std::string, uint32_t> ids_;  // by the rule's text
};

}  // namespace lab
