#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/kafka/messages/streams_group_describe.h"
#include "services/groups/consumer/group.h"
#include "services/groups/streams/layout.h"
#include "services/groups/streams_messages.h"
#include "services/groups/streams_records.h"
#include "services/groups/tasks.h"

namespace groups::streams {

/// A streams group (KIP-1071). Pure.
///
/// Sessions, epochs, targets and their reconciliation are those of a consumer group, whose
/// partitions are tasks here. All members run one topology, which the first one has brought. An
/// active task has one member at a time, and no process has a task twice in any role.
class Group final : private consumer::Group {
    using Base = consumer::Group;

  public:
    using Request = kafka::StreamsGroupHeartbeatRequest;
    using Response = kafka::StreamsGroupHeartbeatResponse;
    using Described = kafka::StreamsGroupDescribeResponse;

    Group(std::string id, const Config& config, const Cluster& cluster)
        : Base(std::move(id), config, cluster) {}

    void replay(StreamsRecord);
    bool is_vacant() const { return Base::is_vacant() && !topology_; }
    /// The records that delete the group, which must be empty.
    std::vector<Record> tombstones() const;
    /// All records of the group: equal in two groups exactly if their stored state is.
    std::vector<Record> records() const;

    /// The request must have passed check_heartbeat(). If a group without a topology rejects it,
    /// the caller must discard the group and the turn's changes.
    HeartbeatResult heartbeat(const Request&, const Caller&, Turn&);
    Described::DescribedGroup describe() const;
    using Base::assignment_epoch;
    using Base::epoch;
    using Base::id;
    using Base::members;

    // See AnyGroup.
    using Base::alarm;
    using Base::check_commit;
    using Base::check_fetch;
    using Base::generation;
    using Base::is_empty;
    using Base::is_unused;
    using Base::of_consumers;
    using Base::offset_expiry;
    using Base::resume;
    using Base::tick;
    using Base::undone;
    static std::string_view type_name() { return "streams"; }
    std::string_view state_name() const;
    static const std::optional<std::string>& protocol_type();
    bool subscribed_to(const std::string& topic) const {
        return subscribed_topics().contains(topic);
    }

  private:
    /// How far a member's local state has got, as it has last reported.
    struct Progress {
        std::vector<kafka::StreamsTaskOffset> offsets, end_offsets;
    };
    struct CachedLayout {
        int64_t cluster_version = -1;
        int64_t topics_hash = 0;
        std::shared_ptr<const Layout> layout;
    };
    /// The partitions at each endpoint, for interactive queries.
    struct Endpoints {
        uint64_t revision = 0;  // of the group, when they were listed
        /// It is a hash of the list, so that it means the same at the next coordinator. 0: no list.
        int32_t epoch = 0;
        std::vector<Response::EndpointToPartitions> list;
    };

    // group.cc
    GroupType type() const override { return GroupType::streams; }
    Record encode(const consumer::ConsumerRecord&) const override;
    const config::MembershipSettings& membership() const override {
        return streams_settings().membership;
    }
    assignment::Output assign(assignment::Input&) const override;
    bool awaits_topics(const consumer::Member&) const override;
    std::string problem() const override;
    int64_t target_delay_ms(Now) const override;
    std::set<std::string_view> subscribed_topics() const override;
    int64_t input_hash() const override;
    PartitionSet subscribed_part(const consumer::Member&,
                                 const PartitionSet& tasks) const override {
        return tasks;
    }
    bool is_taken(const consumer::Member&, const Task&) override;
    base::TopicId held_id(const std::string& topic, const base::TopicId&) const override;
    const config::StreamsGroupSettings& streams_settings() const {
        return cluster().streams_settings(id());
    }
    const kafka::StreamsTopology& topology() const;
    const Layout& layout() const;

    // heartbeat.cc. A check says why the request is invalid.
    std::optional<std::string> check_topology(const kafka::StreamsTopology&) const;
    std::optional<std::string> check_tasks(const Request&, const PartitionSet& owned) const;
    void prepare_join(kafka::StreamsTopology, Turn&);
    consumer::MemberMetadata::Streams details_of(const Request&) const;
    void note_progress(const Request&);
    void complete(const Request&, Now, HeartbeatResult&);
    std::vector<Status> statuses(const consumer::Member&, Now) const;

    // describe.cc
    const Endpoints& endpoints();
    std::vector<Response::TopicPartition> partitions_of(const PartitionSet& tasks, Role) const;
    Described::Topology described_topology() const;

    std::optional<kafka::StreamsTopology> topology_;  // its subtopologies are sorted by id

    // Not stored.
    mutable CachedLayout cached_;
    Endpoints endpoints_;
    std::map<std::string, Progress> progress_;  // by member id
    base::InstantMs first_target_at_ = 0;       // when the initial rebalance delay ends
    std::optional<std::string> shutdown_by_;    // it holds until the group is empty
};

/// The checks of a heartbeat that need no group. Returns the result that rejects it.
std::optional<HeartbeatResult> check_heartbeat(const Group::Request&);

}  // namespace groups::streams
