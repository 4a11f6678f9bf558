// ACLs, quotas and SCRAM users. The broker describes them from its image; the controller changes
// them.
#include <map>

#include "broker/handlers/controlled.h"
#include "broker/handlers/handlers.h"
#include "broker/requests/rights.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "common/metadata/scram_user.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/security.h"

namespace broker::handlers {

using kafka::ApiKey;
using kafka::Error;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

namespace {

/// Returns an error if the client lacks the right on the cluster.
std::optional<Error> cluster_auth_error(const Call& call, const kafka::Right& right) {
    const auto code = authorize(call, right);
    if (code == ErrorCode::none) return std::nullopt;
    return Error{code, "Cluster authorization failed."};
}

/// Also fails with SECURITY_DISABLED if there is no authorizer. Tools read that as "there are no
/// ACLs"; MirrorMaker 2 polls at every sync interval.
std::optional<Error> acl_api_error(const Call& call, const kafka::Right& right) {
    if (auto error = cluster_auth_error(call, right)) return error;
    if (call.services.settings.authorizer) return std::nullopt;
    return Error{ErrorCode::security_disabled, "No authorizer is configured on the broker"};
}

rights::AclFilter filter_of(const kafka::DescribeAclsRequest& in) {
    return {static_cast<rights::ResourceType>(in.resource_type_filter),
            in.resource_name_filter,
            static_cast<rights::PatternType>(in.pattern_type_filter),
            in.principal_filter,
            in.host_filter,
            static_cast<Operation>(in.operation),
            static_cast<rights::Permission>(in.permission_type),
            /*any_is_kafka_only=*/true};
}

/// Groups the ACLs by resource. ACLs of one resource are adjacent in `acls`.
std::vector<kafka::DescribeAclsResponse::DescribeAclsResource> by_resource(
    const std::vector<rights::Acl>& acls) {
    std::vector<kafka::DescribeAclsResponse::DescribeAclsResource> out;
    const rights::Pattern* last = nullptr;
    for (const auto& acl : acls) {
        if (last == nullptr || *last != acl.pattern)
            out.push_back({static_cast<int8_t>(acl.pattern.type),
                           acl.pattern.name,
                           static_cast<int8_t>(acl.pattern.kind),
                           {}});
        last = &acl.pattern;
        out.back().acls.push_back({acl.principal, acl.host, static_cast<int8_t>(acl.operation),
                                   static_cast<int8_t>(acl.permission)});
    }
    return out;
}

kafka::DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult describe_scram_user(
    const std::string& name, const metadata::ScramUser& user) {
    kafka::DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult out;
    out.user = name;
    out.error_message.reset();
    for (const auto& [hash, credential] : user.credentials)
        out.credential_infos.push_back({metadata::mechanism_of(hash), credential.iterations});
    return out;
}

}  // namespace

void describe_acls(CallPtr call, kafka::DescribeAclsRequest request,
                   Reply<kafka::DescribeAclsResponse> reply) {
    kafka::DescribeAclsResponse response;
    const auto filter = filter_of(request);
    auto error = acl_api_error(
        *call, kafka::right(ApiKey::describe_acls, Operation::describe, ResourceType::cluster));
    if (auto why = rights::validation_error(filter); !error && !why.empty())
        error = Error{ErrorCode::invalid_request, std::move(why)};
    if (error) {
        set_error(response, *error);
        return reply(response);
    }
    response.resources = by_resource(call->local.image->acls()->matching(filter));
    reply(response);
}

void create_acls(CallPtr call, kafka::CreateAclsRequest request,
                 Reply<kafka::CreateAclsResponse> reply) {
    constexpr auto right =
        kafka::right(ApiKey::create_acls, Operation::alter, ResourceType::cluster);
    auto error = acl_api_error(*call, right);
    // An older controller would store an ACL that older brokers then ignore.
    if (!error) error = controller::newer_acl_refusal(*call->local.image, request);
    forward_unless_denied(call, std::move(request), std::move(reply), error);
}

void delete_acls(CallPtr call, kafka::DeleteAclsRequest request,
                 Reply<kafka::DeleteAclsResponse> reply) {
    constexpr auto right =
        kafka::right(ApiKey::delete_acls, Operation::alter, ResourceType::cluster);
    forward_unless_denied(call, std::move(request), std::move(reply), acl_api_error(*call, right));
}

void alter_client_quotas(CallPtr call, kafka::AlterClientQuotasRequest request,
                         Reply<kafka::AlterClientQuotasResponse> reply) {
    constexpr auto right =
        kafka::right(ApiKey::alter_client_quotas, Operation::alter_configs, ResourceType::cluster);
    forward_unless_denied(call, std::move(request), std::move(reply),
                          cluster_auth_error(*call, right));
}

void alter_user_scram_credentials(CallPtr call, kafka::AlterUserScramCredentialsRequest request,
                                  Reply<kafka::AlterUserScramCredentialsResponse> reply) {
    constexpr auto right =
        kafka::right(ApiKey::alter_user_scram_credentials, Operation::alter, ResourceType::cluster);
    forward_unless_denied(call, std::move(request), std::move(reply),
                          cluster_auth_error(*call, right));
}

void describe_user_scram_credentials(CallPtr call,
                                     kafka::DescribeUserScramCredentialsRequest request,
                                     Reply<kafka::DescribeUserScramCredentialsResponse> reply) {
    kafka::DescribeUserScramCredentialsResponse response;
    constexpr auto right = kafka::right(ApiKey::describe_user_scram_credentials,
                                        Operation::describe, ResourceType::cluster);
    if (const auto error = cluster_auth_error(*call, right)) {
        set_error(response, *error);
        return reply(response);
    }
    const auto& users = call->local.image->scram_users();
    std::map<std::string, int> requested;
    if (request.users)
        for (auto& user : *request.users) ++requested[std::move(user.name)];
    if (requested.empty())
        for (const auto& [name, user] : users)
            response.results.push_back(describe_scram_user(name, *user));
    for (const auto& [name, times] : requested) {
        const auto* user = users.find(name);
        if (times == 1 && user != nullptr) {
            response.results.push_back(describe_scram_user(name, **user));
            continue;
        }
        auto& out = response.results.emplace_back();
        out.user = name;
        out.error_code = times > 1 ? ErrorCode::duplicate_resource : ErrorCode::resource_not_found;
        out.error_message = times > 1 ? "The request names this user more than once"
                                      : "This user has no SCRAM credentials";
    }
    reply(response);
}

}  // namespace broker::handlers
