#include "broker/registry/caller.h"

#include <utility>

#include "controller/service/denial.h"
#include "kafka/printable.h"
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

std::optional<Caller::Denial> Caller::denial(const registry::api::Operation& operation) const {
    const auto& authorizer = rules->authorizer;
    const registry::api::Right& right = operation.right;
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
                                kafka::printable(principal->name), address, needed, operation.name,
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
    if (!operation.item.empty()) out.details.emplace_back("version", operation.item);
    if (const auto found = operation.query.find("permanent"); found != operation.query.end())
        out.details.emplace_back(*found);
    if (outcome == audit::Outcome::denied)
        out.details.emplace_back("required", rights::name(operation.right.operation));
    return out;
}

}  // namespace broker::schemas
