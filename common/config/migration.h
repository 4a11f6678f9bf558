#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace config {

/// What becomes of one line of a Kafka broker's configuration.
struct MigratedKey {
    enum class Fate : uint8_t {
        used,     // as it is
        changed,  // to what `why` says
        ignored,  // nothing is lost without it
        refused,  // no node starts with it, until somebody has decided what `why` asks
    };
    std::string key;
    int line = 0;
    Fate fate = Fate::used;
    std::string why;  // empty: used
};

struct Migration {
    std::vector<MigratedKey> keys;   // in the order of lines
    std::vector<std::string> to_do;  // what the file lacks here
    /// The configuration to start from, with its secrets. What was refused is still in it, with the
    /// reason, so that it is not forgotten.
    std::string text;
    std::string shown;  // the same for people and logs: without secrets
};

/// `text` is a server.properties of Kafka, with or without ZooKeeper. kInvalidArgument with the
/// line if it can't be read at all.
base::Result<Migration> migrate(std::string_view text);

}  // namespace config
