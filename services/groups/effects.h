#pragma once
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "common/kafka/group_type.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"
#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/heartbeat.h"
#include "common/kafka/messages/join_group.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_delete.h"
#include "common/kafka/messages/sync_group.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "common/kafka/records/markers.h"
#include "services/groups/share_messages.h"
#include "services/groups/streams_messages.h"

namespace groups {

/// Names a request that waits for its answer; the shell keeps the callback. 0: none.
using RequestId = uint64_t;
/// Names records on their way to the log; the shell reports back with Groups::persisted.
using WriteId = uint64_t;

/// Both clocks, as told by the shell: deadlines use the first, records the second.
struct Now {
    base::InstantMs instant = 0;
    base::TimestampMs wall = 0;
    bool is_short_of_memory = false;  // a request that would create a group has to retry
};

/// The alarm of a group that has no deadline.
inline constexpr base::InstantMs no_alarm = std::numeric_limits<base::InstantMs>::max();

/// Whether a client may describe the topic. It may be called later, on any shard. Null: every
/// topic.
using TopicFilter = std::function<bool(std::string_view topic)>;

/// Who sent a join or a heartbeat, and the unique part of the member id to give out, drawn by the
/// shell.
struct Caller {
    RequestId request = 0;
    int16_t version = 0;
    std::string client_id;
    std::string client_host;
    std::string member_suffix;
    TopicFilter may_describe = nullptr;
};

/// A record of __consumer_offsets; no value: a tombstone.
struct Record {
    base::Bytes key;
    std::optional<base::Bytes> value;

    bool operator==(const Record&) const = default;
};

/// An upper bound on the bytes that the records take in a batch.
size_t size_of(const std::vector<Record>&);

/// A producer with a transaction open.
struct Producer {
    base::ProducerId id{-1};  // -1: none
    int16_t epoch = -1;

    bool operator==(const Producer&) const = default;
};

/// The end of a transaction, and the version of transactions by whose rules it is refused.
struct Marker {
    kafka::TransactionMarker marker;
    int16_t transaction_version = 0;
};

/// Records that must be in the log together, in this order after all earlier writes; or a marker.
struct Write {
    WriteId id = 0;
    std::vector<Record> records;
    Producer producer = {};  // whose transaction the records belong to
    std::optional<Marker> marker = {};
};

struct Answer {
    using Body =
        std::variant<kafka::JoinGroupResponse, kafka::SyncGroupResponse, kafka::HeartbeatResponse,
                     kafka::LeaveGroupResponse, kafka::OffsetCommitResponse,
                     kafka::TxnOffsetCommitResponse, kafka::OffsetDeleteResponse,
                     kafka::DeleteGroupsResponse, kafka::ConsumerGroupHeartbeatResponse,
                     share::HeartbeatResult, share::StateCall, streams::HeartbeatResult,
                     kafka::ErrorCode>;  // the last: of a marker
    RequestId to = 0;
    Body body;
};

using kafka::GroupType;

/// A step of a group's rebalance, for the log.
struct GroupEvent {
    enum Kind : uint8_t { preparing_rebalance, stable, empty, converted, too_large } kind = empty;
    std::string group;
    int32_t generation = 0;  // or the group epoch; while a classic group prepares, the old one
    size_t members = 0;
    std::string reason = {};  // why it rebalances, or why a stable group has no assignment
    GroupType type = GroupType::classic;

    bool operator==(const GroupEvent&) const = default;
};

/// What shall come of one event. An answer that promises durability is not here: it leaves with the
/// call to Groups::persisted that reports its write.
struct Effects {
    std::vector<Answer> answers;
    std::vector<Write> writes;
    std::vector<GroupEvent> events;
};

/// Adds `more` at the end.
void append(Effects& to, Effects more);

/// Records that a group has applied to itself, and that must reach the log together.
struct Changes {
    std::vector<Record> records;
    std::vector<Record> previous;  // the records that they replace, to undo them
};

/// One event being handled.
class Turn {
  public:
    Turn(Now now, WriteId& last_write) : now(now), last_write_(last_write) {}

    void answer(RequestId to, Answer::Body body);
    WriteId write(std::vector<Record> records, Producer in_transaction_of = {});
    WriteId write(const Marker&);
    /// Reports a record that the group has applied; see Groups::stage().
    void change(Record record, Record previous);
    /// The same for a key that had no value.
    void change(Record);

    const Now now;
    Effects effects;
    Changes changes;
    bool exhausted = false;  // it has done as much work as one event loop iteration may

  private:
    WriteId& last_write_;
};

/// What a request gets when records could not be written: Kafka's table.
kafka::ErrorCode answer_for_failed_write(kafka::ErrorCode);

}  // namespace groups
