#include "cli/links/rights_verify.h"

#include <algorithm>

#include "cli/cluster/acls.h"
#include "cli/terminal/output.h"
#include "services/link/sync_rights.h"
#include "spdlog/fmt/fmt.h"

namespace cli {

base::Result<ClusterAcls> read_all_acls(KafkaClient& client) {
    constexpr int8_t any = 1;
    const kafka::DescribeAclsRequest probe{
        .resource_type_filter = static_cast<int8_t>(rights::ResourceType::cluster),
        .pattern_type_filter = any,
        .operation = any,
        .permission_type = any};
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::DescribeAclsResponse>(probe));
    if (response.error_code == kafka::ErrorCode::security_disabled) return ClusterAcls();
    ASSIGN_OR_RETURN(auto acls, find_acls(client, {}));
    return ClusterAcls(std::move(acls));
}

base::Result<ClusterQuotas> read_all_quotas(KafkaClient& client) {
    using Response = kafka::DescribeClientQuotasResponse;
    ASSIGN_OR_RETURN(auto response, client.call<Response>(kafka::DescribeClientQuotasRequest{}));
    RETURN_IF_ERROR(check_error(response, "can't list quotas"));
    ClusterQuotas out;
    for (auto& entry : response.entries.value_or(std::vector<Response::EntryData>())) {
        std::ranges::sort(entry.entity, {}, &kafka::QuotaEntityPart::entity_type);
        for (const auto& row : entry.values)
            out[row.key + " of " + links::entity_text(entry.entity)] = row.value;
    }
    return out;
}

RightsComparison compare_rights(const ClusterAcls& source, const ClusterAcls& here) {
    RightsComparison out;
    if (!source) return out;
    if (!here) {
        if (!source->empty())
            out.notes.push_back("the source has " + counted(std::ssize(*source), "ACL") +
                                ", and this cluster has no authorizer");
        return out;
    }
    for (const rights::Acl& acl : *source)
        if (!std::ranges::binary_search(*here, acl))
            out.differences.push_back("ACL " + links::acl_text(acl) + ": it is missing here");
    for (const rights::Acl& acl : *here)
        if (!std::ranges::binary_search(*source, acl))
            out.only_here.push_back("ACL " + links::acl_text(acl) + ": only this cluster has it");
    return out;
}

RightsComparison compare_rights(const ClusterQuotas& source, const ClusterQuotas& here) {
    RightsComparison out;
    for (const auto& [name, value] : source) {
        const auto ours = here.find(name);
        if (ours != here.end() && ours->second == value) continue;
        out.differences.push_back(
            fmt::format("quota {}: it is {:.15g} at the source, and {} here", name, value,
                        ours == here.end() ? "missing" : fmt::format("{:.15g}", ours->second)));
    }
    for (const auto& [name, value] : here)
        if (!source.contains(name))
            out.only_here.push_back("quota " + name + ": only this cluster has it");
    return out;
}

}  // namespace cli
