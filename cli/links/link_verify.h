#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/links/link_requests.h"

namespace cli {

/// The offsets that are compared at each end of a partition, unless all are.
inline constexpr int64_t verified_sample = 1000;

struct LinkVerification {
    struct Topic {
        std::string name;
        int64_t partitions = 0;
        int64_t equal = 0;      // records and markers
        int64_t compacted = 0;  // records that only one side still has
        int64_t behind = 0;     // offsets that are still to be copied
        int64_t differences = 0;
    };
    std::vector<Topic> topics;
    int64_t groups = 0;  // that have offsets in these topics at the source
    std::vector<std::string> differences;
    std::vector<std::string> notes;
};

struct VerifyOptions {
    Common common;           // its timeout limits each step
    bool whole_link = true;  // the description has all topics, so any other one is missing
    bool all_records = false;
};

/// Reads both clusters as a client, and compares topics, their options, records, groups'
/// offsets, and for a whole link its ACLs and quotas. Shows its progress.
base::Result<LinkVerification> verify_link(KafkaClient& source, KafkaClient& copy,
                                           const DescribedLink&, const VerifyOptions&);

}  // namespace cli
