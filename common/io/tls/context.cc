#include "common/io/tls/context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "common/base/check.h"
#include "common/security/identity/tls_versions.h"

namespace io::tls {

namespace {

/// Versions before TLS 1.2 are ignored, as they are by Java's security policy.
base::Status set_protocols(SSL_CTX* context, const std::vector<std::string>& protocols) {
    RETURN_IF_ERROR(identity::check_tls_versions(protocols));
    const auto has = [&](const char* name) { return std::ranges::count(protocols, name) > 0; };
    SSL_CTX_set_min_proto_version(context, has("TLSv1.2") ? TLS1_2_VERSION : TLS1_3_VERSION);
    SSL_CTX_set_max_proto_version(context, has("TLSv1.3") ? TLS1_3_VERSION : TLS1_2_VERSION);
    return base::ok();
}

/// TLS 1.3 suites have the same names everywhere, and OpenSSL keeps them in a separate list. Suites
/// that OpenSSL lacks are ignored, such as Java's pseudo suite TLS_EMPTY_RENEGOTIATION_INFO_SCSV.
base::Status set_ciphers(SSL_CTX* context, const std::vector<std::string>& names) {
    if (names.empty()) return base::ok();
    std::string older, newer;
    for (const std::string& name : names) {
        const std::string_view known = OPENSSL_cipher_name(name.c_str());
        if (known == "(NONE)" || name.ends_with("_SCSV")) continue;
        std::string& list = name.find("_WITH_") == std::string::npos ? newer : older;
        if (!list.empty()) list += ':';
        list += known;
    }
    if (older.empty() && newer.empty())
        return base::invalid("ssl.cipher.suites: OpenSSL doesn't know " + names.front() +
                             (names.size() > 1 ? ", nor any of the others" : ""));
    // A version without any suite must not be offered.
    if (newer.empty()) SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
    if (older.empty()) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    const bool accepted =
        (newer.empty() || SSL_CTX_set_ciphersuites(context, newer.c_str()) == 1) &&
        (older.empty() || SSL_CTX_set_cipher_list(context, older.c_str()) == 1) &&
        SSL_CTX_get_min_proto_version(context) <= SSL_CTX_get_max_proto_version(context);
    ERR_clear_error();
    if (!accepted)
        return base::invalid(
            "ssl.cipher.suites has none for the versions in ssl.enabled.protocols");
    return base::ok();
}

base::Status set_identity(SSL_CTX* context, const identity::Identity& identity) {
    CHECK(!identity.chain.empty());
    ERR_clear_error();
    bool accepted = SSL_CTX_use_certificate(context, identity.chain.front().get()) == 1 &&
                    SSL_CTX_use_PrivateKey(context, identity.key.get()) == 1;
    for (size_t i = 1; accepted && i < identity.chain.size(); ++i)
        accepted = SSL_CTX_add1_chain_cert(context, identity.chain[i].get()) == 1;
    const char* reason = ERR_reason_error_string(ERR_peek_last_error());
    ERR_clear_error();
    if (accepted) return base::ok();
    return base::invalid(std::string("OpenSSL refuses the certificate or its key: ") +
                         (reason != nullptr ? reason : "unknown reason"));
}

void set_trusted(SSL_CTX* context, const std::vector<identity::Certificate>& trusted) {
    if (trusted.empty()) {
        SSL_CTX_set_default_verify_paths(context);
        return;
    }
    X509_STORE* store = SSL_CTX_get_cert_store(context);
    // A trusted certificate need not be self-signed.
    X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
    for (const identity::Certificate& one : trusted) {
        X509_STORE_add_cert(store, one.get());
        SSL_CTX_add_client_CA(context, one.get());  // helps clients choose their certificate
    }
}

int select_http2(SSL*, const unsigned char** selected, unsigned char* selected_size,
                 const unsigned char* offered, unsigned offered_size, void*) {
    static constexpr std::array<unsigned char, 3> supported{2, 'h', '2'};
    const int outcome =
        SSL_select_next_proto(const_cast<unsigned char**>(selected), selected_size,
                              supported.data(), supported.size(), offered, offered_size);
    return outcome == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

int verify_mode(ClientAuth mode) {
    switch (mode) {
        case ClientAuth::none:
            return SSL_VERIFY_NONE;
        case ClientAuth::requested:
            return SSL_VERIFY_PEER;
        case ClientAuth::required:
            return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    }
    CHECK(false);
    return 0;
}

}  // namespace

void Context::Free::operator()(SSL_CTX* context) const { SSL_CTX_free(context); }

base::Result<std::shared_ptr<const Context>> Context::make(const Config& config) {
    std::shared_ptr<const Context> result(new Context(SSL_CTX_new(TLS_method()), config));
    SSL_CTX* context = result->get();
    CHECK(context != nullptr);
    // Kafka requests carry their length, so truncation is detected without close_notify.
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    // A resumed session would keep its original identity.
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
    RETURN_IF_ERROR(set_protocols(context, config.protocols));
    RETURN_IF_ERROR(set_ciphers(context, config.cipher_suites));
    if (config.identity != nullptr) RETURN_IF_ERROR(set_identity(context, *config.identity));
    set_trusted(context, config.trusted);
    SSL_CTX_set_verify(context, verify_mode(config.client_auth), nullptr);
    if (config.serves_http2) SSL_CTX_set_alpn_select_cb(context, select_http2, nullptr);
    return result;
}

}  // namespace io::tls
