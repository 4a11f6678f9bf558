#include "common/security/identity/revocation.h"

#include <openssl/bn.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <string_view>

#include "common/base/check.h"
#include "common/base/unicode.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/key_formats.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

using Crl = Owned<X509_CRL, X509_CRL_free>;

base::Result<std::vector<Crl>> crls_in(const std::string& bytes) {
    std::vector<Crl> out;
    const auto* der = octets_of(bytes);
    if (Crl single(d2i_X509_CRL(nullptr, &der, static_cast<long>(bytes.size()))); single) {
        out.push_back(std::move(single));
        return out;
    }
    const std::string text = base::as_utf8(bytes);
    constexpr std::string_view begin = "-----BEGIN X509 CRL";
    for (size_t at = text.find(begin); at != text.npos; at = text.find(begin, at + 1)) {
        const Owned<BIO, BIO_free_all> from(
            BIO_new_mem_buf(text.data() + at, static_cast<int>(text.size() - at)));
        out.emplace_back(PEM_read_bio_X509_CRL(from.get(), nullptr, nullptr, nullptr));
        if (!out.back())
            return base::invalid("has a revocation list that is truncated or damaged: number " +
                                 std::to_string(out.size()));
    }
    if (out.empty())
        return base::invalid("has no revocation list, in PEM (-----BEGIN X509 CRL-----) or DER");
    return out;
}

base::Status check_crl(X509_CRL& crl, std::span<const Certificate> authorities) {
    const X509_NAME* issuer = X509_CRL_get_issuer(&crl);
    if (X509_CRL_get_ext_by_NID(&crl, NID_delta_crl, -1) >= 0)
        return base::invalid("has a delta CRL of " + to_text(*issuer) + ": use the complete one");
    bool issuer_known = false;
    for (const Certificate& authority : authorities) {
        if (X509_NAME_cmp(X509_get_subject_name(authority.get()), issuer) != 0) continue;
        if (X509_CRL_verify(&crl, X509_get0_pubkey(authority.get())) == 1) return base::ok();
        issuer_known = true;
    }
    if (!issuer_known) return base::ok();  // an intermediate authority, which only peers send
    return base::invalid("has a revocation list that the trusted authority " + to_text(*issuer) +
                         " has not signed");
}

X509_REVOKED* crl_entry(const std::string& serial, ASN1_TIME* date) {
    BIGNUM* parsed = nullptr;
    CHECK(BN_hex2bn(&parsed, serial.c_str()) > 0) << serial;
    const Owned<BIGNUM, BN_free> number(parsed);
    const Owned<ASN1_INTEGER, ASN1_INTEGER_free> integer(BN_to_ASN1_INTEGER(parsed, nullptr));
    X509_REVOKED* entry = X509_REVOKED_new();
    CHECK(X509_REVOKED_set_serialNumber(entry, integer.get()) == 1);
    CHECK(X509_REVOKED_set_revocationDate(entry, date) == 1);
    return entry;
}

}  // namespace

base::Result<RevocationList> RevocationList::parse(const KeyText& text,
                                                   std::span<const Certificate> authorities) {
    const QuietErrors quiet;
    RevocationList out;
    const auto status = [&]() -> base::Status {
        ASSIGN_OR_RETURN(const auto crls, crls_in(text.bytes));
        for (const Crl& crl : crls) {
            RETURN_IF_ERROR(check_crl(*crl, authorities));
            out.add(*crl);
        }
        return base::ok();
    }();
    if (!status.ok()) return base::invalid(text.name + ": " + base::message(status));
    return out;
}

void RevocationList::add(X509_CRL& crl) {
    const std::string issuer = to_text(*X509_CRL_get_issuer(&crl));
    auto& serials = serials_[issuer];
    const auto* entries = X509_CRL_get_REVOKED(&crl);
    for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i)
        serials.insert(to_text(*X509_REVOKED_get0_serialNumber(sk_X509_REVOKED_value(entries, i))));
    if (const ASN1_TIME* next = X509_CRL_get0_nextUpdate(&crl))
        next_updates_[issuer] = std::max(next_updates_[issuer], time_of(*next));
}

bool RevocationList::contains(const X509& certificate) const {
    const auto found = serials_.find(to_text(*X509_get_issuer_name(&certificate)));
    return found != serials_.end() && found->second.contains(serial_of(certificate));
}

base::Status RevocationList::check(std::span<const Certificate> chain) const {
    for (const Certificate& one : chain)
        if (contains(*one))
            return absl::UnauthenticatedError("the certificate with serial number " +
                                              serial_of(*one) + " is revoked");
    return base::ok();
}

size_t RevocationList::size() const {
    size_t count = 0;
    for (const auto& [issuer, serials] : serials_) count += serials.size();
    return count;
}

std::string make_crl(const Identity& authority, const std::set<std::string>& serials,
                     base::TimestampMs now) {
    const X509* signer = authority.chain.front().get();
    const Crl crl(X509_CRL_new());
    const Owned<ASN1_TIME, ASN1_TIME_free> date(ASN1_TIME_set(nullptr, now / 1000));
    CHECK(X509_CRL_set_version(crl.get(), X509_CRL_VERSION_2) == 1);
    CHECK(X509_CRL_set_issuer_name(crl.get(), X509_get_subject_name(signer)) == 1);
    CHECK(X509_CRL_set1_lastUpdate(crl.get(), date.get()) == 1);
    CHECK(X509_CRL_set1_nextUpdate(crl.get(), X509_get0_notAfter(signer)) == 1);
    for (const std::string& serial : serials)
        CHECK(X509_CRL_add0_revoked(crl.get(), crl_entry(serial, date.get())) == 1);
    CHECK(X509_CRL_sign(crl.get(), authority.key.get(), EVP_sha256()) > 0);
    return write_to_string([&](BIO* to) { CHECK(PEM_write_bio_X509_CRL(to, crl.get()) == 1); });
}

}  // namespace identity
