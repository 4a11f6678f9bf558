#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/status.h"
#include "common/base/time.h"

namespace cli {

/// A delegation token. Principals have the form "User:ann".
struct DelegationToken {
    std::string id;
    std::string secret;  // its holder logs in as the owner
    std::string owner;
    std::string requester;
    std::vector<std::string> renewers;
    base::TimestampMs issued = 0;
    base::TimestampMs expires = 0;
    base::TimestampMs max_expiry = 0;  // it can't be renewed past this time
};

/// An empty `owner` means this client's user. `lifetime_ms` is the maximum lifetime; 0 means the
/// brokers' limit.
base::Result<DelegationToken> create_token(KafkaClient& client, const std::string& owner,
                                           const std::vector<std::string>& renewers,
                                           int64_t lifetime_ms);
/// The tokens visible to this client, with their secrets, sorted by id. An empty `owner` means all.
base::Result<std::vector<DelegationToken>> find_tokens(KafkaClient& client,
                                                       const std::string& owner);
/// Returns the new expiry time. `period_ms` counts from now; 0 means the brokers' limit.
base::Result<base::TimestampMs> renew_token(KafkaClient& client, const DelegationToken& token,
                                            int64_t period_ms);
/// `period_ms` counts from now; a negative value deletes the token immediately.
base::Result<base::TimestampMs> expire_token(KafkaClient& client, const DelegationToken& token,
                                             int64_t period_ms);

}  // namespace cli
