// Changes of ACLs, users, tokens, quotas, features and the cluster's members.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "broker/audit/changes.h"
#include "broker/audit/results.h"
#include "common/config/link_options.h"
#include "common/config/value_mistakes.h"
#include "common/metadata/delegation_token.h"
#include "common/security/rights/acl.h"
#include "spdlog/fmt/fmt.h"
#include "spdlog/fmt/ranges.h"

namespace broker::audit {

namespace {

template <class Enum>
std::string code_name(int8_t code) {
    return std::string(rights::name(static_cast<Enum>(code)));
}

/// Uses the ACL's resource as the event's, so that a topic's history includes its ACLs.
template <class Acl>
Change acl_change(const Acl& acl, int8_t pattern_type) {
    return {absl::AsciiStrToLower(code_name<rights::ResourceType>(acl.resource_type)),
            acl.resource_name,
            {{"pattern", code_name<rights::PatternType>(pattern_type)},
             {"principal", acl.principal},
             {"host", acl.host},
             {"operation", code_name<rights::Operation>(acl.operation)},
             {"permission", code_name<rights::Permission>(acl.permission_type)}}};
}

Change filter_change(const kafka::DeleteAclsRequest::DeleteAclsFilter& filter) {
    const kafka::CreateAclsRequest::AclCreation acl{
        .resource_type = filter.resource_type_filter,
        .resource_name = filter.resource_name_filter.value_or(""),
        .principal = filter.principal_filter.value_or(""),
        .host = filter.host_filter.value_or(""),
        .operation = filter.operation,
        .permission_type = filter.permission_type};
    return acl_change(acl, filter.pattern_type_filter);
}

/// "client-id=app,user=ann"
template <class Entity>
std::string quota_entity(const Entity& entity) {
    std::vector<std::string> parts;
    for (const auto& part : entity)
        parts.push_back(part.entity_type + "=" + part.entity_name.value_or("<default>"));
    std::ranges::sort(parts);
    return fmt::format("{}", fmt::join(parts, ","));
}

std::string scram_mechanism(int8_t code) {
    return code == 1 ? "SCRAM-SHA-256" : code == 2 ? "SCRAM-SHA-512" : "unknown";
}

std::string link_action(kafka::AlterLinkRequest::Action action) {
    constexpr std::array<std::string_view, 8> names = {"create", "alter",   "delete",   "pause",
                                                       "resume", "promote", "failover", "reverse"};
    return std::string(base::name_in(names, action));
}

/// The request identifies the token by its secret; the audit record uses its id instead.
void describe_token_change(const base::Bytes& hmac, int64_t period_ms, kafka::ErrorCode error,
                           const ChangeSink& sink) {
    const auto* id = sink.image.token_ids().find(metadata::token_digest(base::as_text(hmac)));
    sink.add({"delegation_token",
              id == nullptr ? "" : *id,
              {{"period_ms", std::to_string(period_ms)}},
              error});
}

}  // namespace

void describe(const kafka::CreateAclsRequest& request, const kafka::CreateAclsResponse& response,
              const ChangeSink& sink) {
    for (size_t i = 0; i < request.creations.size(); ++i) {
        const auto& acl = request.creations[i];
        Change change = acl_change(acl, acl.resource_pattern_type);
        if (i < response.results.size()) change.error = response.results[i].error_code;
        sink.add(std::move(change));
    }
}

/// Adds each deleted ACL, or the filter if the deletion failed or its result is unknown.
void describe(const kafka::DeleteAclsRequest& request, const kafka::DeleteAclsResponse& response,
              const ChangeSink& sink) {
    for (size_t i = 0; i < request.filters.size(); ++i) {
        Change filter = filter_change(request.filters[i]);
        if (i < response.filter_results.size())
            filter.error = response.filter_results[i].error_code;
        if (filter.error != kafka::ErrorCode::none) {
            sink.add(std::move(filter));
            continue;
        }
        for (const auto& acl : response.filter_results[i].matching_acls) {
            Change change = acl_change(acl, acl.pattern_type);
            change.error = acl.error_code;
            sink.add(std::move(change));
        }
    }
}

void describe(const kafka::AlterClientQuotasRequest& request,
              const kafka::AlterClientQuotasResponse& response, const ChangeSink& sink) {
    Results results;
    for (const auto& row : response.entries) results.add(quota_entity(row.entity), row.error_code);
    for (const auto& entry : request.entries) {
        Change change{"quota", quota_entity(entry.entity)};
        for (const auto& op : entry.ops)
            if (op.remove) change.details.emplace_back("delete." + op.key, "");
            else change.details.emplace_back("set." + op.key, fmt::format("{}", op.value));
        sink.add(results.apply(std::move(change)));
    }
}

void describe(const kafka::AlterUserScramCredentialsRequest& request,
              const kafka::AlterUserScramCredentialsResponse& response, const ChangeSink& sink) {
    Results results;
    for (const auto& row : response.results) results.add(row.user, row.error_code);
    for (const auto& one : request.deletions)
        sink.add(results.apply({"user", one.name, {{"delete", scram_mechanism(one.mechanism)}}}));
    for (const auto& one : request.upsertions)
        sink.add(results.apply({"user", one.name, {{"set", scram_mechanism(one.mechanism)}}}));
}

/// Also adds the topics that changed, so that a topic's history includes its cut-over. A rejected
/// request shows only the address, as a misspelled option may hold a secret.
void describe(const kafka::CreateBackupRequest& request,
              const kafka::CreateBackupResponse& response, const ChangeSink& sink) {
    sink.add({"cluster",
              std::string(rights::kClusterName),
              {{"full", request.full ? "true" : "false"}},
              response.error_code});
}

void describe(const kafka::ClaimBucketRequest& request, const kafka::ClaimBucketResponse& response,
              const ChangeSink& sink) {
    sink.add({"broker", std::to_string(request.broker_id), {}, response.error_code});
}

void describe(const kafka::AlterLinkRequest& request, const kafka::AlterLinkResponse& response,
              const ChangeSink& sink) {
    const std::string action = link_action(request.action);
    Change change{"link", request.name, {{"action", action}}, response.error_code};
    const bool accepted = response.error_code == kafka::ErrorCode::none;
    for (const auto& option : request.options) {
        const std::string name = config::printable_key(option.name);
        const bool shown =
            (accepted && !config::is_link_secret(name)) || name == "bootstrap.servers";
        if (option.value)
            change.details.emplace_back("set." + name, shown ? *option.value : "[hidden]");
        else change.details.emplace_back("delete." + name, "");
    }
    sink.add(std::move(change));
    for (const auto& topic : response.topics)
        sink.add(
            {"topic", topic, {{"link", request.name}, {"action", action}}, response.error_code});
}

void describe(const kafka::CreateDelegationTokenRequest& request,
              const kafka::CreateDelegationTokenResponse& response, const ChangeSink& sink) {
    Change change{"delegation_token", response.token_id, {}, response.error_code};
    if (!response.token_id.empty())
        change.details.emplace_back("owner",
                                    response.principal_type + ":" + response.principal_name);
    else if (const auto owner = request.owner_principal_name.value_or(""); !owner.empty())
        change.details.emplace_back("owner",
                                    request.owner_principal_type.value_or("") + ":" + owner);
    for (size_t i = 0; i < request.renewers.size(); ++i)
        change.details.emplace_back(
            fmt::format("renewer.{}", i),
            request.renewers[i].principal_type + ":" + request.renewers[i].principal_name);
    sink.add(std::move(change));
}

void describe(const kafka::RenewDelegationTokenRequest& request,
              const kafka::RenewDelegationTokenResponse& response, const ChangeSink& sink) {
    describe_token_change(request.hmac, request.renew_period_ms, response.error_code, sink);
}

void describe(const kafka::ExpireDelegationTokenRequest& request,
              const kafka::ExpireDelegationTokenResponse& response, const ChangeSink& sink) {
    describe_token_change(request.hmac, request.expiry_time_period_ms, response.error_code, sink);
}

void describe(const kafka::UpdateFeaturesRequest& request,
              const kafka::UpdateFeaturesResponse& response, const ChangeSink& sink) {
    Results results(response.error_code);
    for (const auto& row : response.results) results.add(row.feature, row.error_code);
    for (const auto& update : request.feature_updates) {
        Change change = results.apply(
            {"feature", update.feature, {{"level", std::to_string(update.max_version_level)}}});
        // version 2 has no per-feature results
        if (!change.error) change.error = response.error_code;
        sink.add(std::move(change));
    }
}

void describe(const kafka::UnregisterBrokerRequest& request,
              const kafka::UnregisterBrokerResponse& response, const ChangeSink& sink) {
    sink.add({"broker", std::to_string(request.broker_id), {}, response.error_code});
}

void describe(const kafka::AddRaftVoterRequest& request,
              const kafka::AddRaftVoterResponse& response, const ChangeSink& sink) {
    sink.add({"controller", std::to_string(request.voter_id), {}, response.error_code});
}

void describe(const kafka::RemoveRaftVoterRequest& request,
              const kafka::RemoveRaftVoterResponse& response, const ChangeSink& sink) {
    sink.add({"controller", std::to_string(request.voter_id), {}, response.error_code});
}

void describe(const kafka::UnregisterControllerRequest& request,
              const kafka::UnregisterControllerResponse& response, const ChangeSink& sink) {
    sink.add({"controller", std::to_string(request.controller_id), {}, response.error_code});
}

}  // namespace broker::audit
