#pragma once
#include <cstdint>
#include <map>
#include <optional>

#include "common/security/identity/scram.h"

namespace metadata {

/// A SCRAM user, with one stored credential per mechanism.
struct ScramUser {
    std::map<identity::Hash, identity::ScramCredential> credentials;

    bool operator==(const ScramUser&) const = default;
};

/// A mechanism's number in Kafka's protocol and in records.
constexpr int8_t mechanism_of(identity::Hash hash) {
    return hash == identity::Hash::sha256 ? 1 : 2;
}
/// Returns nullopt for an unknown mechanism number.
constexpr std::optional<identity::Hash> scram_hash(int32_t mechanism) {
    for (const auto hash : {identity::Hash::sha256, identity::Hash::sha512})
        if (mechanism_of(hash) == mechanism) return hash;
    return std::nullopt;
}

}  // namespace metadata
