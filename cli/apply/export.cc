#include "cli/apply/export.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/cluster/acls.h"
#include "cli/schemas/changes.h"
#include "services/registry/core/subject.h"

namespace cli::apply {
namespace {

Json export_topics(const ClusterState& state) {
    Json out = Json::array();
    for (const auto& [name, topic] : state.topics) {
        Json& entry = out.emplace_back(Json{{"name", name}});
        if (topic.partitions) entry["partitions"] = *topic.partitions;
        if (topic.replication_factor) entry["replicationFactor"] = *topic.replication_factor;
        // Only a list can be empty, and the parser takes an empty text for a mistake.
        for (const auto& [key, value] : topic.config)
            entry["config"][key] = value.empty() ? Json::array() : Json(value);
    }
    return out;
}

Json export_users(const ClusterState& state) {
    Json out = Json::array();
    for (const auto& [name, user] : state.users)
        out.push_back({{"name", name}, {"mechanisms", user.mechanisms}});
    return out;
}

Json export_acls(const ClusterState& state) {
    using Key = std::tuple<std::string, rights::Pattern, std::string, rights::Permission>;
    std::map<Key, std::vector<std::string>> grouped;
    for (const auto& [acl, source] : state.acls)
        grouped[{acl.principal, acl.pattern, acl.host, acl.permission}].push_back(
            lower_name(acl.operation));
    Json out = Json::array();
    for (const auto& [group, operations] : grouped) {
        const auto& [principal, pattern, host, permission] = group;
        Json& entry = out.emplace_back(Json{{"principal", principal}});
        for (const auto& [key, type] : kAclResourceKeys)
            if (type == pattern.type)
                entry[key] =
                    type == rights::ResourceType::cluster ? Json(true) : Json(pattern.name);
        if (pattern.kind != rights::PatternType::literal)
            entry["patternType"] = lower_name(pattern.kind);
        entry["operations"] = operations;
        if (permission != rights::Permission::allow) entry["permission"] = lower_name(permission);
        if (host != rights::kWildcard) entry["host"] = host;
    }
    return out;
}

Json export_quotas(const ClusterState& state) {
    Json out = Json::array();
    for (const auto& [entity, quota] : state.quotas) {
        if (has_ambiguous_name(entity)) continue;
        Json& entry = out.emplace_back();
        for (const auto& [key, part] : kQuotaEntityKeys)
            if (const auto& name = entity.*part)
                entry[key] = name->empty() ? kDefaultEntity : *name;
        // Through text, so that a whole number has no ".0".
        for (const auto& [key, limit] : quota.limits)
            entry[key] = Json::parse(fmt::to_string(limit), nullptr, false);
    }
    return out;
}

Json export_version(const RegisteredSchema& schema) {
    // The text as it is stored: reformatting could change its numbers, and so its identity.
    Json out{{"version", schema.name.version},
             {"type", registry::type_name(schema.type)},
             {"schema", schema.text}};
    if (!schema.references.empty()) out["references"] = registry::remote::references_json(schema);
    if (!schema.metadata.empty()) out["metadata"] = schema.metadata;
    if (!schema.rule_set.empty()) out["ruleSet"] = schema.rule_set;
    return out;
}

Json export_schemas(const RegistrySnapshot& snapshot) {
    const bool has_global = snapshot.scopes.contains(std::string(registry::kGlobalScope));
    std::map<std::string, Json> entries;
    for (const auto& [scope, settings] : snapshot.scopes)
        for (const auto& [key, value] : settings.config) {
            const bool is_default = scope.empty() && !has_global && value == R"("BACKWARD")";
            if (is_supported_config(key) && !is_default) entries[scope][key] = Json::parse(value);
        }
    for (const auto& [name, schema] : snapshot.versions)
        if (!schema.deleted) entries[name.subject]["versions"].push_back(export_version(schema));
    Json out = Json::array();
    for (const auto& [scope, entry] : entries)
        out.emplace_back(Json{{"subject", scope_name(scope)}}).update(entry);
    return out;
}

}  // namespace

bool has_ambiguous_name(const rights::QuotaEntity& entity) {
    return std::ranges::any_of(
        kQuotaEntityKeys, [&](const auto& key) { return entity.*key.second == kDefaultEntity; });
}

Json export_document(const ClusterState& state, const Sections& sections) {
    Json out = Json::object();
    if (sections.contains("topics")) out["topics"] = export_topics(state);
    if (sections.contains("users")) out["users"] = export_users(state);
    if (sections.contains("acls")) out["acls"] = export_acls(state);
    if (sections.contains("quotas")) out["quotas"] = export_quotas(state);
    if (sections.contains("schemas")) out["schemas"] = export_schemas(state.registry);
    return out;
}

}  // namespace cli::apply
