#include "cli/cluster/quotas.h"

#include "controller/decisions/security.h"

namespace cli {

QuotaParts quota_parts(const rights::QuotaEntity& entity) {
    QuotaParts out;
    for (const auto& [type, name] :
         {std::pair{"user", entity.user}, {"client-id", entity.client_id}, {"ip", entity.ip}})
        if (name) out.push_back({type, name->empty() ? std::nullopt : name});
    return out;
}

base::Result<rights::QuotaEntity> quota_entity(const QuotaParts& parts) {
    const auto entity = controller::quota_entity_of(parts);
    if (entity) return *entity;
    return base::invalid(entity.error().message);
}

std::string quota_entity_text(const QuotaParts& parts) {
    std::string out;
    for (const auto& [type, name] : parts)
        out += (out.empty() ? "" : ", ") + type + " " + name.value_or("(default)");
    return out;
}

base::Result<std::vector<DescribedQuota>> describe_quotas(KafkaClient& client,
                                                          const QuotaParts& filter) {
    constexpr int8_t match_exact = 0, match_default = 1;
    kafka::DescribeClientQuotasRequest request;
    for (const auto& [type, name] : filter)
        request.components.push_back({type, name ? match_exact : match_default, name});
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::DescribeClientQuotasResponse>(request));
    RETURN_IF_ERROR(check_error(response, "can't list quotas"));
    return response.entries.value_or(std::vector<DescribedQuota>());
}

base::Status alter_quota(KafkaClient& client, const QuotaAlteration& alteration,
                         bool validate_only) {
    const kafka::AlterClientQuotasRequest request{.entries = {alteration},
                                                  .validate_only = validate_only};
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::AlterClientQuotasResponse>(request));
    for (const auto& result : response.entries)
        RETURN_IF_ERROR(check_error(result, "can't change the quota"));
    return base::ok();
}

}  // namespace cli
