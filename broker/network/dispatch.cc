#include "broker/network/dispatch.h"

#include "broker/handlers/handlers.h"
#include "broker/network/audited.h"
#include "broker/network/new_topics.h"
#include "broker/network/route.h"
#include "broker/requests/relay.h"
#include "kafka/messages/add_offsets_to_txn.h"
#include "kafka/messages/add_partitions_to_txn.h"
#include "kafka/messages/add_raft_voter.h"
#include "kafka/messages/alter_client_quotas.h"
#include "kafka/messages/alter_configs.h"
#include "kafka/messages/alter_partition_reassignments.h"
#include "kafka/messages/alter_replica_log_dirs.h"
#include "kafka/messages/alter_user_scram_credentials.h"
#include "kafka/messages/api_versions.h"
#include "kafka/messages/consumer_group_heartbeat.h"
#include "kafka/messages/create_acls.h"
#include "kafka/messages/create_delegation_token.h"
#include "kafka/messages/create_partitions.h"
#include "kafka/messages/create_topics.h"
#include "kafka/messages/delete_acls.h"
#include "kafka/messages/delete_groups.h"
#include "kafka/messages/delete_records.h"
#include "kafka/messages/delete_topics.h"
#include "kafka/messages/describe_acls.h"
#include "kafka/messages/describe_client_quotas.h"
#include "kafka/messages/describe_cluster.h"
#include "kafka/messages/describe_configs.h"
#include "kafka/messages/describe_delegation_token.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/describe_log_dirs.h"
#include "kafka/messages/describe_producers.h"
#include "kafka/messages/describe_quorum.h"
#include "kafka/messages/describe_topic_partitions.h"
#include "kafka/messages/describe_transactions.h"
#include "kafka/messages/describe_user_scram_credentials.h"
#include "kafka/messages/elect_leaders.h"
#include "kafka/messages/end_txn.h"
#include "kafka/messages/expire_delegation_token.h"
#include "kafka/messages/fetch.h"
#include "kafka/messages/find_coordinator.h"
#include "kafka/messages/heartbeat.h"
#include "kafka/messages/incremental_alter_configs.h"
#include "kafka/messages/init_producer_id.h"
#include "kafka/messages/join_group.h"
#include "kafka/messages/leave_group.h"
#include "kafka/messages/list_config_resources.h"
#include "kafka/messages/list_groups.h"
#include "kafka/messages/list_offsets.h"
#include "kafka/messages/list_partition_reassignments.h"
#include "kafka/messages/list_transactions.h"
#include "kafka/messages/metadata.h"
#include "kafka/messages/offset_commit.h"
#include "kafka/messages/offset_delete.h"
#include "kafka/messages/offset_fetch.h"
#include "kafka/messages/offset_for_leader_epoch.h"
#include "kafka/messages/produce.h"
#include "kafka/messages/remove_raft_voter.h"
#include "kafka/messages/renew_delegation_token.h"
#include "kafka/messages/sasl_authenticate.h"
#include "kafka/messages/sasl_handshake.h"
#include "kafka/messages/share_group_heartbeat.h"
#include "kafka/messages/sync_group.h"
#include "kafka/messages/txn_offset_commit.h"
#include "kafka/messages/unregister_broker.h"
#include "kafka/messages/update_features.h"
#include "kafka/messages/write_txn_markers.h"
#include "kafka/negotiation.h"

namespace broker {

namespace {

using Run = void (*)(const kafka::Request&, CallPtr, std::shared_ptr<Responder>);

/// Like Kafka it does not look at what is left over: librdkafka 2.16 ends its Metadata requests
/// with three bytes too many, and kafka-go its DescribeAcls requests with one.
template <class Request>
base::Result<Request> read_body(base::View body, kafka::Version version) {
    return kafka::decode_front<Request>(body, version, kafka::Budget::of_frame(body.size()));
}

/// For a body that is not what its version says.
void close_for(const kafka::Request& in, const base::Status& why, Responder& answers) {
    answers.close(std::string(in.api->name) + " version " + std::to_string(in.header.api_version) +
                  ": " + base::message(why));
}

/// Whether another broker answers the request; it is on its way there then.
template <class Request>
bool passed_on(const CallPtr& call, const Request& request, std::shared_ptr<Responder>& answers) {
    if (!call->relay) return false;
    bool answered = true;
    if constexpr (std::is_same_v<Request, kafka::ProduceRequest>) {
        answered = request.acks != 0;
        // A closing connection rejects it here.
        if (answered && call->leader_view && call->leader_view->stale()) return false;
    }
    const auto to = who_answers(*call, request);
    if (!to) return false;
    call->relay->pass_on(*to, std::move(call->frame), answered ? answers : nullptr);
    if (!answered) answers->no_response();
    return true;
}

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void serve(CallPtr call, Request request, std::shared_ptr<Responder> answers, int32_t correlation) {
    if (passed_on(call, request, answers)) return;
    // Only record batches stay where they were received.
    if constexpr (!std::is_same_v<Request, kafka::ProduceRequest>) call->frame = {};
    if constexpr (audit::Audited<Request, Response>)
        answers = audited<Response>(*call, request, std::move(answers));
    const auto version = call->version;
    Handler(std::move(call), std::move(request),
            Reply<Response>(std::move(answers), correlation, version));
}

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void run(const kafka::Request& in, CallPtr call, std::shared_ptr<Responder> answers) {
    auto request = read_body<Request>(in.body, in.header.api_version);
    if (!request.ok()) return close_for(in, request.status(), *answers);
    const int32_t correlation = in.header.correlation_id;
    if constexpr (MayNameTopics<Request>)
        if (names_unknown_topic(*call, *request)) {
            const CallPtr asking = call;
            return catch_up(asking, [call = std::move(call), request = *std::move(request),
                                     answers = std::move(answers), correlation]() mutable {
                serve<Request, Response, Handler>(std::move(call), std::move(request),
                                                  std::move(answers), correlation);
            });
        }
    serve<Request, Response, Handler>(std::move(call), *std::move(request), std::move(answers),
                                      correlation);
}

struct Row {
    kafka::ApiKey key;
    Effect effect;
    Run run;
};

#define ROW(key, effect, name)                                               \
    {                                                                        \
        kafka::ApiKey::key, Effect::effect,                                  \
            run<kafka::name##Request, kafka::name##Response, &handlers::key> \
    }
constexpr Row rows[] = {
    ROW(produce, appends, Produce),
    ROW(fetch, reads, Fetch),
    ROW(list_offsets, reads, ListOffsets),
    ROW(metadata, reads, Metadata),
    ROW(offset_commit, changes, OffsetCommit),
    ROW(offset_fetch, reads, OffsetFetch),
    ROW(find_coordinator, reads, FindCoordinator),
    ROW(join_group, changes, JoinGroup),
    ROW(heartbeat, reads, Heartbeat),
    ROW(leave_group, changes, LeaveGroup),
    ROW(sync_group, changes, SyncGroup),
    ROW(describe_groups, reads, DescribeGroups),
    ROW(list_groups, reads, ListGroups),
    ROW(sasl_handshake, changes, SaslHandshake),
    ROW(api_versions, reads, ApiVersions),
    ROW(create_topics, changes, CreateTopics),
    ROW(delete_topics, changes, DeleteTopics),
    ROW(delete_records, changes, DeleteRecords),
    ROW(init_producer_id, changes, InitProducerId),
    ROW(offset_for_leader_epoch, reads, OffsetForLeaderEpoch),
    ROW(add_partitions_to_txn, changes, AddPartitionsToTxn),
    ROW(add_offsets_to_txn, changes, AddOffsetsToTxn),
    ROW(end_txn, changes, EndTxn),
    ROW(write_txn_markers, changes, WriteTxnMarkers),
    ROW(txn_offset_commit, changes, TxnOffsetCommit),
    ROW(describe_configs, reads, DescribeConfigs),
    ROW(alter_configs, changes, AlterConfigs),
    ROW(describe_log_dirs, reads, DescribeLogDirs),
    ROW(sasl_authenticate, changes, SaslAuthenticate),
    ROW(create_partitions, changes, CreatePartitions),
    ROW(delete_groups, changes, DeleteGroups),
    ROW(incremental_alter_configs, changes, IncrementalAlterConfigs),
    ROW(offset_delete, changes, OffsetDelete),
    ROW(describe_cluster, reads, DescribeCluster),
    ROW(list_config_resources, reads, ListConfigResources),
    ROW(describe_topic_partitions, reads, DescribeTopicPartitions),
    ROW(elect_leaders, changes, ElectLeaders),
    ROW(alter_partition_reassignments, changes, AlterPartitionReassignments),
    ROW(list_partition_reassignments, reads, ListPartitionReassignments),
    ROW(describe_quorum, reads, DescribeQuorum),
    ROW(update_features, changes, UpdateFeatures),
    ROW(unregister_broker, changes, UnregisterBroker),
    ROW(add_raft_voter, changes, AddRaftVoter),
    ROW(remove_raft_voter, changes, RemoveRaftVoter),
    ROW(alter_replica_log_dirs, changes, AlterReplicaLogDirs),
    ROW(consumer_group_heartbeat, reads, ConsumerGroupHeartbeat),
    ROW(create_delegation_token, changes, CreateDelegationToken),
    ROW(renew_delegation_token, changes, RenewDelegationToken),
    ROW(expire_delegation_token, changes, ExpireDelegationToken),
    ROW(describe_delegation_token, reads, DescribeDelegationToken),
    ROW(create_acls, changes, CreateAcls),
    ROW(delete_acls, changes, DeleteAcls),
    ROW(describe_acls, reads, DescribeAcls),
    ROW(describe_client_quotas, reads, DescribeClientQuotas),
    ROW(describe_producers, reads, DescribeProducers),
    ROW(describe_transactions, reads, DescribeTransactions),
    ROW(describe_user_scram_credentials, reads, DescribeUserScramCredentials),
    ROW(alter_client_quotas, changes, AlterClientQuotas),
    ROW(alter_user_scram_credentials, changes, AlterUserScramCredentials),
    ROW(list_transactions, reads, ListTransactions),
    ROW(share_group_heartbeat, reads, ShareGroupHeartbeat),
};
#undef ROW

constexpr bool has_row(kafka::ApiKey key) {
    for (const Row& row : rows)
        if (row.key == key) return true;
    return false;
}

/// Every API that is advertised has a handler.
static_assert([] {
    for (const auto& api : kafka::apis)
        if (!has_row(api.key)) return false;
    return std::size(rows) == kafka::apis.size();
}());

const Row& row_of(kafka::ApiKey key) {
    for (const Row& row : rows)
        if (row.key == key) return row;
    base::CheckFailure(__FILE__, __LINE__, "the key has a row");
}

}  // namespace

void dispatch(const kafka::Request& request, CallPtr call, std::shared_ptr<Responder> answers) {
    if (!request.version_served) {
        return answers->respond(kafka::encode_response(request.header.correlation_id,
                                                       kafka::unsupported_api_versions(), 0),
                                {});
    }
    row_of(request.api->key).run(request, std::move(call), std::move(answers));
}

Effect effect_of(kafka::ApiKey key) { return row_of(key).effect; }

config::ClientFamily family_named_by(const kafka::Request& in, const Settings& settings) {
    if (!in.version_served) return config::ClientFamily::other;
    const auto request = read_body<kafka::ApiVersionsRequest>(in.body, in.header.api_version);
    if (!request.ok()) return config::ClientFamily::other;
    return config::client_family(request->client_software_name, request->client_software_version,
                                 settings.librdkafka_names);
}

}  // namespace broker
