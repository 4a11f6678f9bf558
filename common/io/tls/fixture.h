#pragma once
// Helpers shared by the session and stream tests.
#include <gmock/gmock.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <utility>

#include "common/io/tls/context.h"
#include "common/security/identity/key_fixture.h"

namespace io::tls {

/// A key with a self-signed certificate that is valid whenever the tests run.
struct Party {
    explicit Party(const std::string& name, const std::string& alternative_names = "")
        : identity(make_identity(name, alternative_names)) {}

    identity::Certificate certificate() const {
        return identity::Certificate(X509_dup(identity.chain.front().get()));
    }

    identity::Identity identity;

  private:
    static identity::Identity make_identity(const std::string& name,
                                            const std::string& alternative_names) {
        constexpr int64_t long_time = 10'000 * identity::kDay;
        identity::Pair pair = identity::make_pair({.common_name = name,
                                                   .from = -long_time,
                                                   .to = long_time,
                                                   .alternative_names = alternative_names});
        identity::Identity identity{std::move(pair.key), {}};
        identity.chain.push_back(std::move(pair.certificate));
        return identity;
    }
};

inline std::shared_ptr<const Context> make_context(const Config& config) {
    auto context = Context::make(config);
    EXPECT_TRUE(context.ok()) << context.status();
    return *std::move(context);
}

inline std::shared_ptr<const Context> server_context(const Party& server) {
    Config config;
    config.identity = &server.identity;
    return make_context(config);
}

/// The configuration of a client that trusts only `server`.
inline Config client_config_for(const Party& server) {
    Config config;
    config.trusted.push_back(server.certificate());
    return config;
}

}  // namespace io::tls
