#pragma once
#include <openssl/types.h>

#include <optional>
#include <span>
#include <string>

namespace identity {

/// The name of a certificate that ssl.principal.mapping.rules is applied to: from the first of
/// `sources` (ssl.principal.source: subject, spiffe, dns, email) that it has, if any. Every
/// certificate has a subject, though maybe an empty one.
std::optional<std::string> principal_name_of(const X509&, std::span<const std::string> sources);

}  // namespace identity
