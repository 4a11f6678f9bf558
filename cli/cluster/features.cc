#include "cli/cluster/features.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/cluster/describe.h"
#include "common/kafka/messages/api_versions.h"
#include "common/metadata/features.h"

namespace cli {
namespace {

std::string range_text(const LevelRange& range) {
    return std::to_string(range.min) +
           (range.min == range.max ? "" : " to " + std::to_string(range.max));
}

base::Result<kafka::ApiVersionsResponse> features_of(Connection& broker, Deadline deadline) {
    kafka::ApiVersionsRequest request;
    request.client_software_name = "moldau-cli";
    request.client_software_version = MOLDAU_VERSION;
    ASSIGN_OR_RETURN(auto response, broker.call<kafka::ApiVersionsResponse>(request, deadline));
    if (response.error_code == kafka::ErrorCode::none) return response;
    return failure(response.error_code, std::nullopt, "can't ask for the features");
}

}  // namespace

base::Status require_validate_only(Connection& broker, Deadline deadline) {
    ASSIGN_OR_RETURN(const auto versions, features_of(broker, deadline));
    for (const auto& api : versions.api_keys)
        if (api.api_key == static_cast<int16_t>(kafka::ApiKey::update_features) &&
            api.max_version >= 1)
            return base::ok();
    return base::precondition("the broker can't check an update without making it");
}

base::Result<int16_t> finalized_level(Connection& broker, const std::string& feature,
                                      Deadline deadline) {
    ASSIGN_OR_RETURN(const auto versions, features_of(broker, deadline));
    for (const auto& f : versions.finalized_features)
        if (f.name == feature) return f.max_version_level;
    return int16_t{0};
}

base::Result<bool> has_subject_acls(Connection& broker, Deadline deadline) {
    ASSIGN_OR_RETURN(const auto versions, features_of(broker, deadline));
    const auto supports = [&versions](const std::string& feature) {
        return std::ranges::any_of(versions.supported_features,
                                   [&](const auto& f) { return f.name == feature; });
    };
    // Kafka's levels mean something else. Each of its releases with share.version has
    // kraft.version.
    if (!supports(metadata::kShareVersion) || supports("kraft.version")) return false;
    return std::ranges::any_of(versions.finalized_features, [](const auto& f) {
        return f.name == metadata::kMetadataVersion &&
               f.max_version_level >= metadata::kLevelWithSchemaRegistry;
    });
}

int16_t Feature::max_supported() const {
    int16_t out = 0;
    for (const auto& [broker, range] : supported) out = std::max(out, range.max);
    return out;
}

std::string Feature::supported_text() const {
    std::map<LevelRange, std::vector<int32_t>, std::greater<>> brokers;
    for (const auto& [broker, range] : supported) brokers[range].push_back(broker);
    if (brokers.size() == 1) return range_text(brokers.begin()->first);
    std::string out;
    for (const auto& [range, ids] : brokers)
        out += (out.empty() ? "" : ", ") + range_text(range) + " by " + joined(ids);
    return out;
}

base::Result<std::vector<Feature>> describe_features(KafkaClient& client) {
    std::map<std::string, Feature> out;
    ASSIGN_OR_RETURN(Connection * any, client.any());
    ASSIGN_OR_RETURN(const auto finalized, features_of(*any, client.deadline()));
    for (const auto& f : finalized.finalized_features) out[f.name].level = f.max_version_level;
    ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
    for (const auto& broker : cluster.brokers) {
        if (broker.is_fenced) continue;
        ASSIGN_OR_RETURN(Connection * connection, client.broker(broker.broker_id));
        ASSIGN_OR_RETURN(const auto versions, features_of(*connection, client.deadline()));
        for (const auto& f : versions.supported_features)
            out[f.name].supported[broker.broker_id] = {f.min_version, f.max_version};
    }
    std::vector<Feature> features;
    for (auto& [name, feature] : out) {
        feature.name = name;
        features.push_back(std::move(feature));
    }
    return features;
}

Table table_of(const std::vector<Feature>& features) {
    Table out({"FEATURE", "LEVEL", "SUPPORTED"});
    for (const Feature& f : features)
        out.add({f.name, f.level == 0 ? "-" : std::to_string(f.level), f.supported_text()});
    return out;
}

nlohmann::ordered_json json_of(const std::vector<Feature>& features) {
    auto out = nlohmann::ordered_json::array();
    for (const Feature& f : features) {
        auto brokers = nlohmann::ordered_json::array();
        for (const auto& [id, range] : f.supported)
            brokers.push_back({{"broker", id}, {"least", range.min}, {"most", range.max}});
        out.push_back({{"feature", f.name}, {"level", f.level}, {"supported", brokers}});
    }
    return out;
}

}  // namespace cli
