#pragma once
#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "services/coordination/listing.h"
#include "services/coordination/partition_coordinator.h"
#include "services/groups/config.h"
#include "services/groups/groups.h"
#include "services/groups/topics.h"

namespace groups {

using coordination::CoordinatorLog;
using ListedGroup = kafka::ListGroupsResponse::ListedGroup;

/// Completed rebalances, indexed by GroupType.
using Rebalances = std::array<uint64_t, kafka::group_type_names.size()>;

/// The world outside, replaceable in tests.
struct Environment {
    virtual ~Environment() = default;
    virtual Now now() = 0;
    /// The same, but that by its wall clock is decided which positions expire: see
    /// io::trusted_clock.
    virtual Now trusted_now() = 0;
    virtual uint64_t random() = 0;
};

/// Coordinates the groups of one partition of __consumer_offsets: carries out the effects of
/// Groups, and keeps the one timer that they need. Replies come on the shard, perhaps inside the
/// call. Records of unsupported types are skipped.
class Coordinator final : public coordination::PartitionCoordinator {
  public:
    template <class Response>
    using Reply = base::Function<void(Response)>;

    Coordinator(int32_t index, std::unique_ptr<CoordinatorLog>, io::Shards&, const Config&,
                const Topics&, Environment&, Rebalances&);

    void join(const kafka::JoinGroupRequest&, Caller, Reply<kafka::JoinGroupResponse>);
    void sync(const kafka::SyncGroupRequest&, int16_t version, Reply<kafka::SyncGroupResponse>);
    void heartbeat(const kafka::HeartbeatRequest&, Reply<kafka::HeartbeatResponse>);
    void leave(const kafka::LeaveGroupRequest&, int16_t version, Reply<kafka::LeaveGroupResponse>);
    void consumer_heartbeat(const kafka::ConsumerGroupHeartbeatRequest&, Caller,
                            Reply<kafka::ConsumerGroupHeartbeatResponse>);
    void share_heartbeat(const kafka::ShareGroupHeartbeatRequest&, Caller,
                         Reply<share::HeartbeatResult>);
    void streams_heartbeat(const kafka::StreamsGroupHeartbeatRequest&, Caller,
                           Reply<streams::HeartbeatResult>);
    void alter_share_offsets(const share::OffsetsChange&, Reply<share::StateCall>);
    void delete_share_offsets(const share::OffsetsDeletion&, Reply<share::StateCall>);
    void finish_state_call(const share::StateCall&, Reply<share::StateCall>);
    void commit(const kafka::OffsetCommitRequest&, int16_t version,
                Reply<kafka::OffsetCommitResponse>);
    /// In a transaction that is open in this partition, or was let in just now: appended before
    /// this returns, so that no marker can come in between.
    void commit(const kafka::TxnOffsetCommitRequest&, int16_t version,
                Reply<kafka::TxnOffsetCommitResponse>);
    /// Appended before this returns, like any marker.
    void end_transaction(const Marker&, Reply<kafka::ErrorCode>);
    void delete_offsets(const kafka::OffsetDeleteRequest&, Reply<kafka::OffsetDeleteResponse>);
    void delete_group(const std::string& id, Reply<kafka::DeleteGroupsResponse>);
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup fetch(
        const kafka::OffsetFetchRequest::OffsetFetchRequestGroup&, bool require_stable);
    kafka::DescribeGroupsResponse::DescribedGroup describe(const std::string& id, int16_t version,
                                                           bool as_classic);
    kafka::ConsumerGroupDescribeResponse::DescribedGroup consumer_describe(
        const std::string& id) const;
    kafka::ShareGroupDescribeResponse::DescribedGroup share_describe(const std::string& id) const;
    kafka::StreamsGroupDescribeResponse::DescribedGroup streams_describe(
        const std::string& id) const;
    share::InitializedPartitions share_partitions(const std::string& id) const;
    coordination::Page<ListedGroup> list(const kafka::ListGroupsRequest&,
                                         const std::string& from) const;
    /// Until it serves there is nothing to do: then what it has is compared with the topics.
    void topic_deleted(const std::string& topic, const base::Uuid& id);
    /// Compares all offsets with the topics, after some were undeleted or erased.
    void check_topics();

    const Groups& groups() const { return *groups_; }

  private:
    class Records;

    /// Which positions a sweep drops.
    struct Cleanup {
        bool expired = false;
        bool outlived = false;
        std::map<std::string, std::set<base::Uuid>> deleted_topics;
    };

    template <class Response>
    RequestId expect(Reply<Response>);

    void unload(kafka::ErrorCode why) override;
    std::unique_ptr<coordination::ReplayBuffer> new_replay_buffer() override;
    std::optional<std::string> resume(const Load&, const std::string& from) override;
    void serve(const Load&) override;
    SweepStep sweep(const std::string& from) override;
    void flush() override;
    void persisted(WriteId, kafka::ErrorCode) override;
    void on_timer() override;

    void log(const GroupEvent&) const;
    void carry_out(Effects);
    void flush_batch(Now);
    Write next_write(Now);
    /// Whether the position is one in an earlier topic of the same name, or in none.
    bool outlived(const OffsetKey&, const OffsetCommitValue&) const;
    bool swept_away(const OffsetKey&, const OffsetCommitValue&) const;
    std::optional<Groups::Home> home_of(const OffsetKey&, const OffsetCommitValue&) const;
    void arm();
    void give_up_on_overdue(Now);

    const Config& config_;
    const Topics& topics_;
    Environment& environment_;
    std::unique_ptr<Groups> groups_;
    size_t foreign_ = 0;  // records of kinds that are not served here, skipped

    Rebalances& rebalances_;  // of the shard

    RequestId last_request_ = 0;
    std::map<RequestId, base::Function<void(Answer::Body)>> waiting_;
    std::deque<Write> unflushed_;
    /// When to answer without the log's word.
    std::deque<std::pair<base::InstantMs, WriteId>> overdue_;
    base::InstantMs expire_at_ = 0;
    Cleanup cleanup_;  // of the sweep that is running
    Cleanup next_cleanup_;
};

}  // namespace groups
