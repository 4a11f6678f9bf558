#pragma once
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/terminal/output.h"
#include "common/base/status.h"

namespace cli {

struct LevelRange {
    int16_t min = 0;
    int16_t max = 0;

    auto operator<=>(const LevelRange&) const = default;
};

/// A feature of the cluster (KIP-584).
struct Feature {
    std::string name;
    int16_t level = 0;                        // finalized level; 0: disabled
    std::map<int32_t, LevelRange> supported;  // by broker; omits those that lack the feature

    /// The highest level that any broker supports.
    int16_t max_supported() const;
    /// "1 to 2", or each range with its brokers if they differ.
    std::string supported_text() const;
};

/// Returns kFailedPrecondition if the broker would apply a validate-only update.
base::Status require_validate_only(Connection&, Deadline);

/// The cluster's level of a feature; 0 if it is disabled or unknown.
base::Result<int16_t> finalized_level(Connection&, const std::string& feature, Deadline);

/// Whether the cluster is Moldau's, at a metadata.version with ACLs for subjects.
base::Result<bool> has_subject_acls(Connection&, Deadline);

/// Returns the features, sorted by name. Queries each unfenced broker for its supported levels.
base::Result<std::vector<Feature>> describe_features(KafkaClient&);

Table table_of(const std::vector<Feature>&);
nlohmann::ordered_json json_of(const std::vector<Feature>&);

}  // namespace cli
