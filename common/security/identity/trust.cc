#include "common/security/identity/trust.h"

#include <openssl/x509.h>

#include <utility>

#include "common/base/check.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/key_formats.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

/// Frees the stack but not its certificates, which it does not own.
void free_stack(STACK_OF(X509) * stack) { sk_X509_free(stack); }

std::string verification_error(X509_STORE_CTX* check, const X509& certificate) {
    switch (const int error = X509_STORE_CTX_get_error(check)) {
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
        case X509_V_ERR_CERT_SIGNATURE_FAILURE:
            return "the certificate's authority " + to_text(*X509_get_issuer_name(&certificate)) +
                   " is not trusted";
        default:
            return X509_verify_cert_error_string(error);
    }
}

}  // namespace

Trust::Trust(std::span<const Certificate> authorities,
             std::shared_ptr<const RevocationList> revoked)
    : store_(X509_STORE_new(), X509_STORE_free), revoked_(std::move(revoked)) {
    CHECK(store_ != nullptr);
    X509_STORE_set_flags(store_.get(), X509_V_FLAG_PARTIAL_CHAIN);
    for (const Certificate& one : authorities) X509_STORE_add_cert(store_.get(), one.get());
}

base::Result<std::vector<Certificate>> Trust::verify(std::span<const Certificate> chain,
                                                     base::TimestampMs now) const {
    const QuietErrors quiet;
    const Owned<STACK_OF(X509), free_stack> others(sk_X509_new_null());
    for (const Certificate& one : chain) sk_X509_push(others.get(), one.get());
    const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
    CHECK(X509_STORE_CTX_init(check.get(), store_.get(), chain.front().get(), others.get()) == 1);
    X509_STORE_CTX_set_time(check.get(), 0, now / 1000);
    if (X509_verify_cert(check.get()) != 1)
        return absl::UnauthenticatedError(verification_error(check.get(), *chain.front()));
    std::vector<Certificate> path;
    const auto* found = X509_STORE_CTX_get0_chain(check.get());
    for (int i = 0; i < sk_X509_num(found); ++i) path.push_back(share(*sk_X509_value(found, i)));
    if (revoked_ != nullptr) RETURN_IF_ERROR(revoked_->check(path));
    return path;
}

}  // namespace identity
