#include "cli/cluster/overview.h"

#include <mutex>
#include <set>

#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "common/security/rights/acls.h"

namespace cli {

namespace {

using Reassignments = kafka::ListPartitionReassignmentsResponse;

kafka::MetadataResponse::MetadataResponseTopic as_metadata(kafka::Overview::Topic topic) {
    kafka::MetadataResponse::MetadataResponseTopic out{.name = std::move(topic.name),
                                                       .is_internal = topic.is_internal};
    for (auto& p : topic.partitions)
        out.partitions.push_back({.partition_index = static_cast<int32_t>(out.partitions.size()),
                                  .leader_id = p.leader,
                                  .replica_nodes = std::move(p.replicas),
                                  .isr_nodes = std::move(p.isr),
                                  .offline_replicas = std::move(p.offline)});
    return out;
}

base::Result<Reassignments> request_overview(KafkaClient& client, bool must_be_complete) {
    ASSIGN_OR_RETURN(const Connection* broker, client.any());
    if (!broker->serves(kafka::ApiKey::list_partition_reassignments)) return Reassignments{};
    kafka::ListPartitionReassignmentsRequest request;
    request.timeout_ms = client.request_timeout_ms();
    request.topics.reset();
    request.overview = true;
    ASSIGN_OR_RETURN(auto response, client.call<Reassignments>(request));
    if (response.error_code == kafka::ErrorCode::cluster_authorization_failed &&
        !must_be_complete) {
        static std::once_flag warned;
        std::call_once(
            warned, print_warning,
            "without DESCRIBE on the cluster, this covers only the topics that you may describe");
        return Reassignments{};
    }
    RETURN_IF_ERROR(check_error(response, "can't get the partitions from the controller"));
    return response;
}

}  // namespace

base::Status ClusterOverview::load_min_isr(KafkaClient& client,
                                           const std::vector<std::string>& topics) {
    if (from_controller) return base::ok();
    ASSIGN_OR_RETURN(min_isr, min_isr_of(client, topics));
    return base::ok();
}

base::Result<ClusterOverview> cluster_overview(KafkaClient& client, bool must_be_complete) {
    ASSIGN_OR_RETURN(auto response, request_overview(client, must_be_complete));
    kafka::Overview& overview = response.overview;
    ClusterOverview out{.from_controller = overview.present,
                        .config_warnings = std::move(overview.config_warnings),
                        .clock_problems = std::move(overview.clock_problems),
                        .degradations = std::move(overview.degradations),
                        .blocked_queues = std::move(overview.blocked_queues)};
    for (auto& topic : response.topics)
        for (auto& p : topic.partitions)
            out.adding[{topic.name, p.partition_index}] = std::move(p.adding_replicas);
    const auto only_brokers = std::optional(std::vector<std::string>{});
    ASSIGN_OR_RETURN(out.metadata, client.metadata(overview.present ? only_brokers : std::nullopt));
    for (auto& topic : overview.topics) {
        out.min_isr[topic.name] = topic.min_isr;
        out.metadata.topics.push_back(as_metadata(std::move(topic)));
    }
    return out;
}

base::Result<kafka::MetadataResponse> complete_metadata(KafkaClient& client) {
    ASSIGN_OR_RETURN(auto overview, cluster_overview(client));
    return std::move(overview.metadata);
}

base::Result<TopicsByAccess> topics_by_access(KafkaClient& client, rights::Operation operation) {
    // Read first, so that a topic that is created meanwhile does not count as denied.
    ASSIGN_OR_RETURN(const auto overview, cluster_overview(client, false));
    kafka::MetadataRequest request;
    request.topics.reset();
    request.allow_auto_topic_creation = false;
    request.include_topic_authorized_operations = true;
    ASSIGN_OR_RETURN(const auto visible, client.call<kafka::MetadataResponse>(request));
    std::set<std::string> denied;
    for (const auto& topic : overview.metadata.topics) denied.insert(topic.name.value_or(""));
    TopicsByAccess out;
    for (const auto& topic : visible.topics) {
        const int32_t operations = topic.topic_authorized_operations;
        const bool is_reported = operations != INT32_MIN;
        if (is_reported && (operations & rights::bit(operation)) == 0) continue;
        out.allowed.push_back(topic.name.value_or(""));
        denied.erase(out.allowed.back());
    }
    out.denied.assign(denied.begin(), denied.end());
    return out;
}

void warn_of_denied_topics(const std::string& subject, rights::Operation operation,
                           const std::vector<std::string>& topics) {
    constexpr size_t max_names = 10;
    if (!topics.empty())
        print_warning(subject + " leaves out the topics on which you lack " +
                      std::string(rights::name(operation)) + ": " + abridged(topics, max_names));
}

}  // namespace cli
