#include "broker/network/route.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/strings/numbers.h"
#include "broker/handlers/config_resources.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/relay.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/kafka/messages/add_offsets_to_txn.h"
#include "common/kafka/messages/add_partitions_to_txn.h"
#include "common/kafka/messages/alter_share_group_offsets.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/delete_share_group_offsets.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/end_txn.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/messages/heartbeat.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/messages/join_group.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_delete.h"
#include "common/kafka/messages/offset_fetch.h"
#include "common/kafka/messages/offset_for_leader_epoch.h"
#include "common/kafka/messages/produce.h"
#include "common/kafka/messages/share_acknowledge.h"
#include "common/kafka/messages/share_fetch.h"
#include "common/kafka/messages/share_group_heartbeat.h"
#include "common/kafka/messages/streams_group_heartbeat.h"
#include "common/kafka/messages/sync_group.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "common/kafka/messages/write_txn_markers.h"
#include "common/kafka/records/batch.h"
#include "common/metadata/internal_topics.h"

namespace broker {

namespace {

using Elsewhere = std::optional<base::BrokerId>;

/// Nothing if that is this broker, or nobody.
Elsewhere unless_here(const Call& call, base::BrokerId id) {
    return id.value < 0 || id == call.services.settings.id ? std::nullopt : Elsewhere(id);
}

// What requests call the same differently; see also name_of().
template <class Topic>
TopicRef ref_of(const Topic& topic, bool by_id) {
    if constexpr (
        !requires { topic.name; } && !requires { topic.topic; })
        return {{}, topic.topic_id, true};
    else if constexpr (requires { topic.topic_id; }) return {name_of(topic), topic.topic_id, by_id};
    else return {name_of(topic), {}, false};
}
template <class Topic>
const auto& partitions_of(const Topic& topic) {
    if constexpr (requires { topic.partition_indexes; }) return topic.partition_indexes;
    else return topic.partitions;
}
template <class Partition>
base::PartitionIndex index_of(const Partition& partition) {
    if constexpr (std::is_integral_v<Partition>) return partition;
    else if constexpr (requires { partition.partition_index; }) return partition.partition_index;
    else if constexpr (requires { partition.index; }) return partition.index;
    else return partition.partition;
}

/// The topic in the newest image. None that the client may not see: how long an answer takes would
/// tell whether there is one.
std::shared_ptr<const metadata::Topic> seen_topic(const Call& call, const TopicRef& ref) {
    constexpr auto to_see = kafka::right(kafka::ApiKey::metadata, rights::Operation::describe,
                                         rights::ResourceType::topic);
    auto topic = find_topic(*call.local.newest, ref);
    return topic && is_authorized(call, to_see, topic->name) ? topic : nullptr;
}

/// `visit(row)` for each partition that the newest image knows, until it says that it has seen
/// enough.
template <class Topics, class Visit>
void each_row(const Call& call, const Topics& topics, bool by_id, Visit visit) {
    for (const auto& asked : topics) {
        const auto topic = seen_topic(call, ref_of(asked, by_id));
        if (!topic) continue;
        for (const auto& p : partitions_of(asked)) {
            const auto* row = topic->partition(index_of(p));
            if (row != nullptr && !visit(*row)) return;
        }
    }
}

/// The leader of the first partition that has one.
template <class Topics>
Elsewhere leader(const Call& call, const Topics& topics, bool by_id = false) {
    base::BrokerId found{-1};
    each_row(call, topics, by_id, [&](const metadata::Partition& row) {
        found = row.leader;
        return found.value < 0;
    });
    return unless_here(call, found);
}

/// Who leads the partition of an internal topic that holds the id.
Elsewhere coordinator_of(const Call& call, std::string_view internal, const std::string& id) {
    const auto& image = *call.local.newest;
    const auto topic = image.topic(internal);
    const auto* row =
        topic ? topic->partition(coordinating_partition(image, internal, id)) : nullptr;
    return row == nullptr ? std::nullopt : unless_here(call, row->leader);
}
Elsewhere coordinator(const Call& call, const std::string& group) {
    return coordinator_of(call, metadata::offsets_topic, group);
}
Elsewhere transaction_coordinator(const Call& call, const std::string& transactional_id) {
    return coordinator_of(call, metadata::transactions_topic, transactional_id);
}

/// Whoever is in sync has all that is committed, and may give it to consumers that know KIP-392.
bool all_in_sync_here(const Call& call, const kafka::FetchRequest& request, bool by_id) {
    bool all = in_session(call);
    const auto self = call.services.settings.id;
    if (all)
        each_row(call, request.topics, by_id, [&](const metadata::Partition& row) {
            all = std::ranges::find(row.isr, self) != row.isr.end();
            return all;
        });
    return all;
}

/// Later requests of a share session need not name any partition, so they follow its first.
template <class Request>
Elsewhere share_session_broker(const Call& call, const Request& request) {
    base::BrokerId& broker = call.relay->share_session_broker();
    if (request.share_session_epoch != 0)
        return broker.value < 0 ? leader(call, request.topics) : unless_here(call, broker);
    const Elsewhere found = leader(call, request.topics);
    broker = found.value_or(call.services.settings.id);
    return found;
}

}  // namespace

Elsewhere who_answers(const Call& call, const kafka::ProduceRequest& request) {
    constexpr kafka::Version by_ids = 13;
    base::BrokerId first{-1};
    std::vector<ProduceRouting::Sent> numbered;
    for (const auto& asked : request.topic_data) {
        const auto topic = seen_topic(call, ref_of(asked, call.version >= by_ids));
        if (!topic) continue;
        for (const auto& p : asked.partition_data) {
            const auto* row = topic->partition(p.index);
            if (row == nullptr || row->leader.value < 0) continue;
            if (first.value < 0) first = row->leader;
            const auto bytes = p.records ? p.records->bytes() : base::View();
            if (bytes.size() < kafka::batch_header_size) continue;
            const kafka::BatchView batch(bytes);
            if (!batch.has_producer()) continue;
            numbered.push_back({{{topic->id, p.index},
                                 batch.producer_id(),
                                 batch.producer_epoch(),
                                 batch.base_sequence()},
                                row->leader});
        }
    }
    return unless_here(
        call, numbered.empty() ? first : call.relay->produce_routing().broker_for(numbered));
}

Elsewhere who_answers(const Call& call, const kafka::FetchRequest& request) {
    constexpr kafka::Version follower_fetching = 11, by_ids = 13;
    const bool by_id = call.version >= by_ids;
    const auto found = leader(call, request.topics, by_id);
    if (!found) return found;
    const bool here = call.version >= follower_fetching && all_in_sync_here(call, request, by_id);
    return here ? std::nullopt : found;
}

Elsewhere who_answers(const Call& call, const kafka::ShareFetchRequest& request) {
    return share_session_broker(call, request);
}
Elsewhere who_answers(const Call& call, const kafka::ShareAcknowledgeRequest& request) {
    return share_session_broker(call, request);
}

Elsewhere who_answers(const Call& call, const kafka::ListOffsetsRequest& request) {
    return leader(call, request.topics);
}
Elsewhere who_answers(const Call& call, const kafka::OffsetForLeaderEpochRequest& request) {
    return leader(call, request.topics);
}
Elsewhere who_answers(const Call& call, const kafka::DeleteRecordsRequest& request) {
    return leader(call, request.topics);
}
Elsewhere who_answers(const Call& call, const kafka::DescribeProducersRequest& request) {
    return leader(call, request.topics);
}

#define OF_ONE_GROUP(name)                                                         \
    Elsewhere who_answers(const Call& call, const kafka::name##Request& request) { \
        return coordinator(call, request.group_id);                                \
    }
OF_ONE_GROUP(JoinGroup)
OF_ONE_GROUP(SyncGroup)
OF_ONE_GROUP(Heartbeat)
OF_ONE_GROUP(LeaveGroup)
OF_ONE_GROUP(ConsumerGroupHeartbeat)
OF_ONE_GROUP(ShareGroupHeartbeat)
OF_ONE_GROUP(StreamsGroupHeartbeat)
OF_ONE_GROUP(AlterShareGroupOffsets)
OF_ONE_GROUP(DeleteShareGroupOffsets)
OF_ONE_GROUP(OffsetCommit)
OF_ONE_GROUP(OffsetDelete)
OF_ONE_GROUP(TxnOffsetCommit)
#undef OF_ONE_GROUP

bool coordinated_elsewhere(const Call& call, const std::string& group) {
    return coordinator(call, group).has_value();
}

Elsewhere who_answers(const Call& call, const kafka::OffsetFetchRequest& request) {
    return coordinator(call,
                       request.groups.empty() ? request.group_id : request.groups.front().group_id);
}

Elsewhere who_answers(const Call& call, const kafka::InitProducerIdRequest& request) {
    if (!request.transactional_id) return std::nullopt;
    return transaction_coordinator(call, *request.transactional_id);
}
/// Of leaders' requests, each is for one coordinator.
Elsewhere who_answers(const Call& call, const kafka::AddPartitionsToTxnRequest& request) {
    return transaction_coordinator(call, request.transactions.empty()
                                             ? request.v3_and_below_transactional_id
                                             : request.transactions.front().transactional_id);
}
Elsewhere who_answers(const Call& call, const kafka::AddOffsetsToTxnRequest& request) {
    return transaction_coordinator(call, request.transactional_id);
}
Elsewhere who_answers(const Call& call, const kafka::EndTxnRequest& request) {
    return transaction_coordinator(call, request.transactional_id);
}
Elsewhere who_answers(const Call& call, const kafka::WriteTxnMarkersRequest& request) {
    return request.markers.empty() ? std::nullopt : leader(call, request.markers.front().topics);
}

/// A broker's own configuration is known to itself alone.
Elsewhere who_answers(const Call& call, const kafka::DescribeConfigsRequest& request) {
    for (const auto& asked : request.resources) {
        int32_t id = -1;
        if (asked.resource_type == handlers::resource::broker &&
            absl::SimpleAtoi(asked.resource_name, &id) &&
            call.local.newest->active(base::BrokerId{id}))
            return unless_here(call, base::BrokerId{id});
    }
    return std::nullopt;
}

}  // namespace broker
