#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/pieces.h"
#include "base/status.h"
#include "base/uuid.h"
#include "kafka/errors.h"

/// The messages of proto/broker.proto, as far as a client has use for them. Pure. What is read
/// fails with kDataLoss where it makes no sense.
namespace client {

using base::Pieces;

struct ProduceTo {
    base::Uuid topic;
    int32_t partition = 0;
    int32_t timeout_ms = 0;
    std::string_view transactional_id = {};  // empty: the batch is in no transaction
};
/// A ProduceRequest up to its batch, which has that many bytes and is to follow.
base::Bytes produce_head(const ProduceTo&, size_t batch_bytes);
/// Adds a ProduceRequest, in these two parts, to one that is a bundle.
void add_to_bundle(base::Bytes& bundle, base::View head, base::View rest);
/// Requests in one bundle.
inline constexpr size_t most_bundled = 256;

struct ProduceReply {
    kafka::Error error;
    base::Offset base_offset = -1;
    int32_t leader = -1;  // -1: none is known
};
/// One message of a ProduceStream.
struct ProduceReplies {
    std::vector<ProduceReply> all;  // at least one
    bool takes_bundles = false;
};
base::Result<ProduceReplies> read_produce_replies(base::View);

struct FetchFrom {
    base::Uuid topic;
    int32_t partition = 0;
    base::Offset offset = 0;  // -2: the oldest; -1: the next to come
    size_t most_bytes = 1 << 20;
    bool committed = true;
};
/// A FetchStreamRequest for batches.
base::Bytes encode(const FetchFrom&);

struct AbortedTransaction {
    int64_t producer_id = -1;
    base::Offset first_offset = -1;
};
struct FetchReply {
    kafka::Error error;
    int32_t leader = -1;  // -1: none is known
    base::Offset next_offset = -1;
    Pieces batches;  // in the message
    std::vector<AbortedTransaction> aborted;
};
base::Result<FetchReply> read_fetch_reply(const Pieces& message);

/// Of one topic.
base::Bytes metadata_request(std::string_view topic, bool create);
struct Metadata {
    std::map<int32_t, std::string> brokers;  // HOST:PORT by id
    base::Uuid id;                           // of the topic
    kafka::Error error;                      // likewise
    std::vector<int32_t> leaders;            // of its partitions; -1: none
};
base::Result<Metadata> read_metadata(base::View);
/// Why there is no answer in it; ErrorCode::none: there is one.
kafka::Error first_error(const Metadata&);

/// An InitProducerIdRequest. Without an id it is for no transactions.
base::Bytes producer_request(std::string_view transactional_id = {}, int32_t timeout_ms = 0);
/// Whose transaction something belongs to.
struct TransactionOf {
    std::string_view transactional_id = {};  // empty: to none
    int64_t producer_id = -1;
    int16_t producer_epoch = -1;
};
/// An EndTransactionRequest.
base::Bytes end_request(const TransactionOf&, bool commit);
/// The answer to both.
struct ProducerId {
    kafka::Error error;
    int64_t id = -1;
    int16_t epoch = -1;
};
base::Result<ProducerId> read_producer_id(base::View);
kafka::Error first_error(const ProducerId&);

base::Bytes offset_request(std::string_view topic, int32_t partition, int64_t timestamp_ms,
                           bool committed);
struct OffsetAt {
    kafka::Error error;
    base::Offset offset = -1;  // -1: all records are older
};
base::Result<OffsetAt> read_offset(base::View);
kafka::Error first_error(const OffsetAt&);

struct GroupOffset {
    std::string topic;
    int32_t partition = 0;
    base::Offset offset = -1;  // -1: none is kept
    kafka::Error error = {};
};
/// Of a group whose partitions are divided among its members; none: an empty id.
struct Member {
    std::string id;
    int32_t generation = -1;
};
base::Bytes join_request(std::string_view group, const std::vector<std::string>& topics,
                         const Member&);
struct JoinReply {
    kafka::Error error;
    Member member;
    std::vector<GroupOffset> partitions;
    bool revoked = false;  // they are about to be divided again
};
base::Result<JoinReply> read_join_reply(base::View);
base::Bytes leave_request(std::string_view group, std::string_view member_id);

struct GroupPositions {
    std::string group;
    std::vector<GroupOffset> offsets;
    Member member = {};
};
/// An OffsetCommitRequest, or an OffsetFetchRequest for those partitions.
base::Bytes encode(const GroupPositions&, const TransactionOf& = {});
base::Result<std::vector<GroupOffset>> read_commit_reply(base::View);
kafka::Error first_error(const std::vector<GroupOffset>&);
struct Committed {
    kafka::Error error;  // of the group
    std::vector<GroupOffset> offsets;
};
base::Result<Committed> read_committed(base::View);
kafka::Error first_error(const Committed&);

/// A CreateTopicRequest; 0: as many as the cluster makes by default.
base::Bytes create_request(std::string_view topic, int32_t partitions, int32_t replicas,
                           const std::map<std::string, std::string>& configs);
base::Bytes delete_request(std::string_view topic);
/// The answer to both, and to leave_request().
struct Change {
    kafka::Error error;
};
base::Result<Change> read_change(base::View);
kafka::Error first_error(const Change&);

}  // namespace client
