#include "common/kafka/rights.h"

#include "common/security/rights/authorizer.h"

namespace kafka {

namespace {

using rights::ResourceType;

/// An error that makes clients retry the request.
ErrorCode retriable_error(ResourceType type) {
    switch (type) {
        case ResourceType::topic:
            return ErrorCode::not_leader_or_follower;
        case ResourceType::group:
        case ResourceType::transactional_id:
            return ErrorCode::coordinator_load_in_progress;
        default:
            return ErrorCode::not_controller;
    }
}

}  // namespace

rights::Decision decide(const rights::Authorizer& authorizer, const rights::Client& client,
                        const Right& right, std::string_view name) {
    if (right.or_on_cluster != rights::Operation{}) {
        const auto decision = authorizer.decide(client, right.or_on_cluster, ResourceType::cluster,
                                                rights::kClusterName);
        if (decision.allowed) return decision;
    }
    if (right.on_any) return authorizer.decide_on_any(client, right.operation, right.on);
    if (right.on == ResourceType::cluster) name = rights::kClusterName;
    return authorizer.decide(client, right.operation, right.on, name);
}

ErrorCode refusal(const Right& right, const rights::Decision& decision) {
    return decision.reason == rights::Decision::Reason::not_loaded ? retriable_error(right.on)
                                                                   : right.refusal;
}

}  // namespace kafka
