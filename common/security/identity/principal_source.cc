#include "common/security/identity/principal_source.h"

#include <algorithm>
#include <vector>

#include "common/security/identity/certificate.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

/// The first name, unless it could be mistaken for a subject or a SPIFFE id.
std::optional<std::string> first_plain_name(const std::vector<std::string>& names) {
    if (names.empty() || names.front().find_first_of("=:") != std::string::npos)
        return std::nullopt;
    return names.front();
}

std::optional<std::string> name_from(const X509& certificate, const std::string& source) {
    if (source == "subject") return subject_of(certificate);
    if (source == "spiffe") return spiffe_id_of(certificate);
    const AlternativeNames names = alternative_names_of(certificate);
    return first_plain_name(source == "dns" ? names.dns : names.emails);
}

bool claims_spiffe_id(const X509& certificate) {
    return std::ranges::any_of(alternative_names_of(certificate).uris,
                               [](const std::string& uri) { return uri.starts_with("spiffe://"); });
}

}  // namespace

std::optional<std::string> principal_name_of(const X509& certificate,
                                             std::span<const std::string> sources) {
    for (const std::string& source : sources) {
        auto name = name_from(certificate, source);
        // Kafka accepts an empty subject. As a fallback it would escape the ACLs of a real name.
        if (name && (!name->empty() || sources.size() == 1)) return name;
        // The same goes for any fallback from an invalid SPIFFE id.
        if (source == "spiffe" && claims_spiffe_id(certificate)) break;
    }
    return std::nullopt;
}

}  // namespace identity
