#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/pieces.h"
#include "common/base/status.h"
#include "common/base/uuid.h"
#include "common/kafka/errors.h"

/// The messages of proto/broker.proto that the client uses. The read_ functions fail with kDataLoss
/// on malformed input. Pure.
namespace client {

using base::Pieces;

/// The error that makes a reply unusable, or ErrorCode::none. Replies with rows have overloads.
template <class Reply>
kafka::Error first_error(const Reply& reply) {
    return reply.error;
}

struct ProduceTarget {
    base::Uuid topic;
    int32_t partition = 0;
    int32_t timeout_ms = 0;
    std::string_view transactional_id = {};  // empty: not transactional
};
/// A ProduceRequest without the bytes of its batch; `batch_bytes` bytes must follow.
base::Bytes produce_head(const ProduceTarget&, size_t batch_bytes);
/// Appends a ProduceRequest, given in two parts, to a bundle.
void add_to_bundle(base::Bytes& bundle, base::View head, base::View rest);
inline constexpr size_t max_bundle_requests = 256;

struct ProduceReply {
    kafka::Error error;
    base::Offset base_offset = -1;
    int32_t leader = -1;  // -1: unknown
};
/// One message of a ProduceStream.
struct ProduceReplies {
    std::vector<ProduceReply> all;  // at least one
    bool takes_bundles = false;
};
base::Result<ProduceReplies> read_produce_replies(base::View);

struct FetchParams {
    base::Uuid topic;
    int32_t partition = 0;
    base::Offset offset = 0;  // -2: the log start; -1: the log end
    size_t max_bytes = 1 << 20;
    bool committed = true;
};
/// A FetchStreamRequest for batches.
base::Bytes encode(const FetchParams&);

struct AbortedTransaction {
    int64_t producer_id = -1;
    base::Offset first_offset = -1;
};
struct FetchReply {
    kafka::Error error;
    int32_t leader = -1;  // -1: unknown
    base::Offset next_offset = -1;
    Pieces batches;  // a view into the message
    std::vector<AbortedTransaction> aborted;
};
base::Result<FetchReply> read_fetch_reply(const Pieces& message);

/// A MetadataRequest for one topic.
base::Bytes metadata_request(std::string_view topic, bool create);
struct Metadata {
    std::map<int32_t, std::string> brokers;  // HOST:PORT by id
    base::Uuid id;                           // of the topic
    kafka::Error error;                      // of the topic
    std::vector<int32_t> leaders;            // by partition; -1: none
};
base::Result<Metadata> read_metadata(base::View);
kafka::Error first_error(const Metadata&);

/// An InitProducerIdRequest. An empty transactional id requests an idempotent producer's id.
base::Bytes producer_request(std::string_view transactional_id = {}, int32_t timeout_ms = 0);
/// Identifies the transaction that a request belongs to.
struct TransactionRef {
    std::string_view transactional_id = {};  // empty: none
    int64_t producer_id = -1;
    int16_t producer_epoch = -1;
};
/// An EndTransactionRequest.
base::Bytes end_request(const TransactionRef&, bool commit);
/// The reply to InitProducerId and to EndTransaction.
struct ProducerId {
    kafka::Error error;
    int64_t id = -1;
    int16_t epoch = -1;
};
base::Result<ProducerId> read_producer_id(base::View);

base::Bytes offset_request(std::string_view topic, int32_t partition, int64_t timestamp_ms,
                           bool committed);
struct OffsetAt {
    kafka::Error error;
    base::Offset offset = -1;  // -1: all records are older
};
base::Result<OffsetAt> read_offset(base::View);

struct GroupOffset {
    std::string topic;
    int32_t partition = 0;
    base::Offset offset = -1;  // -1: none is committed
    kafka::Error error = {};
};
/// A member of a consumer group. The id is empty for a consumer that is not a member.
struct Member {
    std::string id;
    int32_t generation = -1;
};
/// `owned` are the partitions that the member still reads.
base::Bytes join_request(std::string_view group, const std::vector<std::string>& topics,
                         const Member&, const std::vector<GroupOffset>& owned = {});
struct JoinReply {
    kafka::Error error;
    Member member;
    std::vector<GroupOffset> partitions;
    bool revoked = false;      // the member must join again
    bool incremental = false;  // it may keep reading `partitions` meanwhile
};
base::Result<JoinReply> read_join_reply(base::View);
base::Bytes leave_request(std::string_view group, std::string_view member_id);

struct GroupPositions {
    std::string group;
    std::vector<GroupOffset> offsets;
    Member member = {};
};
/// An OffsetCommitRequest, or an OffsetFetchRequest for those partitions.
base::Bytes encode(const GroupPositions&, const TransactionRef& = {});
base::Result<std::vector<GroupOffset>> read_commit_reply(base::View);
kafka::Error first_error(const std::vector<GroupOffset>&);
struct Committed {
    kafka::Error error;  // of the group
    std::vector<GroupOffset> offsets;
};
base::Result<Committed> read_committed(base::View);
kafka::Error first_error(const Committed&);

/// A CreateTopicRequest. A count of 0 selects the cluster's default.
base::Bytes create_request(std::string_view topic, int32_t partitions, int32_t replicas,
                           const std::map<std::string, std::string>& configs);
base::Bytes delete_request(std::string_view topic);
/// The reply to CreateTopic, DeleteTopic and LeaveGroup.
struct StatusReply {
    kafka::Error error;
};
base::Result<StatusReply> read_status_reply(base::View);

}  // namespace client
