#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cli/cluster/describe.h"
#include "common/kafka/messages/blocked_queue.h"
#include "common/kafka/messages/degradation.h"
#include "common/kafka/messages/metadata.h"
#include "common/security/rights/acl.h"

namespace cli {

/// The basis of verdicts such as "empty", "safe to restart" and "healthy". Metadata alone omits the
/// topics that the user may not describe.
struct ClusterOverview {
    kafka::MetadataResponse metadata;
    /// False for Apache Kafka and releases up to 0.3.0: there is only a broker's Metadata.
    bool from_controller = false;
    MinIsr min_isr = {};
    std::vector<std::string> config_warnings = {};
    std::vector<std::string> clock_problems = {};
    std::vector<kafka::Degradation> degradations = {};
    std::vector<kafka::BlockedQueue> blocked_queues = {};
    /// The replicas that moves are adding, by topic and partition.
    std::map<std::pair<std::string, int32_t>, std::vector<int32_t>> adding = {};

    /// Makes sure that `min_isr` has these topics.
    base::Status load_min_isr(KafkaClient&, const std::vector<std::string>& topics);
};

/// Needs an active controller. Without DESCRIBE on the cluster it warns once, and has only the
/// topics that the user may describe; or fails, if `must_be_complete`.
base::Result<ClusterOverview> cluster_overview(KafkaClient&, bool must_be_complete = true);
/// The metadata of a complete overview.
base::Result<kafka::MetadataResponse> complete_metadata(KafkaClient&);

struct TopicsByAccess {
    std::vector<std::string> allowed = {};
    std::vector<std::string> denied = {};
};
/// Divides all topics by whether the user has the right to them. Warns like cluster_overview().
base::Result<TopicsByAccess> topics_by_access(KafkaClient&, rights::Operation);
/// Warns that `subject` leaves these topics out for lack of that right, if there are any.
void warn_of_denied_topics(const std::string& subject, rights::Operation,
                           const std::vector<std::string>& topics);

}  // namespace cli
