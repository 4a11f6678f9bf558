// The records of __consumer_offsets, in Kafka's own formats: a 16-bit version (for keys, of what
// kind the record is), then the message.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/base/uuid.h"
#include "services/groups/consumer_records.h"
#include "services/groups/effects.h"
#include "services/groups/share_records.h"
#include "services/groups/streams_records.h"

namespace groups {

/// Key versions 0 and 1: a group's position in one partition.
struct OffsetKey {
    std::string group;
    std::string topic;
    int32_t partition = 0;

    auto operator<=>(const OffsetKey&) const = default;
};

struct OffsetCommitValue {
    int64_t offset = 0;
    int32_t leader_epoch = -1;
    std::string metadata;
    base::TimestampMs commit_timestamp = -1;
    base::TimestampMs expire_timestamp = -1;  // as the client asked; -1: by the broker's retention
    base::Uuid topic_id;                      // zero: not known

    bool operator==(const OffsetCommitValue&) const = default;
};

/// Key version 2: a group of the classic protocol.
struct GroupKey {
    std::string group;

    auto operator<=>(const GroupKey&) const = default;
};

struct GroupMetadataValue {
    struct Member {
        std::string member_id;
        std::optional<std::string> group_instance_id;
        std::string client_id;
        std::string client_host;
        int32_t rebalance_timeout = -1;
        int32_t session_timeout = 0;
        base::Bytes subscription;
        base::Bytes assignment;

        bool operator==(const Member&) const = default;
    };

    std::string protocol_type;
    int32_t generation = 0;
    std::optional<std::string> protocol;
    std::optional<std::string> leader;
    base::TimestampMs current_state_timestamp = -1;
    std::vector<Member> members;  // none: an empty group

    bool operator==(const GroupMetadataValue&) const = default;
};

/// What a record says. No value: a tombstone.
struct OffsetRecord {
    OffsetKey key;
    std::optional<OffsetCommitValue> value;
    base::ProducerId producer{-1};  // in whose transaction, as its batch says; -1: in none
};
struct GroupRecord {
    GroupKey key;
    std::optional<GroupMetadataValue> value;
};
/// A type that is not supported, such as one of a later release.
struct ForeignRecord {
    int16_t kind = 0;
};
/// The marker that ends a producer's transaction, which is a batch of its own.
struct TransactionEnd {
    base::ProducerId producer{-1};
    bool committed = false;  // else aborted
};
using AnyRecord =
    std::variant<OffsetRecord, GroupRecord, consumer::ConsumerRecord, share::ShareRecord,
                 streams::StreamsRecord, ForeignRecord, TransactionEnd>;

/// As Kafka 4 writes them: key 1 with value 4 (1 where the client asked for a retention of its
/// own), key 2 with value 3.
Record to_record(const OffsetKey&, const OffsetCommitValue&);
Record to_record(const std::string& group, const GroupMetadataValue&);
Record tombstone(const OffsetKey&);
Record tombstone(const std::string& group);

/// Reads every version that Kafka reads, but for markers. kInvalidArgument, with what is wrong, for
/// anything else.
base::Result<AnyRecord> parse(base::View key, std::optional<base::View> value);

}  // namespace groups
