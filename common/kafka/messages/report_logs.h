#pragma once
#include <cstdint>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Reports the state of a broker's replica logs to the controller. Specific to Moldau: only nodes
/// send it, from metadata.version 7 on.
struct ReportLogsRequest {
    static constexpr Api api = api_of(ApiKey::report_logs);

    enum Kind : int8_t {
        contents = 0,    // the log is usable; the other fields describe it
        offline = 1,     // it can't be opened, or has failed
        incomplete = 2,  // it may lack committed records, though the replica is in the ISR or ELR
    };

    struct EpochData {
        int32_t leader_epoch = 0;
        int64_t end_offset = 0;

        static void fields(auto& m, auto& f) {
            f("leader_epoch", m.leader_epoch);
            f("end_offset", m.end_offset);
        }
        bool operator==(const EpochData&) const = default;
    };

    struct PartitionData {
        base::Uuid topic_id;
        int32_t partition_index = 0;
        int32_t leader_epoch = 0;  // of the partition, when the report was made
        int8_t kind = contents;
        int64_t start_offset = 0;
        int64_t end_offset = 0;
        std::vector<EpochData> epochs;  // newest first
        bool intact = true;             // no sign that synced records are missing
        bool durable = true;            // write.caching is off
        bool corrupt = false;           // a segment awaits repair

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partition_index", m.partition_index);
            f("leader_epoch", m.leader_epoch);
            f("kind", m.kind);
            f("start_offset", m.start_offset);
            f("end_offset", m.end_offset);
            f("epochs", m.epochs);
            f("intact", m.intact);
            f("durable", m.durable);
            f("corrupt", m.corrupt);
        }
        bool operator==(const PartitionData&) const = default;
    };

    int32_t broker_id = 0;
    int64_t broker_epoch = -1;
    std::vector<PartitionData> partitions;

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("broker_epoch", m.broker_epoch);
        f("partitions", m.partitions);
    }
    bool operator==(const ReportLogsRequest&) const = default;
};

/// The outcome for each partition arrives through the metadata log.
struct ReportLogsResponse {
    static constexpr Api api = api_of(ApiKey::report_logs);

    ErrorCode error_code = ErrorCode::none;

    static void fields(auto& m, auto& f) { f("error_code", m.error_code); }
    bool operator==(const ReportLogsResponse&) const = default;
};

}  // namespace kafka
