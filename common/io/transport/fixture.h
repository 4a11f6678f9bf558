#pragma once
// A certificate authority for connection tests.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/io/shard.h"
#include "common/io/transport/security.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/issuer.h"
#include "common/security/identity/subject.h"

namespace transport {

class Authority {
  public:
    explicit Authority(const std::string& name = "a cluster")
        : identity_(identity::make_authority(name, {from(0), 1000})) {}

    std::string trusted() const { return identity::to_pem(identity_.chain); }
    /// Keys for loopback, valid for 30 days starting `since_days` ago.
    Keys keys(const std::string& name, int since_days = 0,
              const std::vector<std::string>& hosts = {"localhost", "127.0.0.1"}) const {
        const auto made = identity::issue(identity_, {name, hosts}, {from(since_days), 30});
        CHECK(made.ok()) << made.status();
        return {identity::to_pem(*made->key), identity::to_pem(made->chain), trusted()};
    }
    /// A revocation list that contains the certificate of `keys`.
    std::shared_ptr<const identity::RevocationList> revoking(const Keys& keys) const {
        const auto chain = identity::read_trusted({"keys", keys.certificates}, std::nullopt, 0);
        const std::string crl =
            identity::make_crl(identity_, {identity::serial_of(*chain->front())}, from(0));
        return std::make_shared<const identity::RevocationList>(
            *identity::RevocationList::parse({"crl", crl}, identity_.chain));
    }
    /// A Security with keys from this authority. Super users have the form "User:CN=...".
    std::shared_ptr<Security> security(const std::string& name,
                                       std::set<std::string, std::less<>> super_users = {}) const {
        return secure(keys(name), std::move(super_users));
    }
    static std::shared_ptr<Security> secure(Keys keys,
                                            std::set<std::string, std::less<>> super_users = {},
                                            bool check_names = true) {
        return secure(std::move(keys),
                      {.super_users = std::move(super_users), .check_names = check_names});
    }
    static std::shared_ptr<Security> secure(Keys keys, Security::Settings settings) {
        settings.principal_of = [](const X509& certificate) {
            return "User:" + identity::subject_of(certificate);
        };
        auto made = Security::make(std::move(settings), std::move(keys));
        CHECK(made.ok()) << made.status();
        return *std::move(made);
    }

  private:
    /// Starts an hour early, to allow for clock skew.
    static base::TimestampMs from(int since_days) {
        return io::wall_clock() - 3'600'000 - since_days * int64_t{86'400'000};
    }

    identity::Identity identity_;
};

}  // namespace transport
