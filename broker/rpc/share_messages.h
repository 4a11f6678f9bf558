#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "broker/rpc/replies.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"

/// The messages of the ShareConsume call. Pure.
namespace broker::rpc {

struct Acknowledgement {
    /// Kafka's values. Only the broker acknowledges gaps.
    enum class Type : int8_t { gap = 0, accept = 1, release = 2, reject = 3, renew = 4 };

    std::string topic;
    base::PartitionIndex partition = 0;
    base::Offset first = 0;
    base::Offset last = 0;  // inclusive
    Type type = Type::accept;

    bool operator==(const Acknowledgement&) const = default;
};

struct ShareConsumeRequest {
    std::string group;
    std::vector<std::string> topics;
    std::vector<Acknowledgement> acknowledgements;
    int32_t max_records = 0;
    std::chrono::milliseconds max_wait{0};
};
/// Fails with kInvalidArgument if the message is malformed or invalid. Only the `first` request of
/// a call needs a group and topics.
base::Result<ShareConsumeRequest> read_share_consume(base::View message, bool first);

/// Records that are locked for a member, and not yet sent to its client.
struct Acquired {
    struct Range {
        base::Offset first = 0;
        base::Offset last = 0;  // inclusive
        int32_t delivery_count = 0;
    };
    struct Partition {
        std::string topic;
        base::PartitionIndex index = 0;
        base::View batches;        // in `memory`; they may have other records too
        std::deque<Range> ranges;  // ascending
    };

    base::Slice memory;
    std::deque<Partition> partitions;
    int32_t lock_timeout_ms = 0;
    /// Locked offsets that turned out to have no record: it was compacted away, or is a marker.
    std::vector<Acknowledgement> gaps;
};

/// Takes records out of `acquired`, at least one if there is any, and returns them as the
/// `acquired` fields of a reply. Fails only if it has taken none: with kResourceExhausted if the
/// next batch needs more room, otherwise because that batch is corrupt. May decompress.
base::Result<base::Bytes> take_records(Acquired& acquired, int32_t max_records, const RenderRoom&);

/// A ShareConsumeReply without its records.
struct ShareReplyHead {
    kafka::Error error;
    std::vector<kafka::Error> results;  // by acknowledgement
    int32_t lock_timeout_ms = 0;
};
base::Bytes encode(const ShareReplyHead&);

}  // namespace broker::rpc
