#pragma once
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/config/group_settings.h"
#include "common/kafka/errors.h"
#include "services/share/partition/events.h"
#include "storage/log.h"

namespace io {
class Shard;
}

namespace share {

struct DeadLetterRequest {
    Key key;
    std::string topic;                 // the dead-letter topic
    std::vector<DeadLetters> letters;  // ascending, at least one
    /// The log from the first letter on. Without slices, keys and values are not copied.
    storage::LogRead source = {};
};

/// A share partition whose start offset can't advance, as its dead letters can't be written.
struct BlockedPartition {
    Key key;
    kafka::ErrorCode error = kafka::ErrorCode::none;
    std::string cause;  // for people; printable

    bool operator==(const BlockedPartition&) const = default;
};

/// The services of the broker that share partitions use, each on its own shard.
class Environment {
  public:
    virtual ~Environment() = default;

    virtual config::ShareGroupSettings settings(const io::Shard&, const std::string& group) = 0;
    /// Writes the first letters with acks=all. `done` gets the offset after the last of them. It
    /// runs on the shard, never inside the call.
    virtual void write_dead_letters(io::Shard&, DeadLetterRequest,
                                    base::Function<void(kafka::Outcome<base::Offset>)> done) = 0;
    /// Replaces the shard's previous report.
    virtual void report_blocked(const io::Shard&, const std::vector<BlockedPartition>&) = 0;
};

}  // namespace share
