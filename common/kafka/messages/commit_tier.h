#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/tier.h"
#include "common/kafka/wire.h"

namespace kafka {

/// A leader's proposal for the tier of its partition. Specific to Moldau: only nodes send it, from
/// metadata.version 13 on.
struct CommitTierRequest {
    static constexpr Api api = api_of(ApiKey::commit_tier);
    /// As `partition_index`, reports that the objects of a removed topic are deleted.
    static constexpr int32_t topic_removed = -1;

    int32_t broker_id = 0;
    base::Uuid topic_id;
    int32_t partition_index = 0;
    int32_t leader_epoch = 0;
    base::Tier tier;

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("topic_id", m.topic_id);
        f("partition_index", m.partition_index);
        f("leader_epoch", m.leader_epoch);
        f("version", m.tier.version);
        f("start_offset", m.tier.start);
        f("end_offset", m.tier.end);
        f("last_epoch", m.tier.last_epoch);
        f("bucket_id", m.tier.bucket_id);
        f("manifest", m.tier.manifest);
        f.tag(0, "source_bytes", m.tier.source_bytes, since(0));
    }
    bool operator==(const CommitTierRequest&) const = default;
};

struct CommitTierResponse {
    static constexpr Api api = api_of(ApiKey::commit_tier);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const CommitTierResponse&) const = default;
};

/// A broker's bucket and keys: see common/metadata/bucket.h. Specific to Moldau: only nodes send
/// it, from metadata.version 14 on.
struct ReportBucketRequest {
    static constexpr Api api = api_of(ApiKey::report_bucket);

    int32_t broker_id = 0;
    int64_t bucket_id = 0;
    std::vector<std::string> key_ids;
    bool is_claim = false;  // an operator has declared them to be the cluster's

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("bucket_id", m.bucket_id);
        f("key_ids", m.key_ids);
        f("is_claim", m.is_claim);
    }
    bool operator==(const ReportBucketRequest&) const = default;
};

struct ReportBucketResponse {
    static constexpr Api api = api_of(ApiKey::report_bucket);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = {};

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const ReportBucketResponse&) const = default;
};

}  // namespace kafka
