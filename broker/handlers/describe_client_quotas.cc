#include "common/kafka/messages/describe_client_quotas.h"

#include <map>

#include "broker/handlers/handlers.h"
#include "broker/requests/rights.h"
#include "common/security/rights/quotas.h"
#include "controller/service/refusals.h"

namespace broker::handlers {

using kafka::Error;
using kafka::ErrorCode;

namespace {

using QuotaFilterComponent = kafka::DescribeClientQuotasRequest::ComponentData;
using QuotaFilter = std::map<std::string, QuotaFilterComponent>;  // by type
using QuotasResponse = kafka::DescribeClientQuotasResponse;

enum QuotaMatch : int8_t { exact, default_name, any };

/// An entity's types and their names; "" is the default.
std::map<std::string, std::string> names_of(const rights::QuotaEntity& entity) {
    std::map<std::string, std::string> out;
    if (entity.user) out["user"] = *entity.user;
    if (entity.client_id) out["client-id"] = *entity.client_id;
    if (entity.ip) out["ip"] = *entity.ip;
    return out;
}

/// Returns an error if the filter component is invalid.
std::optional<Error> validate_component(const QuotaFilterComponent& component) {
    const auto& type = component.entity_type;
    if (type.empty()) return Error{ErrorCode::invalid_request, "Invalid empty entity type."};
    if (type != "user" && type != "client-id" && type != "ip")
        return Error{ErrorCode::unsupported_version, "Unsupported entity type " + type};
    if (component.match_type < exact || component.match_type > any)
        return Error{ErrorCode::invalid_request,
                     "Unknown match type " + std::to_string(component.match_type)};
    if ((component.match_type == exact) != component.match.has_value())
        return Error{ErrorCode::invalid_request,
                     "A name belongs to an exact match, and only there"};
    return std::nullopt;
}

kafka::Outcome<QuotaFilter> components_of(const std::vector<QuotaFilterComponent>& components) {
    QuotaFilter out;
    for (const auto& component : components) {
        if (auto error = validate_component(component)) return *std::move(error);
        if (!out.emplace(component.entity_type, component).second)
            return Error{ErrorCode::invalid_request,
                         "Entity type " + component.entity_type +
                             " cannot appear more than once in the filter."};
    }
    if (out.contains("ip") && out.size() > 1)
        return Error{ErrorCode::invalid_request,
                     "Invalid entity filter component combination: an ip can't be combined with a "
                     "user or a client-id."};
    return out;
}

bool matches(const QuotaFilter& components, bool strict,
             const std::map<std::string, std::string>& names) {
    if (strict && names.size() != components.size()) return false;
    for (const auto& [type, component] : components) {
        const auto name = names.find(type);
        if (name == names.end()) return false;
        if (component.match_type != any && name->second != component.match.value_or(""))
            return false;
    }
    return true;
}

QuotasResponse::EntryData entry_of(const std::map<std::string, std::string>& names) {
    QuotasResponse::EntryData out;
    for (const auto& [type, name] : names)
        out.entity.push_back({type, name.empty() ? std::nullopt : std::optional(name)});
    return out;
}

}  // namespace

void describe_client_quotas(CallPtr call, kafka::DescribeClientQuotasRequest request,
                            Reply<QuotasResponse> reply) {
    QuotasResponse response;
    const auto refuse = [&](const Error& error) {
        controller::set_error(response, error);
        response.entries.reset();
        reply(response);
    };
    constexpr auto right =
        kafka::right(kafka::ApiKey::describe_client_quotas, rights::Operation::describe_configs,
                     rights::ResourceType::cluster);
    if (const auto code = broker::authorize(*call, right); code != ErrorCode::none)
        return refuse({code, "Cluster authorization failed."});
    const auto components = components_of(request.components);
    if (!components) return refuse(components.error());
    std::map<rights::QuotaEntity, QuotasResponse::EntryData> found;
    call->local.image->quotas()->each(
        [&](rights::Quota quota, const rights::QuotaEntity& entity, double limit) {
            const auto names = names_of(entity);
            if (!matches(*components, request.strict, names)) return;
            found.try_emplace(entity, entry_of(names))
                .first->second.values.push_back({std::string(rights::name(quota)), limit});
        });
    for (auto& [entity, entry] : found) response.entries->push_back(std::move(entry));
    reply(response);
}

}  // namespace broker::handlers
