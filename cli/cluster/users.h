#pragma once
#include <optional>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/user_dump.h"
#include "common/base/status.h"
#include "common/security/identity/crypto.h"

namespace cli {

/// A user with SCRAM credentials.
struct ScramUser {
    struct Credential {
        std::string mechanism;  // "SCRAM-SHA-256"
        int32_t iterations = 0;
    };
    std::string name;
    std::vector<Credential> credentials;
};
base::Result<std::vector<ScramUser>> list_scram_users(KafkaClient& client);

/// "SCRAM-SHA-256"
std::string mechanism_name(identity::Hash);

/// Sends the password only salted and hashed, in the form that the cluster stores.
base::Status set_password(KafkaClient& client, const std::string& user, identity::Hash hash,
                          const std::string& password);
/// Creates or replaces credentials that another cluster has stored. Only Moldau accepts them.
base::Status store_credentials(KafkaClient& client, const StoredCredentials&);
base::Status remove_credentials(KafkaClient& client, const ScramUser& user);

}  // namespace cli
