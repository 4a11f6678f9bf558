#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/security/identity/scram.h"

namespace cli {

/// The stored credentials of users, by name and mechanism.
using StoredCredentials =
    std::map<std::pair<std::string, identity::Hash>, identity::ScramCredential>;

/// Finds the SCRAM credentials in the output of one of Kafka's tools:
///
///     kafka-dump-log.sh --cluster-metadata-decoder --files …    snapshots and segments, in any
///     order kafka-configs.sh --zookeeper … --describe --entity-type users
///
/// Errors are kInvalidArgument. They name the line, and never contain a key.
class UserDump {
  public:
    base::Status add_line(std::string_view);
    /// The credentials as of the dump's end. Fails if a part of the log is missing, as that could
    /// bring back a deleted user or an old password.
    base::Result<StoredCredentials> credentials() const;

  private:
    struct Change {
        int64_t offset = 0;
        StoredCredentials::key_type key;
        std::optional<identity::ScramCredential> credential;  // nullopt: removed
    };

    base::Status add_record(std::string_view prefix, std::string_view json);
    base::Status add_zookeeper_user(std::string_view line);
    base::Status malformed(const std::string& what) const;

    int64_t line_ = 0;
    std::optional<int64_t> snapshot_;  // the end offset of the one that the lines are from
    std::map<int64_t, std::vector<Change>> snapshots_;  // by end offset
    std::vector<Change> log_;
    std::map<int64_t, int64_t> segments_;  // start offset → end offset
    std::optional<int64_t> segment_;       // the start offset of the one that the lines are from
    bool has_records_ = false;
};

}  // namespace cli
