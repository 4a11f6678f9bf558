#include "broker/registry/caller.h"

#include <utility>

#include "common/kafka/printable.h"
#include "controller/service/denial.h"
#include "spdlog/fmt/fmt.h"

namespace broker::schemas {

namespace {

using Resource = registry::api::Right::Resource;

rights::Client acl_client_of(const Caller& caller) {
    return {caller.principal->name, caller.address, caller.principal->groups};
}

}  // namespace

Rules::Rules(const Settings& settings, metadata::ImagePtr of) : image(std::move(of)) {
    if (settings.authorizer) authorizer.emplace(*settings.authorizer, image->acls());
}

bool Caller::may(rights::Operation operation, std::string_view subject) const {
    const auto& authorizer = rules->authorizer;
    return !authorizer ||
           authorizer
               ->decide(acl_client_of(*this), operation, rights::ResourceType::subject, subject)
               .allowed;
}

std::optional<Caller::Denial> Caller::denial(const registry::api::Right& right,
                                             std::string_view action) const {
    const auto& authorizer = rules->authorizer;
    if (!authorizer || right.resource == Resource::none) return std::nullopt;
    const bool on_subject = right.resource == Resource::subject;
    const auto type = on_subject ? rights::ResourceType::subject : rights::ResourceType::cluster;
    const std::string_view name = on_subject ? right.subject : rights::kClusterName;
    const auto client = acl_client_of(*this);
    const auto decision = authorizer->decide(client, right.operation, type, name);
    if (decision) return std::nullopt;

    const std::string needed =
        fmt::format("{} on {}", rights::name(right.operation),
                    on_subject ? "subject " + kafka::printable(name) : "the cluster");
    const kafka::Right missing{right.operation, type, kafka::ErrorCode::none};
    const std::string remedy = controller::describe_remedy(client, missing, name, decision);
    const bool by_acl = decision.reason == rights::Decision::Reason::acl;
    return Denial{
        .message = fmt::format("{} needs {}; {}", principal->name, needed,
                               by_acl ? "an ACL denies it" : remedy),
        .log_line = fmt::format("{} from {}: {} for the schema registry's {}, {}; {}",
                                kafka::printable(principal->name), address, needed, action,
                                kafka::printable(rights::to_string(decision)), remedy)};
}

audit::Event Caller::event(const registry::api::Operation& operation,
                           audit::Outcome outcome) const {
    const bool on_subject = operation.right.resource == Resource::subject;
    audit::Event out{.client = {principal->name, address, RegistryListenerSettings::kListener},
                     .operation = "SchemaRegistry",
                     .resource_type = on_subject ? "subject" : "registry",
                     .resource = operation.subject,
                     .outcome = outcome,
                     .details = {{"action", std::string(operation.name)}}};
    if (!operation.item.empty())
        out.details.emplace_back(operation.subject.empty() ? "id" : "version", operation.item);
    for (const char* parameter : {"permanent", "force", "recursive"}) {
        if (const auto found = operation.query.find(parameter); found != operation.query.end())
            out.details.emplace_back(*found);
    }
    return out;
}

audit::Event Caller::denial_event(const registry::api::Operation& operation,
                                  const registry::api::Right& missing) const {
    audit::Event out = event(operation, audit::Outcome::denied);
    if (missing.resource == Resource::subject && missing.subject != operation.subject) {
        if (!operation.subject.empty()) out.details.emplace_back("referrer", operation.subject);
        out.resource_type = "subject";
        out.resource = missing.subject;
    }
    out.details.emplace_back("required", rights::name(missing.operation));
    return out;
}

Throttle::Client Caller::quota_client() const {
    return {*rules->image->quotas(), rights::user_of(principal->name)};
}

}  // namespace broker::schemas
