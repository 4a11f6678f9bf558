#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/catch_up.h"
#include "cli/partitions/moves.h"
#include "common/base/status.h"

namespace cli {

/// What brokers have on their disks. Each is asked once, when something of it is wanted; one that
/// can't be asked tells nothing.
class DisksOfBrokers {
  public:
    explicit DisksOfBrokers(KafkaClient& client) : client_(client) {}

    /// Bytes of a replica; nothing: there is none, or it doesn't tell.
    std::optional<int64_t> size(int32_t broker, const std::string& topic, int32_t partition);
    /// On all of its disks.
    std::optional<int64_t> free_bytes(int32_t broker);

  private:
    struct Disks {
        std::map<std::pair<std::string, int32_t>, int64_t> sizes;
        std::optional<int64_t> free_bytes;
    };
    const Disks& of(int32_t broker);

    KafkaClient& client_;
    std::map<int32_t, Disks> known_;
};

/// kFailedPrecondition: a broker would get more than its disks have left.
base::Status check_room(KafkaClient&, const Moves&, const kafka::MetadataResponse&);

/// Reads the sizes of the logs. If much is missing, it does so again a second later, for the rate.
std::vector<CatchUp> measure_catch_ups(KafkaClient&, const kafka::MetadataResponse&);

}  // namespace cli
