#include "common/metadata/features.h"

#include <algorithm>

#include "common/metadata/link_records.h"
#include "common/metadata/records.h"

namespace metadata {

namespace {

base::Status needs_newer_version(const std::string& what) {
    return base::precondition("metadata record: " + what +
                              ": start the version of Moldau that wrote it, or a newer one");
}

}  // namespace

const Features& supported_features() {
    static const Features features{{kMetadataVersion, {1, kLevelWithBucket}},
                                   {kGroupVersion, {0, 1}},
                                   {kShareVersion, {0, 2}},
                                   {kStreamsVersion, {0, 1}},
                                   {kTransactionVersion, {0, 2}}};
    return features;
}

const Features& features_of_first_release() {
    static const Features features{{kMetadataVersion, {1, 2}}};
    return features;
}

Features features_of(const Broker& broker) {
    Features out = broker.features;
    out.try_emplace(kMetadataVersion, FeatureRange{1, 1});
    return out;
}

int16_t level_of(const Image& image, const std::string& feature) {
    const auto at = image.features().find(feature);
    return at == image.features().end() ? 0 : at->second;
}

bool transactions_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithTransactions;
}

bool security_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithSecurity;
}

bool tokens_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithTokens;
}

bool group_configs_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithGroupConfigs;
}

bool log_reports_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithLogReports;
}

bool audit_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithAudit;
}

bool balancer_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithBalancer;
}

bool schema_registry_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithSchemaRegistry;
}

bool links_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithLinks;
}

bool safeguards_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithSafeguards;
}

bool tiers_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithTiers;
}

bool bucket_served(const Image& image) {
    return level_of(image, kMetadataVersion) >= kLevelWithBucket;
}

bool consumer_groups_served(const Image& image) { return level_of(image, kGroupVersion) >= 1; }

bool share_groups_served(const Image& image) { return level_of(image, kShareVersion) >= 1; }

bool streams_groups_served(const Image& image) { return level_of(image, kStreamsVersion) >= 1; }

bool dead_letters_served(const Image& image) { return level_of(image, kShareVersion) >= 2; }

Levels founding_levels(const std::vector<Features>& nodes) {
    Levels out;
    for (const auto& [name, range] : supported_features()) {
        int16_t level = range.most;
        for (const Features& node : nodes) {
            const auto supported = node.find(name);
            level = std::min(level, supported == node.end() ? int16_t{0} : supported->second.most);
        }
        if (level > 0) out[name] = level;
    }
    return out;
}

std::optional<std::string> why_incompatible(const std::string& node_name, const Features& features,
                                            const Levels& levels) {
    for (const auto& [name, level] : levels) {
        const auto supported = features.find(name);
        if (supported != features.end() && level >= supported->second.least &&
            level <= supported->second.most)
            continue;
        std::string reason = "the cluster has " + name + " " + std::to_string(level);
        reason += ", and " + node_name + " supports " + levels_text(features, name);
        reason += ": start a version of Moldau that supports " + std::to_string(level);
        return reason;
    }
    return std::nullopt;
}

base::Status check_supported(const v1::Record& r) {
    if (r.kind_case() == v1::Record::KIND_NOT_SET) return needs_newer_version("of an unknown kind");
    if (r.has_config() && !v1::ResourceType_IsValid(r.config().resource_type()))
        return needs_newer_version("a config of an unknown kind of resource");
    if (r.has_scram_credential() && !scram_hash(r.scram_credential().mechanism()))
        return needs_newer_version("a credential for an unknown mechanism");
    if (r.has_acl() && !acl_of(r.acl()))
        return needs_newer_version("an access control list of an unknown kind");
    if (r.has_client_quota() && !rights::quota(r.client_quota().name()))
        return needs_newer_version("a quota of an unknown kind");
    if (std::max(r.partition().move(), r.partition_change().move()) >= move_reason_texts.size())
        return needs_newer_version("a move for an unknown reason");
    if (has_unknown_link_value(r)) return needs_newer_version("a link with an unknown value");
    if (!r.has_feature_level() || r.feature_level().level() == 0) return base::ok();
    const int32_t level = r.feature_level().level();
    if (level < 0 || level > INT16_MAX) return base::ok();  // replay rejects it as invalid
    // This version could not interpret the records that follow an unsupported level.
    const auto why = why_incompatible("this version of Moldau", supported_features(),
                                      {{r.feature_level().name(), static_cast<int16_t>(level)}});
    return why ? base::precondition(*why) : base::ok();
}

std::string levels_text(const Features& features, const std::string& feature) {
    const auto supported = features.find(feature);
    if (supported == features.end()) return "no level of it";
    const auto& [min, max] = supported->second;
    return std::to_string(min) + (min == max ? "" : " to " + std::to_string(max));
}

}  // namespace metadata
