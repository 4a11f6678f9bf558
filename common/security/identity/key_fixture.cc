#include "common/security/identity/key_fixture.h"

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <cstring>
#include <ctime>

#include "common/base/check.h"

namespace identity {
namespace {

void add_field(X509_NAME* name, const char* field, const std::string& value) {
    if (value.empty()) return;
    X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(value.c_str()), -1, -1, 0);
}

void add_unless_empty(X509* to, int kind, const std::string& value) {
    if (value.empty()) return;
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, kind, value.c_str());
    CHECK(X509_add_ext(to, extension, -1) == 1);
    X509_EXTENSION_free(extension);
}

}  // namespace

Pair make_pair(const CertificateSpec& spec) {
    static long serial = 0;
    Pair made{PrivateKey(EVP_EC_gen("P-256")), Certificate(X509_new())};
    X509* x = made.certificate.get();
    X509_set_version(x, X509_VERSION_3);
    ASN1_INTEGER_set(X509_get_serialNumber(x), ++serial);
    std::time_t now = kTestNow / 1000;
    X509_time_adj(X509_getm_notBefore(x), spec.from, &now);
    X509_time_adj(X509_getm_notAfter(x), spec.to, &now);
    X509_NAME* name = X509_get_subject_name(x);
    add_field(name, "O", spec.organization);
    add_field(name, "CN", spec.common_name);
    const Pair& signer = spec.signer != nullptr ? *spec.signer : made;
    X509_set_issuer_name(x, X509_get_subject_name(signer.certificate.get()));
    add_unless_empty(x, NID_subject_alt_name, spec.alternative_names);
    add_unless_empty(x, NID_ext_key_usage, spec.extended_usage);
    X509_set_pubkey(x, made.key.get());
    CHECK(X509_sign(x, signer.key.get(), EVP_sha256()) > 0);
    return made;
}

std::string to_pem(const Certificate& certificate) { return to_pem(std::span(&certificate, 1)); }

}  // namespace identity
