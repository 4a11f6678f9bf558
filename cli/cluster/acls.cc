#include "cli/cluster/acls.h"

#include <algorithm>

#include "cli/cluster/describe.h"
#include "cli/cluster/features.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/security/rights/address.h"

namespace cli {
namespace {

using rights::Acl;
using rights::AclFilter;

/// DescribeAcls and DeleteAcls use the same field names for their filters.
template <class Message>
void set_filter_fields(Message& to, const AclFilter& filter) {
    to.resource_type_filter = static_cast<int8_t>(filter.type);
    to.resource_name_filter = filter.name;
    to.pattern_type_filter = static_cast<int8_t>(filter.kind);
    to.principal_filter = filter.principal;
    to.host_filter = filter.host;
    to.operation = static_cast<int8_t>(filter.operation);
    to.permission_type = static_cast<int8_t>(filter.permission);
}

/// `resource` and `entry` may be the same.
template <class Resource, class Entry>
Acl acl_of(const Resource& resource, const Entry& entry) {
    return {{static_cast<rights::ResourceType>(resource.resource_type), resource.resource_name,
             static_cast<rights::PatternType>(resource.pattern_type)},
            entry.principal,
            entry.host,
            static_cast<rights::Operation>(entry.operation),
            static_cast<rights::Permission>(entry.permission_type)};
}

/// Kafka closes the connection of a request with an unknown resource type.
base::Result<bool> knows_subjects(KafkaClient& client) {
    ASSIGN_OR_RETURN(Connection * broker, client.any());
    return has_subject_acls(*broker, client.deadline());
}

base::Status require_subjects(KafkaClient& client) {
    ASSIGN_OR_RETURN(const bool known, knows_subjects(client));
    if (known) return base::ok();
    return base::precondition(
        "this cluster has no ACLs for subjects: they need Moldau with metadata.version 11\nOnce "
        "every node is upgraded: moldau cluster features upgrade");
}

/// In a request, the type `any` excludes subjects, so they need a filter of their own.
base::Result<std::vector<AclFilter>> request_filters(KafkaClient& client, const AclFilter& filter) {
    std::vector<AclFilter> out{filter};
    if (filter.type == rights::ResourceType::subject) RETURN_IF_ERROR(require_subjects(client));
    if (filter.type != rights::ResourceType::any) return out;
    ASSIGN_OR_RETURN(const bool known, knows_subjects(client));
    if (known) out.emplace_back(filter).type = rights::ResourceType::subject;
    return out;
}

base::Result<std::vector<Acl>> request_acl_deletion(KafkaClient& client,
                                                    const std::vector<AclFilter>& filters) {
    kafka::DeleteAclsRequest request;
    for (const AclFilter& one : filters) set_filter_fields(request.filters.emplace_back(), one);
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::DeleteAclsResponse>(request));
    std::vector<Acl> out;
    for (const auto& result : response.filter_results) {
        RETURN_IF_ERROR(check_error(result, "can't remove ACLs"));
        for (const auto& acl : result.matching_acls) {
            RETURN_IF_ERROR(check_error(acl, "can't remove an ACL"));
            out.push_back(acl_of(acl, acl));
        }
    }
    std::ranges::sort(out);
    return out;
}

}  // namespace

std::string acl_host_warning(const std::string& host) {
    if (host == rights::kWildcard || rights::AddressRange::parse(host)) return "";
    return "no client matches the host '" + host + "'; give an IP address or a range";
}

std::string acl_principal(const std::string& name) {
    return name.starts_with("User:") || name.starts_with(rights::kGroupPrefix) ? name
                                                                               : "User:" + name;
}

base::Status create_acls(KafkaClient& client, const std::vector<Acl>& acls) {
    const auto for_subject = [](const Acl& acl) {
        return acl.pattern.type == rights::ResourceType::subject;
    };
    if (std::ranges::any_of(acls, for_subject)) RETURN_IF_ERROR(require_subjects(client));
    kafka::CreateAclsRequest request;
    for (const Acl& acl : acls)
        request.creations.push_back({static_cast<int8_t>(acl.pattern.type), acl.pattern.name,
                                     static_cast<int8_t>(acl.pattern.kind), acl.principal, acl.host,
                                     static_cast<int8_t>(acl.operation),
                                     static_cast<int8_t>(acl.permission)});
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::CreateAclsResponse>(request));
    for (const auto& result : response.results)
        RETURN_IF_ERROR(check_error(result, "can't add the ACL"));
    return base::ok();
}

base::Result<std::vector<Acl>> find_acls(KafkaClient& client, const AclFilter& filter) {
    ASSIGN_OR_RETURN(const auto filters, request_filters(client, filter));
    std::vector<Acl> out;
    for (const AclFilter& one : filters) {
        kafka::DescribeAclsRequest request;
        set_filter_fields(request, one);
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::DescribeAclsResponse>(request));
        const base::Status status = check_error(response, "can't list ACLs");
        if (response.error_code == kafka::ErrorCode::security_disabled)
            return absl::UnimplementedError(status.message());
        RETURN_IF_ERROR(status);
        for (const auto& resource : response.resources)
            for (const auto& entry : resource.acls) out.push_back(acl_of(resource, entry));
    }
    std::ranges::sort(out);
    return out;
}

base::Result<std::vector<Acl>> remove_acls(KafkaClient& client, const AclFilter& filter) {
    ASSIGN_OR_RETURN(const auto filters, request_filters(client, filter));
    return request_acl_deletion(client, filters);
}

base::Status remove_exact_acls(KafkaClient& client, const std::vector<Acl>& acls) {
    std::vector<AclFilter> filters;
    for (const auto& [pattern, principal, host, operation, permission] : acls)
        filters.push_back(
            {pattern.type, pattern.name, pattern.kind, principal, host, operation, permission});
    return request_acl_deletion(client, filters).status();
}

base::Result<std::optional<rights::Authorizer::Settings>> authorizer_settings(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
    ASSIGN_OR_RETURN(Connection * connection, client.any());
    const std::vector<std::string> names{"super.users", "allow.everyone.if.no.acl.found"};
    base::Result<std::vector<Config>> configs = absl::AbortedError("no broker is known yet");
    // A broker describes only itself, and the id behind a bootstrap address is unknown.
    for (const auto& broker : cluster.brokers) {
        configs = describe_configs(*connection, ConfigOf::broker,
                                   {std::to_string(broker.broker_id)}, names, client.deadline());
        if (!absl::IsFailedPrecondition(configs.status())) break;
    }
    RETURN_IF_ERROR(configs.status());
    rights::Authorizer::Settings out;
    for (const Config& config : *configs) {
        if (config.value == kHiddenValue) return std::nullopt;
        if (config.name == "allow.everyone.if.no.acl.found")
            out.allow_if_no_acl = config.value == "true";
        if (config.name != "super.users") continue;
        ASSIGN_OR_RETURN(out.super_users, rights::super_users(config.value));
    }
    return out;
}

base::Result<bool> has_cluster_right(KafkaClient& client, rights::Operation operation) {
    ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
    return (cluster.cluster_authorized_operations & rights::bit(operation)) != 0;
}

}  // namespace cli
