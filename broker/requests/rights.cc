#include "broker/requests/rights.h"

#include "broker/requests/auditing.h"
#include "common/io/shard.h"
#include "controller/service/denial.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using rights::Decision;

/// Returns null if the client may do everything.
const rights::Authorizer* authorizer_for(const Call& call) {
    return call.local.authorizer && !call.principal->node ? &*call.local.authorizer : nullptr;
}

rights::Client acl_client(const Call& call) {
    return {call.principal->name, call.client_host, call.principal->groups};
}

/// Only reads and writes repeat often enough to pay for an entry. The cache is keyed by principal,
/// and two log-ins of one user may have different groups.
bool is_cached(const rights::Client& client, const kafka::Right& right) {
    using enum rights::Operation;
    return client.groups.empty() && (right.operation == read || right.operation == write);
}

void log_decision(const Call& call, const kafka::Right& right, std::string_view name,
                  const Decision& decision) {
    if (decision) {
        if (spdlog::should_log(spdlog::level::debug))
            spdlog::debug("authorized {}",
                          controller::describe_decision(acl_client(call), right, name, decision));
        return;
    }
    const auto line = controller::describe_decision(acl_client(call), right, name, decision);
    const auto times = call.local.refusals.should_log(line, io::monotonic_clock());
    if (!times) return;
    // The remedy comes last, so that the rest of the line can be pasted into a shell.
    spdlog::info("authorization failed, {}{}; {}", line,
                 *times > 1 ? fmt::format(" ({} times since it was last logged)", *times) : "",
                 controller::describe_remedy(acl_client(call), right, name, decision));
}

}  // namespace

bool is_authorized(const Call& call, const kafka::Right& right, std::string_view name) {
    const auto* authorizer = authorizer_for(call);
    return authorizer == nullptr || kafka::decide(*authorizer, acl_client(call), right, name);
}

kafka::ErrorCode authorize(const Call& call, const kafka::Right& right, std::string_view name) {
    auto& local = call.local;
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return kafka::ErrorCode::none;
    const auto client = acl_client(call);
    const auto decision = is_cached(client, right)
                              ? local.decisions.decide(*authorizer, client, right, name)
                              : kafka::decide(*authorizer, client, right, name);
    local.counters.authorized(decision.allowed);
    log_decision(call, right, name, decision);
    if (!decision) audit_denial(call, right, name);
    return decision ? kafka::ErrorCode::none : kafka::refusal(right, decision);
}

std::optional<kafka::Error> authorization_error(const Call& call, const kafka::Right& right,
                                                std::string_view name) {
    const auto code = authorize(call, right, name);
    if (code == kafka::ErrorCode::none) return std::nullopt;
    return controller::denial_error(right, code);
}

std::function<bool(std::string_view)> authorization_filter(const Call& call,
                                                           const kafka::Right& right) {
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return nullptr;
    return [authorizer = *authorizer, principal = call.principal, host = call.client_host,
            right](std::string_view name) {
        return kafka::decide(authorizer, {principal->name, host, principal->groups}, right, name)
            .allowed;
    };
}

controller::Requester requester_of(const Call& call) {
    using controller::AclCheck;
    const auto* authorizer = authorizer_for(call);
    auto check = AclCheck::none;
    if (authorizer != nullptr && !authorizer->is_super_user(acl_client(call)))
        check = call.services.settings.authorizer->allow_if_no_acl ? AclCheck::allow_if_no_acl
                                                                   : AclCheck::deny_if_no_acl;
    return {call.principal->name, call.client_id, call.client_host, call.principal->groups, check};
}

int32_t authorized_operations(const Call& call, rights::ResourceType type, std::string_view name) {
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return rights::operations_of(type);
    const auto allowed = authorizer->allowed(acl_client(call), type, name);
    return (allowed & rights::bit(rights::Operation::describe)) != 0 ? allowed : 0;
}

}  // namespace broker
