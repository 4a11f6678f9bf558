#include "cli/cluster/describe.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "common/kafka/messages/describe_configs.h"

namespace cli {
namespace {

constexpr int8_t default_source = 5;

std::string source_text(int8_t source) {
    switch (source) {
        case 1:
            return "topic";
        case 2:
            return "broker, dynamic";
        case 3:
            return "cluster, dynamic";
        case 4:
            return "broker, file";
        case default_source:
            return "default";
        case 8:
            return "group";
        default:
            return "source " + std::to_string(source);
    }
}

base::Result<std::vector<Config>> configs_in(
    const kafka::DescribeConfigsResponse::DescribeConfigsResult& result, ConfigOf what) {
    if (result.error_code != kafka::ErrorCode::none)
        return failure(result.error_code, result.error_message,
                       "can't read the configuration of " + owner_text(what, result.resource_name));
    std::vector<Config> out;
    for (const auto& c : result.configs) {
        out.push_back({result.resource_name, c.name,
                       c.is_sensitive ? kHiddenValue : c.value.value_or(""),
                       source_text(c.config_source), c.config_source == default_source});
        for (const auto& s : c.synonyms)
            out.back().synonyms.push_back(
                {s.name, s.value, static_cast<config::ConfigSource>(s.source)});
    }
    return out;
}

}  // namespace

base::Result<kafka::DescribeClusterResponse> describe_cluster(KafkaClient& client) {
    kafka::DescribeClusterRequest request;
    request.include_fenced_brokers = true;
    request.include_cluster_authorized_operations = true;
    ASSIGN_OR_RETURN(auto answer, client.call<kafka::DescribeClusterResponse>(request));
    RETURN_IF_ERROR(check_error(answer, "can't list the brokers"));
    std::ranges::sort(answer.brokers, {},
                      &kafka::DescribeClusterResponse::DescribeClusterBroker::broker_id);
    return answer;
}

std::string owner_text(ConfigOf what, const std::string& owner) {
    if (what == ConfigOf::topic) return "'" + owner + "'";
    if (what == ConfigOf::group) return "group '" + owner + "'";
    return owner.empty() ? "the cluster" : "broker " + owner;
}

base::Result<std::vector<OwnerConfigs>> describe_configs_by_owner(
    Connection& connection, ConfigOf what, const std::vector<std::string>& owners,
    const std::optional<std::vector<std::string>>& names, Deadline deadline, bool with_synonyms) {
    kafka::DescribeConfigsRequest request;
    request.include_synonyms = with_synonyms;
    for (const std::string& owner : owners) {
        auto& resource = request.resources.emplace_back();
        resource.resource_type = static_cast<int8_t>(what);
        resource.resource_name = owner;
        resource.configuration_keys = names;
    }
    ASSIGN_OR_RETURN(const auto answer,
                     connection.call<kafka::DescribeConfigsResponse>(request, deadline));
    std::vector<OwnerConfigs> out;
    out.reserve(answer.results.size());
    for (const auto& result : answer.results)
        out.push_back({result.resource_name, configs_in(result, what)});
    return out;
}

base::Result<std::vector<Config>> describe_configs(
    Connection& connection, ConfigOf what, const std::vector<std::string>& owners,
    const std::optional<std::vector<std::string>>& names, Deadline deadline, bool with_synonyms) {
    ASSIGN_OR_RETURN(auto all, describe_configs_by_owner(connection, what, owners, names, deadline,
                                                         with_synonyms));
    std::vector<Config> out;
    for (OwnerConfigs& one : all) {
        RETURN_IF_ERROR(one.configs.status());
        std::ranges::move(*one.configs, std::back_inserter(out));
    }
    return out;
}

base::Result<MinIsr> min_isr_of(KafkaClient& client, const std::vector<std::string>& topics) {
    MinIsr out;
    if (topics.empty()) return out;
    ASSIGN_OR_RETURN(Connection * connection, client.any());
    ASSIGN_OR_RETURN(
        const auto configs,
        describe_configs(*connection, ConfigOf::topic, topics,
                         std::vector<std::string>{"min.insync.replicas"}, client.deadline()));
    for (const Config& c : configs) {
        int64_t value = 0;
        std::from_chars(c.value.data(), c.value.data() + c.value.size(), value);
        out[c.owner] = value;
    }
    return out;
}

}  // namespace cli
