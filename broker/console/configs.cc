#include "broker/console/configs.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "broker/console/kafka_status.h"
#include "broker/handlers/config_resources.h"
#include "common/kafka/messages/describe_configs.h"

namespace broker::console {

namespace {

const char* source_name(int8_t source) {
    switch (source) {
        case 1:
            return "this topic";
        case 2:
            return "this broker, at run time";
        case 3:
            return "all brokers, at run time";
        case 4:
            return "configuration file";
        case 5:
            return "default";
        case 8:
            return "this group";
        default:
            return "unknown";
    }
}

http::Response configs_response(const kafka::DescribeConfigsResponse& response) {
    if (response.results.empty()) return error_response(503, "nobody answered for it");
    const auto& result = response.results[0];
    if (result.error_code != kafka::ErrorCode::none)
        return error_response_for(result.error_code, result.error_message);
    auto out = Json::array();
    for (const auto& config : result.configs) {
        auto others = Json::array();
        for (size_t i = 1; i < config.synonyms.size(); ++i)
            others.push_back({{"name", config.synonyms[i].name},
                              {"value", or_null(config.synonyms[i].value)},
                              {"source", source_name(config.synonyms[i].source)}});
        out.push_back({{"name", config.name},
                       {"value", or_null(config.value)},
                       {"hidden", config.is_sensitive},
                       {"source", source_name(config.config_source)},
                       {"set", config.config_source != 5},
                       {"read_only", config.read_only},
                       {"means", or_null(config.documentation)},
                       {"otherwise", std::move(others)}});
    }
    return json_response({{"configs", std::move(out)}});
}

}  // namespace

void describe_configs(const Session& session, const Query& query, Reply reply) {
    kafka::DescribeConfigsRequest::DescribeConfigsResource resource;
    resource.configuration_keys.reset();
    if (const auto topic = query.find("topic"); topic != query.end()) {
        resource.resource_type = handlers::resource::topic;
        resource.resource_name = topic->second;
    } else if (const auto group = query.find("group"); group != query.end()) {
        if (group->second.size() > INT16_MAX)
            return reply(error_response(400, "the group's name is too long"));
        resource.resource_type = handlers::resource::group;
        resource.resource_name = group->second;
    } else if (const auto broker = query.find("broker"); broker != query.end()) {
        resource.resource_type = handlers::resource::broker;
        resource.resource_name = broker->second;
        int32_t id = -1;
        if (absl::SimpleAtoi(broker->second, &id) && !session.image().active(base::BrokerId{id}))
            return reply(error_response(503, "no broker " + broker->second + " is in service"));
    } else {
        return reply(error_response(400, "a topic, a group or a broker has to be named"));
    }
    kafka::DescribeConfigsRequest request;
    request.resources.push_back(std::move(resource));
    request.include_synonyms = true;
    request.include_documentation = true;
    session.respond<kafka::DescribeConfigsResponse>(request, configs_response, std::move(reply));
}

}  // namespace broker::console
