#include "common/kafka/messages/api_versions.h"

#include <algorithm>

#include "broker/handlers/handlers.h"
#include "broker/requests/client_login.h"
#include "common/kafka/negotiation.h"
#include "common/metadata/features.h"

namespace broker::handlers {

namespace {

kafka::ErrorCode api_versions_error(const Call& call, const kafka::ApiVersionsRequest& request) {
    if (call.login && call.login->in_progress()) return kafka::ErrorCode::illegal_sasl_state;
    if (call.version >= 3 && (!kafka::valid_software_text(request.client_software_name) ||
                              !kafka::valid_software_text(request.client_software_version)))
        return kafka::ErrorCode::invalid_request;
    if (request.cluster_id.has_value() != (request.node_id != -1))
        return kafka::ErrorCode::invalid_request;
    if (!request.cluster_id) return kafka::ErrorCode::none;
    const Settings& settings = call.services.settings;
    // Behind one address, any broker may get the connection that was meant for another.
    const bool is_expected = request.cluster_id == call.local.image->cluster_id() &&
                             (settings.single_endpoint || request.node_id == settings.id.value);
    return is_expected ? kafka::ErrorCode::none : kafka::ErrorCode::rebootstrap_required;
}

}  // namespace

void api_versions(CallPtr call, kafka::ApiVersionsRequest request,
                  Reply<kafka::ApiVersionsResponse> reply) {
    if (const auto error = api_versions_error(*call, request); error != kafka::ErrorCode::none)
        return reply({.error_code = error});
    auto response = kafka::served_api_versions();
    const auto& image = *call->local.image;
    response.finalized_features_epoch = image.position().index;
    // Java clients before 3.9 take no range that begins at 0 (KAFKA-17011); they ask in version 3.
    const int16_t least = call->version >= 4 ? 0 : 1;
    for (const auto& [name, range] : metadata::supported_features())
        response.supported_features.push_back({name, std::max(least, range.least), range.most});
    for (const auto& [name, level] : image.features())
        response.finalized_features.push_back({name, level, level});
    reply(response);
}

}  // namespace broker::handlers
