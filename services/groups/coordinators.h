#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "services/coordination/directory.h"
#include "services/groups/config.h"
#include "services/groups/coordinator.h"
#include "services/groups/topics.h"

namespace groups {

/// What a handler knows of the client whose request it passes on.
struct ClientContext {
    std::string client_id;
    std::string host;  // as DescribeGroups shows it: "/10.0.0.7"
    int16_t api_version = 0;
    TopicFilter may_describe = nullptr;  // for the patterns of ConsumerGroupHeartbeat
    bool classic_description = false;    // see Groups::describe()
};

/// All coordinators of this broker: group id -> partition of __consumer_offsets -> coordinator, on
/// whichever shard the partition lives. Requests may come from any shard; the reply runs on that
/// shard, once, and in the order of nothing else.
///
/// A partition that is not led here answers 16. The broker tells of each that it has a replica of,
/// whenever the metadata says anew who leads it. Of requests by topic id (OffsetCommit and
/// OffsetFetch 10) the handler fills in the names first, and takes out topics that don't exist or
/// may not be seen.
class Coordinators : public coordination::Directory<Coordinator> {
  public:
    template <class Response>
    using Reply = base::Function<void(Response)>;

    /// `shards` and `topics` must outlive it; `environment` none: the real clocks and randomness.
    Coordinators(io::Shards& shards, const Config& config, const Topics& topics,
                 std::unique_ptr<Environment> environment = nullptr);
    ~Coordinators() { stop_all(); }

    void join(io::Shard& from, kafka::JoinGroupRequest, ClientContext,
              Reply<kafka::JoinGroupResponse>);
    void sync(io::Shard& from, kafka::SyncGroupRequest, const ClientContext&,
              Reply<kafka::SyncGroupResponse>);
    void heartbeat(io::Shard& from, kafka::HeartbeatRequest, const ClientContext&,
                   Reply<kafka::HeartbeatResponse>);
    void leave(io::Shard& from, kafka::LeaveGroupRequest, const ClientContext&,
               Reply<kafka::LeaveGroupResponse>);
    void consumer_heartbeat(io::Shard& from, kafka::ConsumerGroupHeartbeatRequest, ClientContext,
                            Reply<kafka::ConsumerGroupHeartbeatResponse>);
    void streams_heartbeat(io::Shard& from, kafka::StreamsGroupHeartbeatRequest, ClientContext,
                           Reply<streams::HeartbeatResult>);
    /// These may return a share::StateCall that is due. The caller must carry it out.
    void share_heartbeat(io::Shard& from, kafka::ShareGroupHeartbeatRequest, ClientContext,
                         Reply<share::HeartbeatResult>);
    void alter_share_offsets(io::Shard& from, share::OffsetsChange, Reply<share::StateCall>);
    void delete_share_offsets(io::Shard& from, share::OffsetsDeletion, Reply<share::StateCall>);
    /// Returns the call once its results are committed.
    void finish_state_call(io::Shard& from, share::StateCall, Reply<share::StateCall>);
    void commit(io::Shard& from, kafka::OffsetCommitRequest, const ClientContext&,
                Reply<kafka::OffsetCommitResponse>);
    /// Only in the call by which the transaction was let into the group's partition, on its shard.
    void commit(io::Shard& from, kafka::TxnOffsetCommitRequest, const ClientContext&,
                Reply<kafka::TxnOffsetCommitResponse>);
    /// Writes the marker into that partition, as acks=all does, and with it ends what the
    /// producer's transaction has committed there. Answers as a partition's leader: 6 if it is not
    /// led here, or not loaded yet.
    void end_transaction(io::Shard& from, int32_t index, const kafka::TransactionMarker&,
                         int16_t transaction_version, Reply<kafka::ErrorCode>);
    /// Of `groups` only: see in_groups().
    void fetch(io::Shard& from, kafka::OffsetFetchRequest, Reply<kafka::OffsetFetchResponse>);
    void delete_offsets(io::Shard& from, kafka::OffsetDeleteRequest, const ClientContext&,
                        Reply<kafka::OffsetDeleteResponse>);
    void describe(io::Shard& from, kafka::DescribeGroupsRequest, const ClientContext&,
                  Reply<kafka::DescribeGroupsResponse>);
    void consumer_describe(io::Shard& from, kafka::ConsumerGroupDescribeRequest,
                           Reply<kafka::ConsumerGroupDescribeResponse>);
    void share_describe(io::Shard& from, kafka::ShareGroupDescribeRequest,
                        Reply<kafka::ShareGroupDescribeResponse>);
    void streams_describe(io::Shard& from, kafka::StreamsGroupDescribeRequest,
                          Reply<kafka::StreamsGroupDescribeResponse>);
    void share_partitions(io::Shard& from, const std::string& id,
                          Reply<share::InitializedPartitions>);
    /// Of all that are led here, those for which `keep` holds; it is called on `from`.
    void list(io::Shard& from, kafka::ListGroupsRequest,
              base::Function<bool(const ListedGroup&)> keep,
              Reply<coordination::Listing<ListedGroup>>);
    void delete_groups(io::Shard& from, kafka::DeleteGroupsRequest, const ClientContext&,
                       Reply<kafka::DeleteGroupsResponse>);
    /// Calls `visit` for those on this shard that serve; on it.
    void each_serving(const io::Shard& here, const std::function<void(const Groups&)>& visit) const;
    /// The same with those that follow closely, and each one's partition of the offsets topic.
    void each_replayed(const io::Shard& here,
                       const std::function<void(int32_t index, const Groups&)>& visit) const;
    /// Those of all coordinators that this shard has had; call on it.
    Rebalances rebalances(const io::Shard& here) const;
    /// The topic is gone: so are all positions in it.
    void topic_deleted(const std::string& topic, const base::Uuid& id);
    /// See Coordinator::check_topics. From any thread.
    void check_topics();

  private:
    /// Calls `call` with the coordinator of the request's group, on its shard; refuses if it is not
    /// here.
    template <class Request, class Response, class Call>
    void ask(io::Shard& from, Request, Reply<Response>, Call call);
    /// Gathers the descriptions that `describe(coordinator, id)` returns.
    template <class Response, class Describe>
    void describe_each(io::Shard& from, std::vector<std::string> ids, Reply<Response>, Describe);

    /// Draws a member id only if it is needed, as that is slow.
    Caller caller_of(ClientContext, bool needs_member_id);

    const Config config_;
    const Topics& topics_;
    std::unique_ptr<Environment> environment_;
    std::vector<Rebalances> rebalances_;  // by shard
};

}  // namespace groups
