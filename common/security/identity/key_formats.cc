#include "common/security/identity/key_formats.h"

#include <dlfcn.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <openssl/x509.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace identity {
namespace {

using Pkcs8 = Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free>;

/// A bundled libcrypto must load the providers beside it, not those at its compiled-in path.
void use_adjacent_providers(OSSL_LIB_CTX* context) {
    Dl_info library{};
    if (std::getenv("OPENSSL_MODULES") != nullptr ||
        dladdr(OpenSSL_version(OPENSSL_VERSION), &library) == 0)
        return;
    const auto folder = std::filesystem::path(library.dli_fname).replace_filename("ossl-modules");
    if (std::error_code error; folder.is_absolute() && std::filesystem::exists(folder, error))
        OSSL_PROVIDER_set_default_search_path(context, folder.c_str());
}

/// The parameters of an algorithm, if they are of this type.
template <class T, auto free>
Owned<T, free> algorithm_parameters(const X509_ALGOR& algorithm, const ASN1_ITEM* item) {
    int type = 0;
    const void* value = nullptr;
    X509_ALGOR_get0(nullptr, &type, &value, &algorithm);
    if (type != V_ASN1_SEQUENCE) return nullptr;
    return Owned<T, free>(
        static_cast<T*>(ASN1_item_unpack(static_cast<const ASN1_STRING*>(value), item)));
}

int kind_of(const X509_ALGOR& algorithm) {
    const ASN1_OBJECT* object = nullptr;
    X509_ALGOR_get0(&object, nullptr, nullptr, &algorithm);
    return OBJ_obj2nid(object);
}

bool exceeds_max_iterations(const ASN1_INTEGER* rounds) {
    int64_t count = 0;
    return rounds != nullptr &&
           (ASN1_INTEGER_get_int64(&count, rounds) != 1 || count > kMaxKdfIterations);
}

}  // namespace

void FreeKey::operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
void FreeCertificate::operator()(X509* certificate) const { X509_free(certificate); }

std::string_view content_of(const ASN1_STRING* text) {
    return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
            static_cast<size_t>(ASN1_STRING_length(text))};
}

std::string adopt_octets(unsigned char* octets, int size) {
    std::string out(octets, octets + std::max(size, 0));
    OPENSSL_free(octets);
    return out;
}

QuietErrors::QuietErrors() { ERR_set_mark(); }
QuietErrors::~QuietErrors() { ERR_pop_to_mark(); }

OSSL_LIB_CTX* legacy_context() {
    static OSSL_LIB_CTX* const context = [] {
        OSSL_LIB_CTX* made = OSSL_LIB_CTX_new();
        use_adjacent_providers(made);
        OSSL_PROVIDER_load(made, "default");
        OSSL_PROVIDER_load(made, "legacy");
        return made;
    }();
    return context;
}

Certificate to_certificate(std::string_view der) {
    const unsigned char* at = octets_of(der);
    return Certificate(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
}

PrivateKey to_key(std::string_view pkcs8) {
    const unsigned char* at = octets_of(pkcs8);
    const Pkcs8 plain(d2i_PKCS8_PRIV_KEY_INFO(nullptr, &at, static_cast<long>(pkcs8.size())));
    return PrivateKey(plain ? EVP_PKCS82PKEY(plain.get()) : nullptr);
}

PrivateKey to_key(std::string_view encrypted, const std::string& password) {
    const unsigned char* at = octets_of(encrypted);
    const Owned<X509_SIG, X509_SIG_free> wrapped(
        d2i_X509_SIG(nullptr, &at, static_cast<long>(encrypted.size())));
    return wrapped ? to_key(*wrapped, password) : nullptr;
}

PrivateKey to_key(const X509_SIG& encrypted, const std::string& password) {
    const X509_ALGOR* cipher = nullptr;
    X509_SIG_get0(&encrypted, &cipher, nullptr);
    if (too_many_rounds(*cipher)) return nullptr;
    const auto decrypted = [&](const char* text) {
        return Pkcs8(PKCS8_decrypt_ex(&encrypted, text, static_cast<int>(password.size()),
                                      legacy_context(), nullptr));
    };
    Pkcs8 plain = decrypted(password.data());
    // In PKCS12, a missing password and an empty one derive different keys.
    if (!plain && password.empty()) plain = decrypted(nullptr);
    return PrivateKey(plain ? EVP_PKCS82PKEY(plain.get()) : nullptr);
}

bool too_many_rounds(const X509_ALGOR& encryption) {
    if (kind_of(encryption) != NID_pbes2) {
        const auto old =
            algorithm_parameters<PBEPARAM, PBEPARAM_free>(encryption, ASN1_ITEM_rptr(PBEPARAM));
        return old && exceeds_max_iterations(old->iter);
    }
    const auto scheme =
        algorithm_parameters<PBE2PARAM, PBE2PARAM_free>(encryption, ASN1_ITEM_rptr(PBE2PARAM));
    if (!scheme || kind_of(*scheme->keyfunc) != NID_id_pbkdf2) return false;
    const auto rounds = algorithm_parameters<PBKDF2PARAM, PBKDF2PARAM_free>(
        *scheme->keyfunc, ASN1_ITEM_rptr(PBKDF2PARAM));
    return rounds && exceeds_max_iterations(rounds->iter);
}

}  // namespace identity
