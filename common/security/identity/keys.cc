#include "common/security/identity/keys.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <iterator>

#include "common/base/check.h"
#include "common/base/unicode.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

constexpr size_t kMaxKeyTextBytes = 8u << 20;
/// Allows a new certificate to be used immediately even if this clock is behind the issuer's.
constexpr base::TimestampMs kClockSkewMs = 60'000;

std::string asn1_date_text(const ASN1_TIME* time) {
    std::tm at{};
    char text[32];
    if (ASN1_TIME_to_tm(time, &at) != 1 || std::strftime(text, sizeof text, "%F %T UTC", &at) == 0)
        return "an unknown date";
    return text;
}

bool is_before(const ASN1_TIME* time, base::TimestampMs now) {
    std::time_t seconds = now / 1000;
    return X509_cmp_time(time, &seconds) < 0;
}

bool has_expired(const X509* certificate, base::TimestampMs now) {
    return is_before(X509_get0_notAfter(certificate), now);
}

base::Status check_valid(const X509* certificate, base::TimestampMs now) {
    if (has_expired(certificate, now))
        return base::invalid("has a certificate that expired on " +
                             asn1_date_text(X509_get0_notAfter(certificate)) + ": renew it");
    if (!is_before(X509_get0_notBefore(certificate), now + kClockSkewMs))
        return base::invalid("has a certificate that is valid only from " +
                             asn1_date_text(X509_get0_notBefore(certificate)) +
                             " on: check this machine's clock");
    return base::ok();
}

base::Status read_key_text(const KeyText& text, const ReadOptions& options,
                           KeyStoreContents& contents) {
    const std::string_view bytes = text.bytes;
    if (bytes.find_first_not_of(" \t\r\n") == std::string_view::npos)
        return base::invalid("is empty");
    if (bytes.size() > kMaxKeyTextBytes)
        return base::invalid(
            "is too large for keys and certificates: " + std::to_string(bytes.size()) + " bytes");
    if (bytes.starts_with("\xfe\xed\xfe\xed")) return read_jks(bytes, options, contents);
    if (bytes.starts_with("\xce\xce\xce\xce"))
        return base::invalid(
            "is a JCEKS key store, which is not supported: convert it by keytool -importkeystore "
            "-srcstoretype JCEKS -deststoretype PKCS12");
    // DER: a SEQUENCE with a long-form length, which can't be an ASCII character.
    if (bytes.size() > 1 && bytes[0] == '\x30' && (bytes[1] & 0x80) != 0) {
        if (Certificate single = options.keys ? nullptr : to_certificate(bytes); single) {
            contents.certificates.push_back(std::move(single));
            return base::ok();
        }
        return read_pkcs12(bytes, options, contents);
    }
    const std::string pem = base::as_utf8(bytes);
    if (pem.find("-----BEGIN ") != std::string::npos) return read_pem(pem, options, contents);
    return base::invalid("is neither PEM (-----BEGIN ...) nor a PKCS12 or JKS key store");
}

base::Status error_in(const std::string& name, const base::Status& status) {
    return base::invalid(name + ": " + base::message(status));
}

bool signs(const Certificate& issuer, const Certificate& other) {
    return issuer && X509_check_issued(issuer.get(), other.get()) == X509_V_OK &&
           X509_verify(other.get(), X509_get0_pubkey(issuer.get())) == 1;
}

/// Extends `chain` with the issuers of its last certificate, moved out of `from`. A renewed
/// authority may appear twice; the certificate that expires last is used.
void complete_chain(std::vector<Certificate>& chain, std::vector<Certificate>& from) {
    while (X509_check_issued(chain.back().get(), chain.back().get()) != X509_V_OK) {
        Certificate* issuer = nullptr;
        for (Certificate& other : from) {
            if (signs(other, chain.back()) &&
                (issuer == nullptr || ASN1_TIME_compare(X509_get0_notAfter(other.get()),
                                                        X509_get0_notAfter(issuer->get())) > 0))
                issuer = &other;
        }
        if (issuer == nullptr) return;
        chain.push_back(std::move(*issuer));
    }
}

base::Result<Identity> assemble_identity(KeyStoreContents contents, base::TimestampMs now) {
    if (contents.keys.empty())
        return base::invalid(contents.certificates.empty()
                                 ? "has neither a private key nor a certificate"
                                 : "has no private key, only certificates: export it with its key");
    if (contents.certificates.empty())
        return base::invalid("has a private key, but no certificate for it");
    base::Status status = base::invalid(
        "has a private key that belongs to none of its certificates: they are of different pairs");
    for (PrivateKey& key : contents.keys) {
        for (Certificate& own : contents.certificates) {
            if (!own || X509_check_private_key(own.get(), key.get()) != 1) continue;
            status = check_valid(own.get(), now);
            if (!status.ok()) continue;
            Identity identity;
            identity.key = std::move(key);
            identity.chain.push_back(std::move(own));
            complete_chain(identity.chain, contents.certificates);
            return identity;
        }
    }
    return status;
}

}  // namespace

std::string write_to_string(const std::function<void(BIO*)>& write) {
    const Owned<BIO, BIO_free_all> to(BIO_new(BIO_s_mem()));
    write(to.get());
    char* text = nullptr;
    const long size = BIO_get_mem_data(to.get(), &text);
    return {text, static_cast<size_t>(size)};
}

std::string date_text(base::TimestampMs time) {
    return asn1_date_text(
        Owned<ASN1_TIME, ASN1_TIME_free>(ASN1_TIME_set(nullptr, time / 1000)).get());
}

base::Result<Identity> read_identity(std::span<const KeyText> texts, const KeyPasswords& passwords,
                                     base::TimestampMs now) {
    const QuietErrors quiet;
    const ReadOptions options{true, passwords.store, passwords.key};
    KeyStoreContents contents;
    std::string names;
    for (const KeyText& text : texts) {
        names += (names.empty() ? "" : ", ") + text.name;
        KeyStoreContents more;
        if (const auto status = read_key_text(text, options, more); !status.ok())
            return error_in(text.name, status);
        std::ranges::move(more.keys, std::back_inserter(contents.keys));
        std::ranges::move(more.certificates, std::back_inserter(contents.certificates));
    }
    auto identity = assemble_identity(std::move(contents), now);
    if (!identity.ok()) return error_in(names, identity.status());
    return identity;
}

base::Result<std::vector<Certificate>> read_trusted(const KeyText& text,
                                                    const std::optional<std::string>& password,
                                                    base::TimestampMs now) {
    const QuietErrors quiet;
    KeyStoreContents contents;
    if (const auto status = read_key_text(text, {false, password, {}}, contents); !status.ok())
        return error_in(text.name, status);
    if (contents.certificates.empty())
        return error_in(text.name, base::invalid("has no certificate to trust: import that of the "
                                                 "authority which signs the others"));
    const bool any = std::ranges::any_of(
        contents.certificates, [&](const auto& one) { return !has_expired(one.get(), now); });
    if (!any) return error_in(text.name, check_valid(contents.certificates.front().get(), now));
    return std::move(contents.certificates);
}

std::string to_pem(const EVP_PKEY& key) {
    return write_to_string([&](BIO* to) {
        CHECK(PEM_write_bio_PKCS8PrivateKey(to, &key, nullptr, nullptr, 0, nullptr, nullptr) == 1);
    });
}

std::string to_pem(std::span<const Certificate> certificates) {
    return write_to_string([&](BIO* to) {
        for (const auto& one : certificates) CHECK(PEM_write_bio_X509(to, one.get()) == 1);
    });
}

}  // namespace identity
