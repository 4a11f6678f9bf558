#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/link_states.h"
#include "common/kafka/messages/link_status.h"
#include "common/kafka/wire.h"

namespace kafka {

/// Reports on the copied partitions that a broker leads. Specific to Moldau: only nodes send it,
/// from metadata.version 12 on. A row with a stale leader epoch or state epoch is ignored. The
/// outcome of an event arrives through the metadata log: repeat it until it does.
struct ReportCopiesRequest {
    static constexpr Api api = api_of(ApiKey::report_copies);

    enum class Kind : int8_t {
        failed,   // copying or draining: with `failure`, `offset` and `message`
        stopped,  // stopping: the copied records end at `offset`; they and the aborts are committed
        began_empty,  // copying or draining, from metadata.version 13 on: both logs end at 0
    };

    struct Event {
        base::Uuid topic_id;
        int32_t partition_index = 0;
        int32_t leader_epoch = 0;
        int32_t state_epoch = 0;  // metadata::Copy::epoch
        Kind kind = Kind::failed;
        int64_t offset = -1;
        base::CopyFailure failure = base::CopyFailure::none;
        std::string message;
        int64_t source_end = -1;               // stopped: the last that the leader knows
        std::vector<OpenTransaction> aborted;  // stopped

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partition_index", m.partition_index);
            f("leader_epoch", m.leader_epoch);
            f("state_epoch", m.state_epoch);
            f("kind", m.kind);
            f("offset", m.offset);
            f("failure", m.failure);
            f("message", m.message);
            f("source_end", m.source_end);
            f("aborted", m.aborted);
        }
        bool operator==(const Event&) const = default;
    };

    /// Replaces the partition's last report. Only the leader epoch fences it.
    struct Progress {
        base::Uuid topic_id;
        int32_t partition_index = 0;
        int32_t leader_epoch = 0;
        CopyProgress progress;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partition_index", m.partition_index);
            f("leader_epoch", m.leader_epoch);
            f("progress", m.progress);
        }
        bool operator==(const Progress&) const = default;
    };

    int32_t broker_id = 0;
    int64_t broker_epoch = -1;
    std::vector<Event> events;
    std::vector<Progress> progress;

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("broker_epoch", m.broker_epoch);
        f("events", m.events);
        f("progress", m.progress);
    }
    bool operator==(const ReportCopiesRequest&) const = default;
};

struct ReportCopiesResponse {
    static constexpr Api api = api_of(ApiKey::report_copies);

    ErrorCode error_code = ErrorCode::none;

    static void fields(auto& m, auto& f) { f("error_code", m.error_code); }
    bool operator==(const ReportCopiesResponse&) const = default;
};

}  // namespace kafka
