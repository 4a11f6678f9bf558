#include "common/security/identity/certificate.h"

#include <arpa/inet.h>
#include <openssl/bn.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <string_view>

#include "common/base/check.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

/// OpenSSL needs a mutable certificate to count references and to cache its extensions.
X509* for_openssl(const X509& certificate) { return const_cast<X509*>(&certificate); }

/// Copies a string that OpenSSL allocated, and frees it.
std::string adopt_text(char* text) {
    std::string out = text == nullptr ? "" : text;
    OPENSSL_free(text);
    return out;
}

void add_if_printable(std::string_view name, std::vector<std::string>& to) {
    if (!name.empty() && std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; }))
        to.emplace_back(name);
}

void add_ip_address(std::string_view bytes, std::vector<std::string>& to) {
    if (bytes.size() != sizeof(in_addr) && bytes.size() != sizeof(in6_addr)) return;
    const int family = bytes.size() == sizeof(in_addr) ? AF_INET : AF_INET6;
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (inet_ntop(family, bytes.data(), text.data(), text.size())) to.emplace_back(text.data());
}

}  // namespace

Certificate share(const X509& certificate) {
    CHECK(X509_up_ref(for_openssl(certificate)) == 1);
    return Certificate(for_openssl(certificate));
}

base::TimestampMs time_of(const ASN1_TIME& time) {
    std::tm parts{};
    ASN1_TIME_to_tm(&time, &parts);
    return static_cast<base::TimestampMs>(timegm(&parts)) * 1000;
}

ValidFor valid_for(const X509& certificate) {
    return {time_of(*X509_get0_notBefore(&certificate)),
            time_of(*X509_get0_notAfter(&certificate))};
}

std::string to_text(const ASN1_INTEGER& serial) {
    const Owned<BIGNUM, BN_free> number(ASN1_INTEGER_to_BN(&serial, nullptr));
    CHECK(number != nullptr);
    return adopt_text(BN_bn2hex(number.get()));
}

std::string serial_of(const X509& certificate) {
    return to_text(*X509_get0_serialNumber(&certificate));
}

std::string common_name_of(const X509& certificate) {
    const QuietErrors quiet;
    const X509_NAME* subject = X509_get_subject_name(&certificate);
    const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
    if (at < 0) return "";
    unsigned char* text = nullptr;
    const int size =
        ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
    return adopt_octets(text, size);
}

AlternativeNames alternative_names_of(const X509& certificate) {
    const QuietErrors quiet;
    const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
        X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
    AlternativeNames out;
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
        int type = 0;
        const auto* value = static_cast<const ASN1_STRING*>(
            GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type));
        if (type == GEN_DNS) add_if_printable(content_of(value), out.dns);
        else if (type == GEN_URI) add_if_printable(content_of(value), out.uris);
        else if (type == GEN_EMAIL) add_if_printable(content_of(value), out.emails);
        else if (type == GEN_IPADD) add_ip_address(content_of(value), out.addresses);
    }
    return out;
}

std::vector<std::string> hosts_of(const X509& certificate) {
    AlternativeNames names = alternative_names_of(certificate);
    names.dns.insert(names.dns.end(), names.addresses.begin(), names.addresses.end());
    return std::move(names.dns);
}

std::optional<std::string> spiffe_id_of(const X509& certificate) {
    const auto uris = alternative_names_of(certificate).uris;
    if (uris.size() != 1 || !uris.front().starts_with("spiffe://")) return std::nullopt;
    return uris.front();
}

std::optional<std::string> name_matching(const X509& certificate, const std::string& host) {
    const QuietErrors quiet;
    if (X509_check_ip_asc(for_openssl(certificate), host.c_str(), 0) == 1) return host;
    char* name = nullptr;
    if (X509_check_host(for_openssl(certificate), host.c_str(), host.size(), 0, &name) != 1)
        return std::nullopt;
    return adopt_text(name);
}

base::Status check_usage(const X509& certificate, Role role) {
    const QuietErrors quiet;
    const bool client = role == Role::client;
    const int purpose = client ? X509_PURPOSE_SSL_CLIENT : X509_PURPOSE_SSL_SERVER;
    if (X509_check_purpose(for_openssl(certificate), purpose, 0) == 1) return base::ok();
    const uint32_t needed = client ? XKU_SSL_CLIENT : XKU_SSL_SERVER;
    if ((X509_get_extended_key_usage(for_openssl(certificate)) & needed) != 0)
        return base::precondition("the certificate's key usage lacks digitalSignature");
    return base::precondition(std::string("the certificate's extended key usage lacks ") +
                              (client ? "clientAuth" : "serverAuth"));
}

}  // namespace identity
