#include <algorithm>
#include <set>

#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/security.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;
using Filter = kafka::DeleteAclsRequest::DeleteAclsFilter;
using FilterResult = kafka::DeleteAclsResponse::DeleteAclsFilterResult;

rights::AclFilter filter_of(const Filter& in) {
    return {static_cast<rights::ResourceType>(in.resource_type_filter),
            in.resource_name_filter,
            static_cast<rights::PatternType>(in.pattern_type_filter),
            in.principal_filter,
            in.host_filter,
            static_cast<rights::Operation>(in.operation),
            static_cast<rights::Permission>(in.permission_type),
            /*any_is_kafka_only=*/true};
}

FilterResult::DeleteAclsMatchingAcl matching_acl_of(const rights::Acl& acl) {
    return {ErrorCode::none,
            std::nullopt,
            static_cast<int8_t>(acl.pattern.type),
            acl.pattern.name,
            static_cast<int8_t>(acl.pattern.kind),
            acl.principal,
            acl.host,
            static_cast<int8_t>(acl.operation),
            static_cast<int8_t>(acl.permission)};
}

}  // namespace

rights::Acl acl_to_create(const kafka::CreateAclsRequest::AclCreation& in) {
    return {{static_cast<rights::ResourceType>(in.resource_type), in.resource_name,
             static_cast<rights::PatternType>(in.resource_pattern_type)},
            in.principal,
            in.host,
            static_cast<rights::Operation>(in.operation),
            static_cast<rights::Permission>(in.permission_type)};
}

std::optional<Error> newer_acl_refusal(const metadata::Image& image,
                                       const kafka::CreateAclsRequest& request) {
    const auto is_for_subject = [](const auto& creation) {
        return acl_to_create(creation).pattern.type == rights::ResourceType::subject;
    };
    if (!metadata::schema_registry_served(image) &&
        std::ranges::any_of(request.creations, is_for_subject))
        return needs_level("ACLs for subjects", metadata::kLevelWithSchemaRegistry);
    const auto is_newer = [](const auto& creation) {
        return rights::names_range_or_group(acl_to_create(creation));
    };
    if (metadata::audit_served(image) || std::ranges::none_of(request.creations, is_newer))
        return std::nullopt;
    return needs_level("ACLs for address ranges and groups", metadata::kLevelWithAudit);
}

Decision<kafka::CreateAclsResponse> create_acls(const State& state,
                                                const kafka::CreateAclsRequest& request) {
    Decision<kafka::CreateAclsResponse> d;
    std::set<rights::Acl> added;
    for (const auto& creation : request.creations) {
        auto acl = acl_to_create(creation);
        if (auto reason = rights::creation_error(acl); !reason.empty()) {
            d.response.results.push_back({ErrorCode::invalid_request, std::move(reason)});
            continue;
        }
        d.response.results.push_back({ErrorCode::none, std::nullopt});
        if (!state.image.acls()->contains(acl)) added.insert(std::move(acl));
    }
    auto refusal = level_refusal(state.image);
    if (!refusal) refusal = newer_acl_refusal(state.image, request);
    if (!refusal && added.size() > max_changes) refusal = too_many_changes();
    if (refusal) {
        d.response.results.assign(request.creations.size(), {refusal->code, refusal->message});
        return d;
    }
    for (const auto& acl : added) d.records.push_back(metadata::acl_record(acl));
    return d;
}

Decision<kafka::DeleteAclsResponse> delete_acls(const State& state,
                                                const kafka::DeleteAclsRequest& request) {
    Decision<kafka::DeleteAclsResponse> d;
    const auto refuse = [&](const Error& error) {
        d.response.filter_results.assign(request.filters.size(), {error.code, error.message, {}});
        return d;
    };
    if (const auto error = level_refusal(state.image)) return refuse(*error);
    std::set<rights::Acl> removed;
    size_t matches = 0;
    for (const auto& in : request.filters) {
        const auto filter = filter_of(in);
        if (auto reason = rights::validation_error(filter); !reason.empty()) {
            d.response.filter_results.push_back(
                {ErrorCode::invalid_request, std::move(reason), {}});
            continue;
        }
        auto& out = d.response.filter_results.emplace_back();
        out.error_message.reset();
        for (auto& acl : state.image.acls()->matching(filter)) {
            if (++matches > max_changes)
                return refuse({ErrorCode::invalid_request,
                               "Cannot remove more than " + std::to_string(max_changes) +
                                   " acls in a single delete operation."});
            out.matching_acls.push_back(matching_acl_of(acl));
            removed.insert(std::move(acl));
        }
    }
    for (const auto& acl : removed) d.records.push_back(metadata::acl_record(acl, true));
    return d;
}

}  // namespace controller
