// Replays the records of users, delegation tokens, ACLs and quotas.
#include <cmath>
#include <utility>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/security/rights/acls.h"

namespace metadata {

base::Status Delta::set_scram_credential(const v1::ScramCredential& r) {
    if (r.user().empty()) return invalid_record("a credential without a user");
    const auto* old = next_.scram_users_.find(r.user());
    ScramUser user = old ? **old : ScramUser{};
    const auto hash = *scram_hash(r.mechanism());
    if (r.has_keys())
        user.credentials[hash] = {.salt = r.keys().salt(),
                                  .stored_key = r.keys().stored_key(),
                                  .server_key = r.keys().server_key(),
                                  .iterations = r.keys().iterations()};
    else user.credentials.erase(hash);
    if (user.credentials.empty()) next_.scram_users_.erase(r.user());
    else next_.scram_users_.put(r.user(), std::make_shared<const ScramUser>(std::move(user)));
    next_.had_users_ = true;
    return base::ok();
}

base::Status Delta::set_acl(const v1::Acl& r) {
    auto acl = *acl_of(r);
    if (const auto why = rights::validation_error(acl); !why.empty()) return invalid_record(why);
    acls_[std::move(acl)] = !r.removed();
    return base::ok();
}

base::Status Delta::set_client_quota(const v1::ClientQuota& r) {
    const rights::QuotaEntity entity = quota_entity_of(r);
    if (entity == rights::QuotaEntity{}) return invalid_record("a quota of nobody");
    std::optional<double> limit;
    if (r.has_limit()) limit = r.limit();
    if (limit && (!std::isfinite(*limit) || *limit <= 0))
        return invalid_record("a quota out of range");
    if (!quotas_) quotas_ = std::make_shared<rights::Quotas>(*next_.quotas_);
    quotas_->set(*rights::quota(r.name()), entity, limit);
    return base::ok();
}

base::Status Delta::set_delegation_token(const v1::DelegationToken& r) {
    if (r.id().empty()) return invalid_record("a delegation token without an id");
    if (const auto* old = next_.delegation_tokens_.find(r.id()))
        next_.token_ids_.erase(std::string((*old)->digest));
    if (!r.has_terms()) {
        next_.delegation_tokens_.erase(r.id());
        return base::ok();
    }
    const auto& terms = r.terms();
    DelegationToken token{.owner = terms.owner(),
                          .requester = terms.requester(),
                          .digest = terms.digest(),
                          .renewers = {terms.renewers().begin(), terms.renewers().end()},
                          .issue_time = terms.issued_ms(),
                          .expiry_time = terms.expires_ms(),
                          .max_time = terms.ends_ms()};
    next_.token_ids_.put(token.digest, r.id());
    next_.delegation_tokens_.put(r.id(), std::make_shared<const DelegationToken>(std::move(token)));
    return base::ok();
}

void Delta::apply_rights() {
    if (quotas_) next_.quotas_ = std::exchange(quotas_, nullptr);
    if (acls_.empty()) return;
    // Apply all changes together, since each update copies the table.
    std::vector<rights::Acl> added, removed;
    for (auto& [acl, present] : std::exchange(acls_, {}))
        (present ? added : removed).push_back(acl);
    next_.acls_ = std::make_shared<const rights::Acls>(
        next_.acls_->with(std::move(added)).without(std::move(removed)));
}

}  // namespace metadata
