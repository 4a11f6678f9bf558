#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/function.h"
#include "base/ids.h"
#include "base/status.h"
#include "kafka/errors.h"

namespace kafka {
struct LeaveGroupRequest;
}

/// The calls of proto/broker.proto that Kafka has a request for: that request is asked, and its
/// response told. Pure.
namespace broker::rpc {

/// Who coordinates a group or a transactional id.
struct CoordinatorOf {
    enum class Type : int8_t { group = 0, transactional_id = 1 };  // as FindCoordinator has them
    Type type = Type::group;
    std::string id;
};

struct KafkaQuestion {
    struct Told {
        base::Bytes reply;  // to the call
        /// An error in it that may soon be over: nothing was done, or can be done again.
        kafka::ErrorCode passing = kafka::ErrorCode::none;
    };

    base::Bytes request;  // a whole frame
    /// `response`: without its size.
    base::Function<base::Result<Told>(base::View response)> tell;
    std::optional<CoordinatorOf> coordinator = std::nullopt;  // who answers; none: somebody else
    /// False: asked twice, the second may fail for what the first has done.
    bool repeatable = true;
};
/// A whole frame. Its response comes once there is a coordinator, where one can be had: an election
/// is waited for, and the topic made in which coordinators keep what they know.
base::Bytes ask_for(const CoordinatorOf&);
/// What a member leaves its group with.
kafka::LeaveGroupRequest leave_request(std::string group, std::string member_id);

/// kInvalidArgument: too many topics for one call, however short their names are.
base::Status check_topic_count(size_t);
/// kInvalidArgument: Kafka has no room for a text of that length.
base::Status check_text(std::string_view);

/// `message`: the request of the call. All fail with kInvalidArgument if it can't be read.
/// `brokers`: where those in service take calls.
base::Result<KafkaQuestion> ask_metadata(base::View message,
                                         std::map<base::BrokerId, std::string> brokers);
base::Result<KafkaQuestion> ask_producer_id(base::View message);
base::Result<KafkaQuestion> ask_offset(base::View message);
base::Result<KafkaQuestion> ask_left(base::View message);
base::Result<KafkaQuestion> ask_commit(base::View message);
base::Result<KafkaQuestion> ask_committed(base::View message);
base::Result<KafkaQuestion> ask_end(base::View message);
base::Result<KafkaQuestion> ask_new_topic(base::View message);
base::Result<KafkaQuestion> ask_deleted_topic(base::View message);

}  // namespace broker::rpc
