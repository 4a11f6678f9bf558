#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/status.h"
#include "cli/client/kafka_client.h"
#include "security/identity/crypto.h"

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

/// Sends the password only salted and hashed, in the form that the cluster stores.
base::Status set_password(KafkaClient& client, const std::string& user, identity::Hash hash,
                          const std::string& password);
base::Status remove_credentials(KafkaClient& client, const ScramUser& user);

}  // namespace cli
