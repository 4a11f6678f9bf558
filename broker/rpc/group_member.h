#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/rpc/member_broker.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/heartbeat.h"
#include "common/kafka/messages/join_group.h"
#include "common/kafka/messages/sync_group.h"

namespace broker::rpc {

using PartitionsByTopic = std::map<std::string, std::vector<base::PartitionIndex>, std::less<>>;

struct GroupJoinRequest {
    std::string group;
    std::vector<std::string> topics;
    std::string member_id;  // empty for a new member
    /// The client can follow a ConsumerMember. Only that uses the other two.
    bool incremental = false;
    int32_t generation = 0;
    PartitionsByTopic owned = {};
};
/// Fails with kInvalidArgument if the message is malformed or invalid.
base::Result<GroupJoinRequest> read_join_group(base::View message);

/// A membership update for the client.
struct Assignment {
    kafka::Error error = {};  // if set, the client is no longer a member
    std::string member_id = {};
    int32_t generation = -1;
    PartitionsByTopic partitions = {};
    bool revoked = false;      // the client must join again
    bool incremental = false;  // the client may keep reading `partitions` meanwhile
};
base::Bytes encode(const Assignment&);

/// A classic group member that acts for a gRPC client: it joins the group, assigns partitions if it
/// is chosen as the group's leader, and sends heartbeats. Runs on its broker's shard.
class GroupMember : public std::enable_shared_from_this<GroupMember> {
  public:
    using AssignmentCallback = base::Function<void(const Assignment&)>;
    /// `on_assignment` runs once with the assigned partitions and again when they are revoked, or
    /// one last time with an error. It never runs after end().
    GroupMember(std::shared_ptr<MemberBroker>, GroupJoinRequest, AssignmentCallback on_assignment);

    void join();
    /// Called when the gRPC call ends. Leaves the group, unless the client is expected to rejoin
    /// with its member id, through this broker or another.
    void end(bool will_rejoin);

  private:
    template <class Response, class Request>
    void send(const Request&, kafka::Version, std::chrono::milliseconds timeout,
              void (GroupMember::*on_response)(const Response&));
    void send_join();
    void on_join_response(const kafka::JoinGroupResponse&);
    void on_sync_response(const kafka::SyncGroupResponse&);
    void schedule_heartbeat();
    void send_heartbeat();
    void on_heartbeat_response(const kafka::HeartbeatResponse&);
    void revoke();
    void on_rejected(kafka::ErrorCode);
    void fail(kafka::ErrorCode);
    bool stop();
    bool is_stalled() const;
    void leave();
    std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> assign_partitions(
        const kafka::JoinGroupResponse&);
    int32_t partition_count(const std::string& name) const;
    bool partition_counts_changed() const;

    const std::shared_ptr<MemberBroker> broker_;
    const GroupJoinRequest join_request_;
    AssignmentCallback on_assignment_;
    Assignment assignment_;
    std::map<std::string, int32_t> partition_counts_;  // by topic, when this member last assigned
    std::optional<base::InstantMs> rejected_since_;
    int64_t retries_ = 0;
    std::optional<base::InstantMs> last_response_at_;  // from the coordinator, since the join
    base::InstantMs revoked_at_ = 0;
    std::unique_ptr<io::Timer> timer_;
    bool ended_ = false;  // no more callbacks
};

}  // namespace broker::rpc
