#pragma once
#include <cstdint>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Reports a broker's disk usage and traffic to the balancer. Specific to Moldau: only nodes send
/// it, from metadata.version 9 on.
struct ReportLoadRequest {
    static constexpr Api api = api_of(ApiKey::report_load);

    struct PartitionData {
        base::Uuid topic_id;
        int32_t partition_index = 0;
        int64_t bytes = 0;
        int64_t bytes_in_per_second = 0;   // appended
        int64_t bytes_out_per_second = 0;  // read by consumers

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partition_index", m.partition_index);
            f("bytes", m.bytes);
            f("bytes_in_per_second", m.bytes_in_per_second);
            f("bytes_out_per_second", m.bytes_out_per_second);
        }
        bool operator==(const PartitionData&) const = default;
    };

    int32_t broker_id = 0;
    int64_t broker_epoch = -1;
    /// These cover each file system that takes new replicas once. They are -1 if unknown.
    int64_t disk_total_bytes = -1;
    int64_t disk_free_bytes = -1;
    bool cordoned = false;                  // no log directory takes new replicas
    std::vector<PartitionData> partitions;  // omits empty, idle replicas
    /// Deleted topics whose space this broker needs. From metadata.version 13 on.
    std::vector<base::Uuid> topics_to_erase;

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("broker_epoch", m.broker_epoch);
        f("disk_total_bytes", m.disk_total_bytes);
        f("disk_free_bytes", m.disk_free_bytes);
        f("cordoned", m.cordoned);
        f("partitions", m.partitions);
        f.tag(0, "topics_to_erase", m.topics_to_erase, since(0));
    }
    bool operator==(const ReportLoadRequest&) const = default;
};

struct ReportLoadResponse {
    static constexpr Api api = api_of(ApiKey::report_load);

    ErrorCode error_code = ErrorCode::none;

    static void fields(auto& m, auto& f) { f("error_code", m.error_code); }
    bool operator==(const ReportLoadResponse&) const = default;
};

}  // namespace kafka
