#include "broker/requests/rights.h"

#include "broker/requests/auditing.h"
#include "controller/service/denial.h"
#include "io/shard.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using rights::Decision;

/// Null: the client may do everything.
const rights::Authorizer* authorizer_for(const Call& call) {
    return call.local.authorizer && !call.who->node ? &*call.local.authorizer : nullptr;
}

rights::Client client_of(const Call& call) {
    return {call.who->principal, call.client_host, call.who->groups};
}

void tell(const Call& call, const kafka::Right& right, std::string_view name,
          const Decision& decision) {
    if (decision) {
        if (spdlog::should_log(spdlog::level::debug))
            spdlog::debug("authorized {}",
                          controller::describe_decision(client_of(call), right, name, decision));
        return;
    }
    const auto line = controller::describe_decision(client_of(call), right, name, decision);
    const auto times = call.local.refusals.tell(line, io::monotonic_clock());
    if (!times) return;
    // The remedy comes last, so that the rest of the line can be pasted into a shell.
    spdlog::info("authorization failed, {}{}; {}", line,
                 *times > 1 ? fmt::format(" ({} times since it was last logged)", *times) : "",
                 controller::describe_remedy(client_of(call), right, name, decision));
}

}  // namespace

bool may(const Call& call, const kafka::Right& right, std::string_view name) {
    const auto* authorizer = authorizer_for(call);
    return authorizer == nullptr || kafka::decide(*authorizer, client_of(call), right, name);
}

kafka::ErrorCode refusal(const Call& call, const kafka::Right& right, std::string_view name) {
    auto& local = call.local;
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return kafka::ErrorCode::none;
    const auto client = client_of(call);
    // The cache is keyed by principal, and two log-ins of one user may have different groups.
    const auto decision = client.groups.empty()
                              ? local.decisions.decide(*authorizer, client, right, name)
                              : kafka::decide(*authorizer, client, right, name);
    local.counters.authorized(decision.allowed);
    tell(call, right, name, decision);
    if (!decision) audit_denial(call, right, name);
    return decision ? kafka::ErrorCode::none : kafka::refusal(right, decision);
}

std::optional<kafka::Error> why_refused(const Call& call, const kafka::Right& right,
                                        std::string_view name) {
    const auto code = refusal(call, right, name);
    if (code == kafka::ErrorCode::none) return std::nullopt;
    return controller::denial_error(right, code);
}

controller::Requester requester_of(const Call& call) {
    using controller::AclCheck;
    const auto* authorizer = authorizer_for(call);
    auto check = AclCheck::none;
    if (authorizer != nullptr && !authorizer->is_super_user(client_of(call)))
        check = call.services.settings.authorizer->allow_if_no_acl ? AclCheck::allow_if_no_acl
                                                                   : AclCheck::deny_if_no_acl;
    return {call.who->principal, call.client_id, call.client_host, call.who->groups, check};
}

int32_t authorized_operations(const Call& call, rights::ResourceType type, std::string_view name) {
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return rights::operations_of(type);
    const auto allowed = authorizer->allowed(client_of(call), type, name);
    return (allowed & rights::bit(rights::Operation::describe)) != 0 ? allowed : 0;
}

}  // namespace broker
