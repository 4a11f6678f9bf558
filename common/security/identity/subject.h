#pragma once
#include <openssl/types.h>

#include <string>

namespace identity {

/// Formats a certificate's subject like Java's X500Principal.getName(), which is the form used in
/// ACLs and super.users: "CN=broker-1,OU=a,O=Moldau". OpenSSL's RFC 2253 form differs in escaping
/// and in attribute names.
std::string subject_of(const X509& certificate);
std::string to_text(const X509_NAME& name);

}  // namespace identity
