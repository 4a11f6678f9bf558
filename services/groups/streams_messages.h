#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/kafka/messages/streams_group_heartbeat.h"

namespace groups::streams {

struct HeartbeatResult {
    kafka::StreamsGroupHeartbeatResponse response;
    /// The caller creates these internal topics, with the rights of the client.
    std::vector<kafka::StreamsTopicInfo> missing_topics;

    static HeartbeatResult rejected(kafka::ErrorCode error,
                                    std::optional<std::string> message = {}) {
        return {.response = {.error_code = error, .error_message = std::move(message)}};
    }
};

}  // namespace groups::streams
