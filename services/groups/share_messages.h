// The requests to share groups that are not Kafka's own messages, and their results.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/share_group_heartbeat.h"
#include "services/groups/partition_set.h"

namespace groups::share {

/// A change of the state of share partitions, which their share coordinators keep. A group hands it
/// out once its intent is committed. The caller carries it out, sets each partition's error, and
/// reports it with finish_state_call().
struct StateCall {
    enum class Kind : uint8_t { initialize, remove };
    struct Partition {
        base::TopicPartition partition;
        base::Offset start_offset = -1;  // -1: by share.auto.offset.reset
        kafka::ErrorCode error = kafka::ErrorCode::none;
    };

    std::string group_id;
    kafka::ErrorCode error_code = kafka::ErrorCode::none;  // of the group's coordinator
    std::optional<std::string> error_message;
    Kind kind = Kind::initialize;
    /// The group epoch, which each call raises. It becomes the state epoch of the partitions, so a
    /// delayed call can't undo a later one.
    int32_t epoch = 0;
    std::vector<Partition> partitions;  // ascending

    static StateCall rejected(kafka::ErrorCode error, std::optional<std::string> message = {}) {
        return {.error_code = error, .error_message = std::move(message)};
    }
    /// Whether there is something to carry out.
    bool is_due() const { return error_code == kafka::ErrorCode::none && !partitions.empty(); }
};

struct HeartbeatResult {
    kafka::ShareGroupHeartbeatResponse response;
    StateCall call;  // the response does not wait for it

    static HeartbeatResult rejected(kafka::ErrorCode error,
                                    std::optional<std::string> message = {}) {
        return {.response = {.error_code = error, .error_message = std::move(message)}};
    }
};

/// Sets the start offsets of a group without members, and creates the group if necessary.
struct OffsetsChange {
    std::string group_id;
    std::vector<StateCall::Partition> partitions;  // ascending, without duplicates
};

/// Deletes the state of topics in a group without members.
struct OffsetsDeletion {
    std::string group_id;
    std::optional<std::vector<base::TopicId>> topics;  // nullopt: all
};

/// The partitions in which a group has state.
struct InitializedPartitions {
    kafka::ErrorCode error_code = kafka::ErrorCode::none;
    PartitionSet partitions;
};

}  // namespace groups::share
