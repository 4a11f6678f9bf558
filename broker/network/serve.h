// The APIs with their handlers, and the steps from a request's bytes to its handler.
#pragma once
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/network/audited.h"
#include "broker/network/new_topics.h"
#include "broker/network/request_entries.h"
#include "broker/network/request_limits.h"
#include "broker/network/route.h"
#include "broker/network/slices.h"
#include "broker/requests/relay.h"
#include "broker/requests/worker_job.h"
#include "common/kafka/header.h"
#include "common/kafka/messages/all.h"

// X(key, effect, name of its messages), for the requests of running producers and consumers.
#define MOLDAU_DATA_APIS(X)                                      \
    X(produce, appends, Produce)                                 \
    X(fetch, reads, Fetch)                                       \
    X(list_offsets, reads, ListOffsets)                          \
    X(metadata, reads, Metadata)                                 \
    X(offset_commit, changes, OffsetCommit)                      \
    X(offset_fetch, reads, OffsetFetch)                          \
    X(find_coordinator, reads, FindCoordinator)                  \
    X(join_group, changes, JoinGroup)                            \
    X(heartbeat, reads, Heartbeat)                               \
    X(leave_group, changes, LeaveGroup)                          \
    X(sync_group, changes, SyncGroup)                            \
    X(init_producer_id, changes, InitProducerId)                 \
    X(offset_for_leader_epoch, reads, OffsetForLeaderEpoch)      \
    X(add_partitions_to_txn, changes, AddPartitionsToTxn)        \
    X(add_offsets_to_txn, changes, AddOffsetsToTxn)              \
    X(end_txn, changes, EndTxn)                                  \
    X(write_txn_markers, changes, WriteTxnMarkers)               \
    X(txn_offset_commit, changes, TxnOffsetCommit)               \
    X(consumer_group_heartbeat, changes, ConsumerGroupHeartbeat) \
    X(share_group_heartbeat, changes, ShareGroupHeartbeat)       \
    X(share_fetch, changes, ShareFetch)                          \
    X(share_acknowledge, changes, ShareAcknowledge)

// The same for all other requests. serve_admin.cc compiles them, as cold code.
#define MOLDAU_ADMIN_APIS(X)                                                \
    X(describe_groups, reads, DescribeGroups)                               \
    X(list_groups, reads, ListGroups)                                       \
    X(sasl_handshake, changes, SaslHandshake)                               \
    X(api_versions, reads, ApiVersions)                                     \
    X(create_topics, changes, CreateTopics)                                 \
    X(delete_topics, changes, DeleteTopics)                                 \
    X(delete_records, changes, DeleteRecords)                               \
    X(describe_configs, reads, DescribeConfigs)                             \
    X(alter_configs, changes, AlterConfigs)                                 \
    X(describe_log_dirs, reads, DescribeLogDirs)                            \
    X(sasl_authenticate, changes, SaslAuthenticate)                         \
    X(create_partitions, changes, CreatePartitions)                         \
    X(delete_groups, changes, DeleteGroups)                                 \
    X(incremental_alter_configs, changes, IncrementalAlterConfigs)          \
    X(offset_delete, changes, OffsetDelete)                                 \
    X(describe_cluster, reads, DescribeCluster)                             \
    X(list_config_resources, reads, ListConfigResources)                    \
    X(describe_topic_partitions, reads, DescribeTopicPartitions)            \
    X(elect_leaders, changes, ElectLeaders)                                 \
    X(alter_partition_reassignments, changes, AlterPartitionReassignments)  \
    X(list_partition_reassignments, reads, ListPartitionReassignments)      \
    X(describe_quorum, reads, DescribeQuorum)                               \
    X(update_features, changes, UpdateFeatures)                             \
    X(unregister_broker, changes, UnregisterBroker)                         \
    X(add_raft_voter, changes, AddRaftVoter)                                \
    X(remove_raft_voter, changes, RemoveRaftVoter)                          \
    X(unregister_controller, changes, UnregisterController)                 \
    X(alter_replica_log_dirs, changes, AlterReplicaLogDirs)                 \
    X(create_delegation_token, changes, CreateDelegationToken)              \
    X(renew_delegation_token, changes, RenewDelegationToken)                \
    X(expire_delegation_token, changes, ExpireDelegationToken)              \
    X(describe_delegation_token, reads, DescribeDelegationToken)            \
    X(create_acls, changes, CreateAcls)                                     \
    X(delete_acls, changes, DeleteAcls)                                     \
    X(describe_acls, reads, DescribeAcls)                                   \
    X(describe_client_quotas, reads, DescribeClientQuotas)                  \
    X(describe_producers, reads, DescribeProducers)                         \
    X(describe_transactions, reads, DescribeTransactions)                   \
    X(describe_user_scram_credentials, reads, DescribeUserScramCredentials) \
    X(alter_client_quotas, changes, AlterClientQuotas)                      \
    X(alter_user_scram_credentials, changes, AlterUserScramCredentials)     \
    X(list_transactions, reads, ListTransactions)                           \
    X(consumer_group_describe, reads, ConsumerGroupDescribe)                \
    X(share_group_describe, reads, ShareGroupDescribe)                      \
    X(streams_group_heartbeat, changes, StreamsGroupHeartbeat)              \
    X(streams_group_describe, reads, StreamsGroupDescribe)                  \
    X(initialize_share_group_state, changes, InitializeShareGroupState)     \
    X(read_share_group_state, changes, ReadShareGroupState)                 \
    X(write_share_group_state, changes, WriteShareGroupState)               \
    X(delete_share_group_state, changes, DeleteShareGroupState)             \
    X(read_share_group_state_summary, reads, ReadShareGroupStateSummary)    \
    X(describe_share_group_offsets, reads, DescribeShareGroupOffsets)       \
    X(alter_share_group_offsets, changes, AlterShareGroupOffsets)           \
    X(delete_share_group_offsets, changes, DeleteShareGroupOffsets)         \
    X(alter_link, changes, AlterLink)                                       \
    X(describe_links, reads, DescribeLinks)                                 \
    X(alter_deleted_topic, changes, AlterDeletedTopic)                      \
    X(describe_deleted_topics, reads, DescribeDeletedTopics)                \
    X(create_backup, changes, CreateBackup)                                 \
    X(describe_backups, reads, DescribeBackups)                             \
    X(claim_bucket, changes, ClaimBucket)                                   \
    X(cut_backup, changes, CutBackup)

#define MOLDAU_SERVE(key, name) \
    serve_request<kafka::name##Request, kafka::name##Response, &handlers::key>

namespace broker {

/// Ignores trailing bytes, as Kafka does: librdkafka 2.16 ends its Metadata requests
/// with three bytes too many, and kafka-go its DescribeAcls requests with one.
template <class Request>
base::Result<Request> read_body(base::View body, kafka::Version version, kafka::Budget budget) {
    return kafka::decode_front<Request>(body, version, budget);
}

inline RequestLimits limits_of(const Call& call, const kafka::Request& in) {
    if (!differs(call, config::Difference::request_limits))
        return RequestLimits::none(in.body.size());
    return RequestLimits::of(in.api->key, call.local.newest->partition_count(), in.body.size());
}

/// Closes the connection of a request whose body does not match its version, or exceeds a limit.
inline void close_malformed(const kafka::Request& in, const base::Status& error,
                            Responder& responder) {
    responder.close(std::string(in.api->name) + " version " +
                    std::to_string(in.header.api_version) + ": " + base::message(error));
}

/// A request over a limit gets INVALID_REQUEST, if its response can have an error as a whole.
/// Clients ignore that of Metadata, and would take the response for an empty cluster.
template <class Response>
void reject(const kafka::Request& in, const base::Status& error,
            const std::shared_ptr<Responder>& responder) {
    if (!absl::IsResourceExhausted(error)) return close_malformed(in, error, *responder);
    if constexpr (Response::api.key != kafka::ApiKey::metadata &&
                  requires(Response response) { response.error_code; }) {
        const kafka::Version version = in.header.api_version;
        Response response;
        const base::Bytes without_error = kafka::encode(response, version).bytes;
        response.error_code = kafka::ErrorCode::invalid_request;
        if (kafka::encode(response, version).bytes != without_error) {
            if constexpr (requires { response.error_message; })
                response.error_message = base::message(error);
            Reply<Response> reply(responder, in.header.correlation_id, version);
            return reply(response);
        }
    }
    close_malformed(in, error, *responder);
}

/// Relays the request if another broker must handle it, and returns whether it did.
template <class Request>
bool try_relay(const CallPtr& call, const Request& request, std::shared_ptr<Responder>& responder) {
    if (!call->relay) return false;
    bool has_response = true;
    if constexpr (std::is_same_v<Request, kafka::ProduceRequest>) {
        has_response = request.acks != 0;
        // A closing connection rejects it here.
        if (has_response && call->leader_view && call->leader_view->stale()) return false;
    }
    const auto to = who_answers(*call, request);
    if (!to) return false;
    call->relay->pass_on(*to, std::move(call->frame), has_response ? responder : nullptr);
    if (!has_response) responder->no_response();
    return true;
}

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void audit_and_handle(CallPtr call, Request request, std::shared_ptr<Responder> responder,
                      int32_t correlation) {
    if constexpr (audit::Audited<Request, Response>)
        responder = audited<Response>(*call, request, std::move(responder));
    // Only record batches stay where they were received.
    if constexpr (!std::is_same_v<Request, kafka::ProduceRequest>) call->frame = {};
    const auto version = call->version;
    Handler(std::move(call), std::move(request),
            Reply<Response>(std::move(responder), correlation, version));
}

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void call_handler(CallPtr call, Request request, std::shared_ptr<Responder> responder,
                  int32_t correlation) {
    if (try_relay(call, request, responder)) return;
    constexpr auto serve = audit_and_handle<Request, Response, Handler>;
    if constexpr (IsSliced<Request>) {
        if (exceeds_a_slice(request)) {
            call->frame = {};
            Reply<Response> reply(std::move(responder), correlation, call->version);
            return std::make_shared<Slices<Request, Response>>(serve, std::move(call),
                                                               std::move(request), std::move(reply))
                ->serve_next();
        }
    }
    serve(std::move(call), std::move(request), std::move(responder), correlation);
}

template <class Request>
base::Result<Request> read_within_limits(const kafka::Request& in, const RequestLimits& limits) {
    auto request = read_body<Request>(in.body, in.header.api_version, limits.budget);
    if (!request.ok()) return request;
    RETURN_IF_ERROR(limits.check(count_entries(*request)));
    RepeatFilter(limits.repeats).apply(*request);
    return request;
}

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void serve_decoded(const kafka::Request& in, base::Result<Request>&& request, CallPtr call,
                   std::shared_ptr<Responder> responder) {
    if (!request.ok()) return reject<Response>(in, request.status(), responder);
    const int32_t correlation = in.header.correlation_id;
    if constexpr (MayNameTopics<Request>)
        if (names_unknown_topic(*call, *request)) {
            const CallPtr pending = call;
            return catch_up(pending, [call = std::move(call), request = *std::move(request),
                                      responder = std::move(responder), correlation]() mutable {
                call_handler<Request, Response, Handler>(std::move(call), std::move(request),
                                                         std::move(responder), correlation);
            });
        }
    call_handler<Request, Response, Handler>(std::move(call), *std::move(request),
                                             std::move(responder), correlation);
}

/// Not the requests whose order on their connection matters although they run side by side.
template <class Request>
concept MayDecodeOnWorker = !std::is_same_v<Request, kafka::ProduceRequest> &&
                            !std::is_same_v<Request, kafka::FetchRequest>;

template <class Request, class Response, void (*Handler)(CallPtr, Request, Reply<Response>)>
void serve_request(const kafka::Request& in, CallPtr call, std::shared_ptr<Responder> responder) {
    constexpr auto serve = serve_decoded<Request, Response, Handler>;
    const auto limits = limits_of(*call, in);
    if constexpr (MayDecodeOnWorker<Request>)
        if (in.body.size() > kMaxDecodedBytesOnShard)
            return run_on_worker(call, [in, limits, call, responder] {
                return [in, call, responder,
                        request = read_within_limits<Request>(in, limits)]() mutable {
                    if (responder->is_open()) serve(in, std::move(request), call, responder);
                };
            });
    serve(in, read_within_limits<Request>(in, limits), std::move(call), std::move(responder));
}

}  // namespace broker
