#include "common/security/identity/expiry.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <algorithm>

#include "common/security/identity/certificate.h"
#include "common/security/identity/key_formats.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

constexpr base::TimestampMs kMaxNoticeMs = int64_t{30} * 86'400'000;

Expiry certificate_expiry(std::string_view kind, const X509& certificate) {
    const auto [from, until] = valid_for(certificate);
    return {.kind = kind,
            .subject = subject_of(certificate),
            .serial = serial_of(certificate),
            .expires_ms = until,
            .due_ms = until - std::clamp<int64_t>((until - from) / 5, 0, kMaxNoticeMs)};
}

bool is_superseded(const X509& certificate, std::span<const Certificate> trusted) {
    return std::ranges::any_of(trusted, [&certificate](const Certificate& other) {
        return X509_subject_name_cmp(other.get(), &certificate) == 0 &&
               EVP_PKEY_eq(X509_get0_pubkey(other.get()), X509_get0_pubkey(&certificate)) == 1 &&
               valid_for(*other).until > valid_for(certificate).until;
    });
}

std::string expiry_sentence(const Expiry& expiry, base::TimestampMs now) {
    const std::string date = date_text(expiry.expires_ms);
    if (expiry.kind == "crl")
        return "the revocation list of " + expiry.subject + " is out of date since " + date +
               ", and still applies: fetch a new one";
    const std::string name = expiry.subject.empty() ? "number " + expiry.serial : expiry.subject;
    const std::string ends = (now < expiry.expires_ms ? " expires on " : " expired on ") + date;
    if (expiry.kind == "own") return "the certificate " + name + ends + ": renew it";
    if (expiry.kind == "chain")
        return "the authority " + name + " in the certificate's chain" + ends + ": renew both";
    return "the trusted authority " + name + ends + ": replace it, or remove it if it is unused";
}

}  // namespace

std::vector<Expiry> expiries_of(std::span<const Certificate> chain,
                                std::span<const Certificate> trusted) {
    std::vector<Expiry> out;
    const auto add = [&out](Expiry expiry) {
        const bool listed = std::ranges::any_of(out, [&expiry](const Expiry& other) {
            return other.serial == expiry.serial && other.subject == expiry.subject;
        });
        if (!listed) out.push_back(std::move(expiry));
    };
    for (const Certificate& one : chain)
        add(certificate_expiry(out.empty() ? "own" : "chain", *one));
    for (const Certificate& one : trusted)
        if (!is_superseded(*one, trusted)) add(certificate_expiry("trusted", *one));
    return out;
}

std::vector<Expiry> expiries_of(const RevocationList& list) {
    std::vector<Expiry> out;
    for (const auto& [issuer, next] : list.next_updates())
        out.push_back(
            {.kind = "crl", .subject = issuer, .serial = "", .expires_ms = next, .due_ms = next});
    return out;
}

std::string expiry_warning(std::span<const Expiry> all, base::TimestampMs now) {
    std::vector<const Expiry*> due;
    for (const Expiry& one : all)
        if (now >= one.due_ms) due.push_back(&one);
    if (due.empty()) return "";
    // An unused authority that expired long ago must not hide the listener's own certificate.
    const Expiry* first = std::ranges::min(due, {}, [](const Expiry* one) {
        return std::pair(one->kind == "trusted" || one->kind == "crl", one->expires_ms);
    });
    return expiry_sentence(*first, now) +
           (due.size() > 1 ? " (" + std::to_string(due.size() - 1) + " more are due)" : "");
}

}  // namespace identity
