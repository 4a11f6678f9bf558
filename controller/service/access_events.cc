#include "controller/service/access_events.h"

#include <string>
#include <utility>
#include <vector>

#include "common/kafka/printable.h"
#include "common/metadata/delegation_token.h"
#include "common/metadata/records.h"
#include "common/metadata/scram_user.h"
#include "spdlog/fmt/fmt.h"
#include "spdlog/fmt/ranges.h"

namespace controller {

namespace {

using kafka::printable;

std::string event_of(const v1::ScramCredential& r, const metadata::Image& before) {
    const auto hash = metadata::scram_hash(r.mechanism());
    const auto* user = before.scram_users().find(r.user());
    const bool known = hash && user != nullptr && (*user)->credentials.contains(*hash);
    return fmt::format("[user {}] {} credential {}", printable(r.user()),
                       hash == identity::Hash::sha256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512",
                       !r.has_keys() ? "deleted"
                       : known       ? "changed"
                                     : "created");
}

std::string event_of(const v1::DelegationToken& r, const metadata::Image& before) {
    if (!r.has_terms()) return fmt::format("[delegation token {}] deleted", printable(r.id()));
    const bool known = before.delegation_tokens().contains(r.id());
    return fmt::format("[delegation token {}] {} for {}", printable(r.id()),
                       known ? "changed" : "created", printable(r.terms().owner()));
}

std::string event_of(const v1::Acl& r) {
    const auto acl = metadata::acl_of(r);
    if (!acl) return {};
    return fmt::format("ACL {}: {} for {}", r.removed() ? "deleted" : "created",
                       printable(rights::entry_string(*acl)),
                       printable(rights::to_string(acl->pattern)));
}

/// For example "user ann, client-id app", or "user <default>" for the default quota.
std::string entity_of(const v1::ClientQuota& r) {
    const auto named = [](const std::string& name) {
        return name.empty() ? "<default>" : printable(name);
    };
    std::vector<std::string> parts;
    if (r.has_user()) parts.push_back(fmt::format("user {}", named(r.user())));
    if (r.has_client_id()) parts.push_back(fmt::format("client-id {}", named(r.client_id())));
    if (r.has_ip()) parts.push_back(fmt::format("ip {}", named(r.ip())));
    return fmt::format("{}", fmt::join(parts, ", "));
}

std::string event_of(const v1::ClientQuota& r) {
    if (!r.has_limit()) return fmt::format("[{}] quota {} removed", entity_of(r), r.name());
    return fmt::format("[{}] quota {} set to {}", entity_of(r), r.name(), r.limit());
}

}  // namespace

Events access_events(const Records& records, const metadata::Image& before,
                     const std::string& cause) {
    Events out;
    for (const auto& r : records) {
        std::string text;
        if (r.has_scram_credential()) text = event_of(r.scram_credential(), before);
        else if (r.has_delegation_token()) text = event_of(r.delegation_token(), before);
        else if (r.has_acl()) text = event_of(r.acl());
        else if (r.has_client_quota()) text = event_of(r.client_quota());
        if (text.empty()) continue;
        if (!cause.empty()) text += ": " + cause;
        out.push_back({Event::info, std::move(text)});
    }
    return out;
}

std::string requested_by(const Requester& client) {
    if (client.principal.empty()) return {};
    return fmt::format("requested by {} from {}", printable(client.principal),
                       printable(client.host));
}

}  // namespace controller
