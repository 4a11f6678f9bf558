#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/status.h"
#include "metadata/image.h"

namespace moldau::metadata::v1 {
class Record;
}

namespace metadata {

/// The feature whose level says which records may be written. Level 1: clusters of one broker and
/// of many. Level 2: what a partition lost by an unclean election is written down
/// (`Partition::recovering`). Level 3: what only newer nodes take part in, which is transactions
/// and logs compacted without regard to older ones. Level 4: users, access control lists and
/// quotas. Level 5: delegation tokens. Level 6: configs of groups. Level 7: replicas report
/// their logs, and elections go by those reports. Level 8: the audit topic, and ACLs with address
/// ranges or Group: principals.
inline const std::string kMetadataVersion = "metadata.version";
inline constexpr int16_t kLevelWithRecovery = 2;
inline constexpr int16_t kLevelWithTransactions = 3;
inline constexpr int16_t kLevelWithSecurity = 4;
inline constexpr int16_t kLevelWithTokens = 5;
inline constexpr int16_t kLevelWithGroupConfigs = 6;
inline constexpr int16_t kLevelWithLogReports = 7;
inline constexpr int16_t kLevelWithAudit = 8;

/// Kafka's feature by which clients and coordinators choose the protocol of transactions: by 2 they
/// follow KIP-890. It needs kLevelWithTransactions.
inline const std::string kTransactionVersion = "transaction.version";

/// Feature name → the levels that a node supports.
using Features = std::map<std::string, FeatureRange>;
/// Feature name → the level that the cluster has.
using Levels = std::map<std::string, int16_t>;

/// Of this version of Moldau.
const Features& supported_features();
/// Of a node that tells no other node what it supports.
const Features& features_of_first_release();
/// Of a broker, by its registration.
Features features_of(const Broker&);

/// 0 for a feature that the cluster makes no use of.
int16_t level_of(const Image&, const std::string& feature);
/// Whether this cluster has transactions. Until then nothing is written that an older node, which
/// may be there still or come back, could not read.
bool transactions_served(const Image&);
/// Whether this cluster can have users, access control lists and quotas. Until then none are
/// written.
bool security_served(const Image&);
/// The same of delegation tokens.
bool tokens_served(const Image&);
/// And of configs of groups.
bool group_configs_served(const Image&);
/// And of log reports.
bool log_reports_served(const Image&);
/// And of the audit topic, and of ACLs with address ranges or Group: principals.
bool audit_served(const Image&);
/// Of a new cluster: the newest that all of these nodes support.
Levels founding_levels(const std::vector<Features>& nodes);

/// Why `who`, who supports `features`, can't take part in a cluster of these levels: says which
/// level is needed. Nothing if it can.
std::optional<std::string> misfit(const std::string& who, const Features& features,
                                  const Levels& levels);

/// kFailedPrecondition for what only a newer version of Moldau can replay: a kind of record that is
/// unknown here, a feature level that is not supported. It says what is needed.
base::Status check_supported(const moldau::metadata::v1::Record&);

/// "1 to 2"; "no level" for a feature that is not among them.
std::string levels_text(const Features&, const std::string& feature);

}  // namespace metadata
