#pragma once
#include <openssl/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/keys.h"

/// The fields of a certificate, except for its subject (subject.h).
namespace identity {

/// Another reference to the same certificate.
Certificate share(const X509&);

struct ValidFor {
    base::TimestampMs from = 0;
    base::TimestampMs until = 0;
};
ValidFor valid_for(const X509&);
base::TimestampMs time_of(const ASN1_TIME&);

/// In upper-case hex, as `openssl x509 -serial` prints it.
std::string serial_of(const X509&);
std::string to_text(const ASN1_INTEGER& serial);

/// Empty if the subject has none.
std::string common_name_of(const X509&);

/// The subjectAltName extension, in its order. Names that are not printable ASCII are left out.
struct AlternativeNames {
    std::vector<std::string> dns;
    std::vector<std::string> addresses;
    std::vector<std::string> uris;
    std::vector<std::string> emails;

    bool operator==(const AlternativeNames&) const = default;
};
AlternativeNames alternative_names_of(const X509&);
/// The certificate's DNS names, then its IP addresses.
std::vector<std::string> hosts_of(const X509&);
/// An X.509 SVID has exactly one URI, which starts with spiffe://.
std::optional<std::string> spiffe_id_of(const X509&);

/// The name in the certificate, possibly a wildcard, that matches a host name or address.
std::optional<std::string> name_matching(const X509&, const std::string& host);

/// The side of a TLS connection.
enum class Role : uint8_t { client, server };
/// kFailedPrecondition names the key usage that the certificate lacks.
base::Status check_usage(const X509&, Role);

}  // namespace identity
