#pragma once
#include <cstdint>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// A partition in which a share group can't advance. Specific to Moldau.
struct BlockedQueue {
    static constexpr const char* advice =
        "Repair the dead-letter topic, and the queue continues by itself. To skip the messages "
        "instead: moldau group config GROUP --delete errors.deadletterqueue.topic.name";

    std::string group;  // printable
    std::string topic;
    int32_t partition = 0;
    std::string cause;  // as "dead letters can't be written to dlq.jobs: INVALID_RECORD"

    static void fields(auto& m, auto& f) {
        f("group", m.group);
        f("topic", m.topic);
        f("partition", m.partition);
        f("cause", m.cause);
    }
    bool operator==(const BlockedQueue&) const = default;
};

}  // namespace kafka
