#include "cli/node/certificates.h"

#include <openssl/x509.h>

#include <array>
#include <filesystem>
#include <set>

#include "cli/terminal/files.h"
#include "common/base/text_file.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/revocation.h"
#include "common/security/identity/subject.h"

namespace cli {
namespace {

constexpr int32_t authority_days = 3650;
constexpr int32_t certificate_days = 730;

std::string pem_of(const identity::Identity& identity) {
    return identity::to_pem(*identity.key) + identity::to_pem(identity.chain);
}

}  // namespace

base::Result<identity::Identity> read_identity_file(const std::string& path,
                                                    base::TimestampMs now) {
    ASSIGN_OR_RETURN(std::string text, base::read_user_file(path));
    const std::array<identity::KeyText, 1> texts{identity::KeyText{path, std::move(text)}};
    return identity::read_identity(texts, {}, now);
}

base::Result<Authority> Authority::open(const std::string& directory, base::TimestampMs now) {
    const std::string path = key_path(directory);
    if (std::filesystem::exists(path)) {
        ASSIGN_OR_RETURN(identity::Identity self, read_identity_file(path, now));
        return Authority(std::move(self));
    }
    identity::Identity created =
        identity::make_authority("Moldau " + directory, {now, authority_days});
    RETURN_IF_ERROR(write_file(trust_path(directory), identity::to_pem(created.chain)));
    RETURN_IF_ERROR(write_file(path, pem_of(created), secret_mode));
    return Authority(std::move(created));
}

base::Status Authority::certify(const identity::Holder& holder, const std::string& path,
                                base::TimestampMs now) const {
    ASSIGN_OR_RETURN(const identity::Identity created,
                     identity::issue(self_, holder, {now, certificate_days}));
    return write_file(path, pem_of(created), secret_mode);
}

base::Result<bool> Authority::ensure_certified(const identity::Holder& holder,
                                               const std::string& path,
                                               base::TimestampMs now) const {
    const auto existing = read_identity_file(path, now);  // also fails if it has expired
    if (existing.ok()) {
        const auto valid = identity::valid_for(*existing->chain.front());
        if (now < valid.from + (valid.until - valid.from) / 2) return false;
    }
    RETURN_IF_ERROR(certify(holder, path, now));
    return true;
}

base::Result<size_t> Authority::revoke(const std::vector<identity::Certificate>& certificates,
                                       const std::string& path, base::TimestampMs now) const {
    const std::string name = identity::subject_of(*self_.chain.front());
    std::set<std::string> serials;
    if (std::filesystem::exists(path)) {
        ASSIGN_OR_RETURN(std::string text, base::read_user_file(path));
        ASSIGN_OR_RETURN(const auto list,
                         identity::RevocationList::parse({path, std::move(text)}, self_.chain));
        for (const auto& [issuer, revoked] : list.serials()) {
            if (issuer != name) {
                std::string message = path + " has the list of another authority, ";
                message += issuer + ", which would be lost: keep that in a file of its own";
                return base::precondition(message);
            }
            serials = revoked;
        }
    }
    for (const auto& certificate : certificates) {
        if (X509_cmp(certificate.get(), self_.chain.front().get()) == 0)
            return base::invalid(
                "an authority can't revoke itself: remove it from the trust stores");
        if (X509_verify(certificate.get(), self_.key.get()) != 1)
            return base::invalid("the certificate of " + identity::subject_of(*certificate) +
                                 " is not signed by " + name +
                                 ", and only its own authority can "
                                 "revoke it");
        serials.insert(identity::serial_of(*certificate));
    }
    RETURN_IF_ERROR(write_file(path, identity::make_crl(self_, serials, now)));
    return serials.size();
}

}  // namespace cli
