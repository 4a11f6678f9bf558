#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/kafka/messages/fetch.h"

namespace links {

/// Where a partition is fetched. The epochs are the source's; -1: not checked.
struct FetchFrom {
    base::Offset offset = 0;
    base::LeaderEpoch current_epoch = -1;
    base::LeaderEpoch last_fetched_epoch = -1;

    bool operator==(const FetchFrom&) const = default;
};

/// One partition's part of a response.
struct Fetched {
    kafka::ErrorCode error = kafka::ErrorCode::none;
    base::Offset high_watermark = -1;
    base::Offset log_start = -1;
    /// Set if the source lacks records before the fetch offset: at the latest from here on.
    std::optional<base::Offset> diverges_at = {};
    base::View records = {};
    /// No partition got records, so no size limit withheld this one's.
    bool empty_response = false;
};

/// The client's side of a fetch session (KIP-227) with one broker: requests name only the
/// partitions that changed, and responses are completed from the earlier ones. One request may be
/// in flight.
class FetchSession {
  public:
    static constexpr int32_t partition_max_bytes = 4 << 20;

    struct Wanted {
        base::TopicPartition id;  // in this cluster
        std::string_view topic;
        base::TopicId source_topic_id;  // zero if the source has none
        FetchFrom from;
    };

    /// With `incremental` false, each request is complete, and the source keeps no session.
    explicit FetchSession(bool incremental = true) : incremental_(incremental) {}

    /// `wanted` is sorted by id. The caller sets the limits of time and size.
    kafka::FetchRequest request(std::span<const Wanted> wanted);
    /// The versions that can express that request.
    kafka::Versions versions() const;
    /// Returns a result for each wanted partition; nullopt where the response says nothing. They
    /// refer to its records. An error of the whole response becomes that of each partition.
    std::vector<std::optional<Fetched>> receive(const kafka::FetchResponse&);
    /// Makes the next request a complete one. Call it if a request got no response.
    void reset() { epoch_ = 0; }

  private:
    struct Entry {
        base::TopicPartition id;
        FetchFrom from;
        base::Offset high_watermark = -1;  // as the source last sent them
        base::Offset log_start = -1;
    };
    struct Topic {
        std::string name;
        base::TopicId source_id;
    };

    bool knows_topics(std::span<const Wanted>) const;
    void start_over(std::span<const Wanted>);
    void forget(const Entry&, kafka::FetchRequest&) const;
    /// Null if it is not in the session.
    Entry* find(const kafka::FetchResponse::FetchableTopicResponse&, base::PartitionIndex);

    const bool incremental_;
    int32_t id_ = 0;
    int32_t epoch_ = 0;           // of the next request, or the one in flight; 0: a complete one
    std::vector<Entry> entries_;  // sorted by id
    // All topics since the last complete request, by their ids in this cluster.
    std::map<base::TopicId, Topic> topics_;
    std::map<std::string, base::TopicId> by_name_;
    std::map<base::TopicId, base::TopicId> by_source_id_;
};

}  // namespace links
