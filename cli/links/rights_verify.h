// Compares the ACLs and quotas of a link's two clusters.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/security/rights/acl.h"

namespace cli {

/// Sorted. Nullopt if the cluster has no authorizer.
using ClusterAcls = std::optional<std::vector<rights::Acl>>;
/// By a text such as "producer_byte_rate of user=ann".
using ClusterQuotas = std::map<std::string, double>;

// Each makes one attempt, for KafkaClient::retry.
base::Result<ClusterAcls> read_all_acls(KafkaClient&);
base::Result<ClusterQuotas> read_all_quotas(KafkaClient&);

struct RightsComparison {
    std::vector<std::string> differences;
    std::vector<std::string> only_here;
    std::vector<std::string> notes;
};
RightsComparison compare_rights(const ClusterAcls& source, const ClusterAcls& here);
RightsComparison compare_rights(const ClusterQuotas& source, const ClusterQuotas& here);

}  // namespace cli
