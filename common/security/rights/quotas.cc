#include "common/security/rights/quotas.h"

#include <algorithm>

namespace rights {

namespace {

constexpr auto names = std::to_array<std::string_view>(
    {"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
     "connection_creation_rate"});

constexpr std::string_view default_name;  // the default entity's name

}  // namespace

std::string_view name(Quota quota) { return names.at(static_cast<size_t>(quota)); }

std::optional<Quota> quota(std::string_view name) {
    const auto* const at = std::ranges::find(names, name);
    if (at == names.end()) return std::nullopt;
    return static_cast<Quota>(at - names.begin());
}

void Quotas::set(Quota quota, const QuotaEntity& entity, std::optional<double> limit) {
    auto& limits = limits_.at(static_cast<size_t>(quota));
    if (limit) limits[entity] = *limit;
    else limits.erase(entity);
}

std::optional<double> Quotas::of(Quota quota, const QuotaEntity& entity) const {
    const double* limit = find(quota, Less::key(entity));
    return limit == nullptr ? std::nullopt : std::optional(*limit);
}

const double* Quotas::find(Quota quota, const Key& key) const {
    const auto& limits = limits_.at(static_cast<size_t>(quota));
    const auto found = limits.find(key);
    return found == limits.end() ? nullptr : &found->second;
}

std::optional<Quotas::Limit> Quotas::of_client(Quota quota, std::string_view user,
                                               std::string_view client_id) const {
    if (limits_.at(static_cast<size_t>(quota)).empty()) return std::nullopt;
    // The first match wins, as in Kafka's ClientQuotaManager.
    const Name unspecified;  // this component is not part of the key
    const Key order[] = {
        {user, client_id, unspecified},
        {user, default_name, unspecified},
        {user, unspecified, unspecified},
        {default_name, client_id, unspecified},
        {default_name, default_name, unspecified},
        {default_name, unspecified, unspecified},
        {unspecified, client_id, unspecified},
        {unspecified, default_name, unspecified},
    };
    for (const Key& key : order)
        if (const double* limit = find(quota, key))
            return Limit{*limit, std::get<0>(key).has_value(), std::get<1>(key).has_value()};
    return std::nullopt;
}

std::optional<double> Quotas::of_address(std::string_view ip) const {
    for (const std::string_view one : {ip, default_name})
        if (const double* limit = find(Quota::connection_creation_rate, {Name(), Name(), one}))
            return *limit;
    return std::nullopt;
}

}  // namespace rights
