#include "broker/requests/rights.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "broker/requests/auditing.h"
#include "io/shard.h"
#include "kafka/printable.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using rights::Decision;

/// Null: the client may do everything.
const rights::Authorizer* authorizer_for(const Call& call) {
    return call.local.authorizer && !call.who->node ? &*call.local.authorizer : nullptr;
}

rights::Client client_of(const Call& call) { return {call.who->principal, call.client_host}; }

/// As a word of a shell, whatever a client has called itself.
std::string word(std::string_view text) {
    const std::string shown = kafka::printable(text);
    const auto plain = [](unsigned char c) {
        return std::isalnum(c) != 0 ||
               std::string_view("_-.:=,@/").find(static_cast<char>(c)) != std::string_view::npos;
    };
    if (!shown.empty() && std::ranges::all_of(shown, plain)) return shown;
    return "'" + absl::StrReplaceAll(shown, {{"'", "'\\''"}}) + "'";
}

/// The resource as `moldau acl` is told it.
std::string resource_option(rights::ResourceType type, std::string_view name) {
    if (type == rights::ResourceType::cluster) return "--cluster";
    if (type == rights::ResourceType::user) return "--user-principal=" + word(name);
    std::string option(rights::name(type));
    std::ranges::replace(option, '_', '-');
    return "--" + absl::AsciiStrToLower(option) + "=" + word(name);
}

/// What an operator can do about a refusal.
std::string remedy(const Call& call, const kafka::Right& right, std::string_view name,
                   const Decision& decision) {
    if (decision.reason == Decision::Reason::acl) return "that ACL denies it";
    const bool on_cluster = right.on_any;  // no topic is named
    const std::string operation(rights::name(on_cluster ? right.or_on_cluster : right.operation));
    return fmt::format(
        "to allow it: moldau acl allow {} --operation {} {}", word(call.who->principal),
        absl::AsciiStrToLower(operation),
        resource_option(on_cluster ? rights::ResourceType::cluster : right.on, name));
}

std::string line_of(const Call& call, const kafka::Right& right, std::string_view name,
                    const Decision& decision) {
    return fmt::format("{} from {}: {} on {}:LITERAL:{} for {}, {}",
                       kafka::printable(call.who->principal), call.client_host,
                       rights::name(right.operation), rights::name(right.on),
                       right.on_any ? "any" : kafka::printable(name),
                       right.api ? kafka::api_of(*right.api).name : "another broker",
                       kafka::printable(rights::to_string(decision)));
}

void tell(const Call& call, const kafka::Right& right, std::string_view name,
          const Decision& decision) {
    if (decision) {
        if (spdlog::should_log(spdlog::level::debug))
            spdlog::debug("authorized {}", line_of(call, right, name, decision));
        return;
    }
    const auto line = line_of(call, right, name, decision);
    const auto times = call.local.refusals.tell(line, io::monotonic_clock());
    if (!times) return;
    spdlog::info("authorization failed, {}; {}{}", line, remedy(call, right, name, decision),
                 *times > 1 ? fmt::format("; {} times since it was told", *times) : "");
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
    const auto decision = local.decisions.decide(*authorizer, client_of(call), right, name);
    local.counters.authorized(decision.allowed);
    tell(call, right, name, decision);
    if (!decision) audit_denial(call, right, name);
    return decision ? kafka::ErrorCode::none : kafka::refusal(right, decision);
}

std::optional<kafka::Error> why_refused(const Call& call, const kafka::Right& right,
                                        std::string_view name) {
    const auto code = refusal(call, right, name);
    if (code == kafka::ErrorCode::none) return std::nullopt;
    return kafka::Error{code, fmt::format("Authorization failed: {} on this {} is required",
                                          rights::name(right.operation), rights::name(right.on))};
}

int32_t authorized_operations(const Call& call, rights::ResourceType type, std::string_view name) {
    const auto* authorizer = authorizer_for(call);
    if (authorizer == nullptr) return rights::operations_of(type);
    const auto allowed = authorizer->allowed(client_of(call), type, name);
    return (allowed & rights::bit(rights::Operation::describe)) != 0 ? allowed : 0;
}

}  // namespace broker
