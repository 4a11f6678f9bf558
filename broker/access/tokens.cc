#include "broker/access/tokens.h"

#include "absl/strings/escaping.h"
#include "common/metadata/delegation_token.h"

namespace broker {

using identity::ScramCredential;

std::optional<ScramCredential> Tokens::credential(const metadata::Image& image,
                                                  const std::string& id) {
    const auto& all = image.delegation_tokens();
    if (secret_key_.empty() || !all.contains(id)) return std::nullopt;
    const auto cached = cache_.find(id);
    if (cached != cache_.end()) return cached->second;
    if (cache_.size() >= all.size())
        std::erase_if(cache_, [&](const auto& one) { return !all.contains(one.first); });
    return cache_[id] = derive(id);
}

/// The salt is the same on all nodes. Like the fake salts of unknown tokens, it has the format that
/// Kafka's tools produce.
ScramCredential Tokens::derive(const std::string& id) const {
    const std::string salted = std::to_string(identity::size_of(hash_)) + " salt of " + id;
    return identity::to_credential(
        hash_, absl::Base64Escape(metadata::token_hmac(secret_key_, id)),
        identity::to_salt(identity::hmac(identity::Hash::sha512, secret_key_, salted)),
        identity::kMinIterations);
}

std::optional<identity::AuthenticatedUser> Tokens::owner(const metadata::Image& image,
                                                         const std::string& id) {
    const auto* found = image.delegation_tokens().find(id);
    if (found == nullptr) return std::nullopt;
    const metadata::DelegationToken& token = **found;
    return identity::AuthenticatedUser{.name = metadata::split_principal(token.owner).second,
                                       .until = token.expiry_time,
                                       .token = id};
}

}  // namespace broker
