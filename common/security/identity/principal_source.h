#pragma once
#include <openssl/types.h>

#include <optional>
#include <span>
#include <string>

namespace identity {

/// The name that ssl.principal.mapping.rules is applied to, taken from the first of `sources`
/// (ssl.principal.source: subject, spiffe, dns, email) that the certificate has. Every certificate
/// has a subject, though it may be empty.
std::optional<std::string> principal_name_of(const X509&, std::span<const std::string> sources);

}  // namespace identity
