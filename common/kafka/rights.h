#pragma once
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "common/kafka/api.h"
#include "common/kafka/errors.h"
#include "common/security/rights/acl.h"

namespace rights {
class Authorizer;
struct Client;
struct Decision;
}  // namespace rights

namespace kafka {

/// The permission that a client needs for an operation on a resource.
struct Right {
    rights::Operation operation{};
    rights::ResourceType on{};
    /// The error for a denied resource; `none` means that the resource is omitted from the
    /// response.
    ErrorCode refusal = ErrorCode::none;
    /// An operation on the cluster that also grants the right.
    rights::Operation or_on_cluster{};
    /// Whether any resource of the type suffices, so that the name is ignored.
    bool on_any = false;
    /// The API that requires the right, as set by right(); nullopt if it is not from api_rights.
    std::optional<ApiKey> api = std::nullopt;

    bool operator==(const Right&) const = default;
};

struct ApiRight {
    ApiKey api;
    Right right;
};

/// Helpers for the rows of api_rights.
namespace row {

using enum rights::Operation;
using rights::Operation;
using rights::ResourceType;

inline constexpr auto no_topic = ErrorCode::topic_authorization_failed;

constexpr Right on_topic(Operation operation, Operation or_on_cluster = {}) {
    return {operation, ResourceType::topic, no_topic, or_on_cluster};
}
constexpr Right on_group(Operation operation, Operation or_on_cluster = {}) {
    return {operation, ResourceType::group, ErrorCode::group_authorization_failed, or_on_cluster};
}
constexpr Right on_id(Operation operation) {
    return {operation, ResourceType::transactional_id,
            ErrorCode::transactional_id_authorization_failed};
}
constexpr Right on_cluster(Operation operation, Operation or_on_cluster = {},
                           ErrorCode refusal = ErrorCode::cluster_authorization_failed) {
    return {operation, ResourceType::cluster, refusal, or_on_cluster};
}
constexpr Right on_any_topic(Operation operation, Operation or_on_cluster) {
    return {operation, ResourceType::topic, ErrorCode::cluster_authorization_failed, or_on_cluster,
            true};
}
constexpr Right on_token(Operation operation) {
    return {operation, ResourceType::delegation_token,
            ErrorCode::delegation_token_authorization_failed};
}
constexpr Right on_user(Operation operation) {
    return {operation, ResourceType::user, ErrorCode::delegation_token_authorization_failed};
}
constexpr Right omitted(Right right) {
    right.refusal = ErrorCode::none;
    return right;
}

}  // namespace row

/// The rights that each supported API requires, over any transport. Handlers get their rows with
/// right().
inline constexpr auto api_rights = [] {
    using namespace row;
    return std::to_array<ApiRight>({
        {ApiKey::produce, on_topic(write)},
        {ApiKey::produce, on_id(write)},  // if the records belong to a transaction
        {ApiKey::fetch, on_topic(read)},
        {ApiKey::fetch, on_cluster(cluster_action, {}, no_topic)},  // instead, with a replica's id
        {ApiKey::list_offsets, on_topic(describe)},
        {ApiKey::metadata, on_topic(describe)},             // omitted when listing all topics
        {ApiKey::metadata, on_topic(create, create)},       // to auto-create the topic
        {ApiKey::metadata, omitted(on_cluster(describe))},  // its authorized operations
        {ApiKey::offset_commit, on_group(read)},
        {ApiKey::offset_commit, on_topic(read)},
        {ApiKey::offset_fetch, on_group(describe)},
        {ApiKey::offset_fetch, on_topic(describe)},
        {ApiKey::find_coordinator, on_group(describe)},
        {ApiKey::find_coordinator, on_id(describe)},
        {ApiKey::find_coordinator, on_cluster(cluster_action)},  // for share groups
        {ApiKey::join_group, on_group(read)},
        {ApiKey::heartbeat, on_group(read)},
        {ApiKey::leave_group, on_group(read)},
        {ApiKey::sync_group, on_group(read)},
        {ApiKey::describe_groups, on_group(describe)},
        {ApiKey::list_groups, omitted(on_group(describe, describe))},
        {ApiKey::sasl_handshake, {}},
        {ApiKey::api_versions, {}},
        {ApiKey::create_topics, on_topic(create, create)},
        {ApiKey::create_topics, on_topic(describe_configs)},  // to return the new configs
        {ApiKey::delete_topics, on_topic(remove, remove)},
        {ApiKey::delete_topics, on_topic(describe, remove)},  // by name, or to learn the name
        {ApiKey::delete_records, on_topic(remove)},
        {ApiKey::init_producer_id, on_id(write)},
        {ApiKey::init_producer_id, on_id(two_phase_commit)},
        {ApiKey::init_producer_id, on_any_topic(write, idempotent_write)},  // without an id
        {ApiKey::offset_for_leader_epoch, on_topic(describe, cluster_action)},
        {ApiKey::add_partitions_to_txn, on_id(write)},
        {ApiKey::add_partitions_to_txn, on_topic(write)},
        {ApiKey::add_partitions_to_txn, on_cluster(cluster_action)},  // alone, from version 4 on
        {ApiKey::add_offsets_to_txn, on_id(write)},
        {ApiKey::add_offsets_to_txn, on_group(read)},
        {ApiKey::end_txn, on_id(write)},
        {ApiKey::write_txn_markers, on_cluster(alter, cluster_action)},
        {ApiKey::txn_offset_commit, on_id(write)},
        {ApiKey::txn_offset_commit, on_group(read)},
        {ApiKey::txn_offset_commit, on_topic(read)},
        {ApiKey::describe_acls, on_cluster(describe)},
        {ApiKey::create_acls, on_cluster(alter)},
        {ApiKey::delete_acls, on_cluster(alter)},
        {ApiKey::describe_configs, on_topic(describe_configs)},
        {ApiKey::describe_configs, on_group(describe_configs)},
        {ApiKey::describe_configs, on_cluster(describe_configs)},
        {ApiKey::alter_configs, on_topic(alter_configs)},
        {ApiKey::alter_configs, on_group(alter_configs)},
        {ApiKey::alter_configs, on_cluster(alter_configs)},
        {ApiKey::alter_configs, on_topic(write)},  // to send dead letters to it
        {ApiKey::alter_configs, on_group(read)},   // to copy its records there
        {ApiKey::alter_replica_log_dirs, on_cluster(alter)},
        {ApiKey::describe_log_dirs, on_cluster(describe)},
        {ApiKey::sasl_authenticate, {}},
        {ApiKey::create_partitions, on_topic(alter)},
        {ApiKey::create_delegation_token, on_user(create_tokens)},  // for another user
        {ApiKey::renew_delegation_token, {}},                       // for owner and renewers
        {ApiKey::expire_delegation_token, {}},
        {ApiKey::describe_delegation_token, omitted(on_token(describe))},  // of other users
        {ApiKey::describe_delegation_token, omitted(on_user(describe_tokens))},
        {ApiKey::delete_groups, on_group(remove)},
        {ApiKey::elect_leaders, on_cluster(alter)},
        {ApiKey::incremental_alter_configs, on_topic(alter_configs)},
        {ApiKey::incremental_alter_configs, on_group(alter_configs)},
        {ApiKey::incremental_alter_configs, on_cluster(alter_configs)},
        {ApiKey::incremental_alter_configs, on_topic(write)},  // to send dead letters to it
        {ApiKey::incremental_alter_configs, on_group(read)},   // to copy its records there
        {ApiKey::alter_partition_reassignments, on_cluster(alter)},
        {ApiKey::list_partition_reassignments, on_cluster(describe)},
        {ApiKey::offset_delete, on_group(remove)},
        {ApiKey::offset_delete, on_topic(read)},
        {ApiKey::describe_client_quotas, on_cluster(describe_configs)},
        {ApiKey::alter_client_quotas, on_cluster(alter_configs)},
        {ApiKey::describe_user_scram_credentials, on_cluster(describe)},
        {ApiKey::alter_user_scram_credentials, on_cluster(alter)},
        {ApiKey::describe_quorum, on_cluster(describe)},
        {ApiKey::update_features, on_cluster(alter)},
        {ApiKey::describe_cluster, omitted(on_cluster(describe))},  // its authorized operations
        {ApiKey::describe_producers, on_topic(read)},
        {ApiKey::unregister_broker, on_cluster(alter)},
        {ApiKey::describe_transactions, on_id(describe)},
        {ApiKey::describe_transactions, omitted(on_topic(describe))},
        {ApiKey::list_transactions, omitted(on_id(describe))},
        {ApiKey::consumer_group_heartbeat, on_group(read)},
        {ApiKey::consumer_group_heartbeat, on_topic(describe)},  // for all subscribed topics
        {ApiKey::list_config_resources, on_cluster(describe_configs)},
        {ApiKey::describe_topic_partitions, on_topic(describe)},  // omitted when listing all topics
        {ApiKey::share_group_heartbeat, on_group(read)},
        {ApiKey::share_group_heartbeat, on_topic(describe)},  // for all subscribed topics
        {ApiKey::add_raft_voter, on_cluster(alter)},
        {ApiKey::remove_raft_voter, on_cluster(alter)},
        {ApiKey::unregister_controller, on_cluster(alter)},
        {ApiKey::consumer_group_describe, on_group(describe)},
        {ApiKey::consumer_group_describe, on_topic(describe)},
        {ApiKey::share_group_describe, on_group(describe)},
        {ApiKey::share_group_describe, on_topic(describe)},
        {ApiKey::streams_group_heartbeat, on_group(read)},
        {ApiKey::streams_group_heartbeat, on_topic(describe)},  // for all topics of the topology
        {ApiKey::streams_group_heartbeat, on_topic(create, create)},  // for its internal topics
        {ApiKey::streams_group_describe, on_group(describe)},
        {ApiKey::streams_group_describe, on_topic(describe)},
        {ApiKey::share_fetch, on_group(read)},
        {ApiKey::share_fetch, on_topic(read)},
        {ApiKey::share_acknowledge, on_group(read)},
        {ApiKey::share_acknowledge, on_topic(read)},
        {ApiKey::initialize_share_group_state, on_cluster(cluster_action)},
        {ApiKey::read_share_group_state, on_cluster(cluster_action)},
        {ApiKey::write_share_group_state, on_cluster(cluster_action)},
        {ApiKey::delete_share_group_state, on_cluster(cluster_action)},
        {ApiKey::read_share_group_state_summary, on_cluster(cluster_action)},
        {ApiKey::describe_share_group_offsets, on_group(describe)},
        {ApiKey::describe_share_group_offsets, on_topic(describe)},
        {ApiKey::alter_share_group_offsets, on_group(read)},
        {ApiKey::alter_share_group_offsets, on_topic(read)},
        {ApiKey::delete_share_group_offsets, on_group(remove)},
        {ApiKey::delete_share_group_offsets, on_topic(read)},
        {ApiKey::alter_link, on_cluster(alter)},
        {ApiKey::describe_links, on_cluster(describe)},
        {ApiKey::alter_deleted_topic, on_cluster(alter)},
        {ApiKey::describe_deleted_topics, on_cluster(describe)},
        {ApiKey::create_backup, on_cluster(alter)},
        {ApiKey::describe_backups, on_cluster(describe)},
        {ApiKey::cut_backup, on_cluster(cluster_action)},
        {ApiKey::claim_bucket, on_cluster(alter)},
    });
}();

/// Looks up a row of api_rights. Does not compile if there is no such row.
consteval Right right(ApiKey api, rights::Operation operation, rights::ResourceType on) {
    for (const ApiRight& row : api_rights)
        if (row.api == api && row.right.operation == operation && row.right.on == on) {
            Right found = row.right;
            found.api = api;
            return found;
        }
    throw "api_rights has no such row";
}

/// The right to a resource's configs, and the name to check it against. `type` is the resource type
/// as numbered in config requests.
template <ApiKey api, rights::Operation operation>
std::pair<Right, std::string_view> config_right(int8_t type, std::string_view name) {
    constexpr int8_t topic = 2, group = 32;
    if (type == topic) return {right(api, operation, rights::ResourceType::topic), name};
    if (type == group) return {right(api, operation, rights::ResourceType::group), name};
    return {right(api, operation, rights::ResourceType::cluster), rights::kClusterName};
}

/// Whether the client has the right to the named resource. For the cluster resource the name, such
/// as a broker id, is ignored.
rights::Decision decide(const rights::Authorizer&, const rights::Client&, const Right&,
                        std::string_view name);
/// The error for a denied resource. While the ACLs are not loaded, it is a retriable error.
ErrorCode refusal(const Right&, const rights::Decision&);

}  // namespace kafka
