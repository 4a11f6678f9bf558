#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"

namespace kafka {
struct LeaveGroupRequest;
}

/// Translates calls of proto/broker.proto into Kafka requests, and Kafka responses into gRPC
/// replies. Pure.
namespace broker::rpc {

/// Identifies the coordinator of a group or a transactional id.
struct CoordinatorKey {
    enum class Type : int8_t { group = 0, transactional_id = 1 };  // FindCoordinator's key types
    Type type = Type::group;
    std::string id;
};

struct TranslatedReply {
    base::Bytes reply;  // the serialized gRPC reply
    /// An error in the reply that is safe to retry: the request had no effect, or may be repeated.
    kafka::ErrorCode retriable_error = kafka::ErrorCode::none;
};

struct TranslatedRequest {
    base::Bytes frame;  // the Kafka request, with its size prefix
    /// `response` has no size prefix.
    base::Function<base::Result<TranslatedReply>(base::View response)> translate_response;
    std::optional<CoordinatorKey> coordinator = std::nullopt;  // set if a coordinator responds
    /// False if a retry could fail because the first attempt succeeded.
    bool idempotent = true;
};
/// A whole FindCoordinator frame. The broker responds once there is a coordinator, if possible: it
/// waits for an election, and creates the coordinators' internal topic.
base::Bytes find_coordinator_frame(const CoordinatorKey&);

kafka::LeaveGroupRequest leave_group_request(std::string group, std::string member_id);

/// Fails with kInvalidArgument if one call names too many topics, however short their names.
base::Status check_topic_count(size_t);
/// Fails with kInvalidArgument if the string is too long for the Kafka protocol.
base::Status check_string_length(std::string_view);

/// `message` is the serialized gRPC request. All fail with kInvalidArgument if it is malformed.
/// `brokers` has the gRPC addresses of the brokers in service.
base::Result<TranslatedRequest> translate_metadata(base::View message,
                                                   std::map<base::BrokerId, std::string> brokers);
base::Result<TranslatedRequest> translate_init_producer_id(base::View message);
base::Result<TranslatedRequest> translate_list_offsets(base::View message);
base::Result<TranslatedRequest> translate_leave_group(base::View message);
base::Result<TranslatedRequest> translate_offset_commit(base::View message);
base::Result<TranslatedRequest> translate_offset_fetch(base::View message);
base::Result<TranslatedRequest> translate_end_txn(base::View message);
base::Result<TranslatedRequest> translate_create_topic(base::View message);
base::Result<TranslatedRequest> translate_delete_topic(base::View message);

}  // namespace broker::rpc
