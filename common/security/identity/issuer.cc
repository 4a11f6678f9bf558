#include "common/security/identity/issuer.h"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>

#include "absl/strings/ascii.h"
#include "common/base/check.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

/// The limits of RFC 5280 for a common name, and of DNS for a host name.
constexpr size_t kMaxCommonNameBytes = 64;
constexpr size_t kMaxHostBytes = 253;

bool is_host(const std::string& text) {
    return !text.empty() && text.size() <= kMaxHostBytes &&
           std::ranges::all_of(text, [](unsigned char c) {
               return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_' || c == '*';
           });
}

void set_serial(X509* to) {
    constexpr int bits = 127;  // positive in 16 bytes
    const Owned<BIGNUM, BN_free> serial(BN_new());
    CHECK(BN_rand(serial.get(), bits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1);
    CHECK(BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(to)) != nullptr);
}

/// Creates a key and an unsigned certificate for it.
Identity unsigned_identity(const std::string& common_name, const Validity& validity) {
    Identity created;
    created.key.reset(EVP_EC_gen("P-256"));
    created.chain.emplace_back(X509_new());
    X509* x = created.chain.front().get();
    CHECK(created.key != nullptr && x != nullptr);
    CHECK(X509_set_version(x, X509_VERSION_3) == 1);
    set_serial(x);
    std::time_t from = validity.from / 1000;
    CHECK(X509_time_adj_ex(X509_getm_notBefore(x), 0, 0, &from) != nullptr);
    CHECK(X509_time_adj_ex(X509_getm_notAfter(x), validity.days, 0, &from) != nullptr);
    CHECK(X509_NAME_add_entry_by_NID(X509_get_subject_name(x), NID_commonName, MBSTRING_UTF8,
                                     octets_of(common_name), static_cast<int>(common_name.size()),
                                     -1, 0) == 1);
    CHECK(X509_set_pubkey(x, created.key.get()) == 1);
    return created;
}

void add_extension(X509* to, X509* signer, int kind, const char* value) {
    X509V3_CTX context;
    X509V3_set_ctx(&context, signer, to, nullptr, nullptr, 0);
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, kind, value);
    CHECK(extension != nullptr && X509_add_ext(to, extension, -1) == 1) << value;
    X509_EXTENSION_free(extension);
}

/// Builds the extension directly, because commas and colons are special in OpenSSL's text form.
base::Status add_hosts(X509* to, const std::vector<std::string>& hosts) {
    if (hosts.empty()) return base::ok();
    const QuietErrors quiet;  // host names fail to parse as addresses
    const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(GENERAL_NAMES_new());
    for (const std::string& host : hosts) {
        ASN1_OCTET_STRING* address = a2i_IPADDRESS(host.c_str());
        if (address == nullptr && !is_host(host))
            return base::invalid(host.substr(0, kMaxCommonNameBytes) + " is no host");
        GENERAL_NAME* name = GENERAL_NAME_new();
        sk_GENERAL_NAME_push(names.get(), name);
        if (address != nullptr) {
            GENERAL_NAME_set0_value(name, GEN_IPADD, address);
            continue;
        }
        ASN1_IA5STRING* text = ASN1_IA5STRING_new();
        ASN1_STRING_set(text, host.data(), static_cast<int>(host.size()));
        GENERAL_NAME_set0_value(name, GEN_DNS, text);
    }
    CHECK(X509_add1_ext_i2d(to, NID_subject_alt_name, names.get(), 0, 0) == 1);
    return base::ok();
}

void sign_certificate(X509* certificate, X509* signer, EVP_PKEY* key) {
    CHECK(X509_set_issuer_name(certificate, X509_get_subject_name(signer)) == 1);
    add_extension(certificate, signer, NID_authority_key_identifier, "keyid:always");
    CHECK(X509_sign(certificate, key, EVP_sha256()) > 0);
}

}  // namespace

Identity make_authority(const std::string& common_name, const Validity& validity) {
    Identity created = unsigned_identity(common_name.substr(0, kMaxCommonNameBytes), validity);
    X509* x = created.chain.front().get();
    add_extension(x, x, NID_basic_constraints, "critical,CA:TRUE");
    add_extension(x, x, NID_key_usage, "critical,keyCertSign,cRLSign");
    add_extension(x, x, NID_subject_key_identifier, "hash");
    sign_certificate(x, x, created.key.get());
    return created;
}

base::Result<Identity> issue(const Identity& authority, const Holder& holder,
                             const Validity& validity) {
    if (holder.common_name.empty() || holder.common_name.size() > kMaxCommonNameBytes)
        return base::invalid("the name in a certificate has 1 to 64 bytes");
    X509* signer = authority.chain.front().get();
    Identity created = unsigned_identity(holder.common_name, validity);
    X509* x = created.chain.front().get();
    add_extension(x, signer, NID_basic_constraints, "critical,CA:FALSE");
    add_extension(x, signer, NID_key_usage, "critical,digitalSignature");
    add_extension(x, signer, NID_ext_key_usage, "serverAuth,clientAuth");
    add_extension(x, signer, NID_subject_key_identifier, "hash");
    RETURN_IF_ERROR(add_hosts(x, holder.hosts));
    sign_certificate(x, signer, authority.key.get());
    return created;
}

}  // namespace identity
