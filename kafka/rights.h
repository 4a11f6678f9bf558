#pragma once
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "kafka/api.h"
#include "kafka/errors.h"
#include "security/rights/acl.h"

namespace rights {
class Authorizer;
struct Client;
struct Decision;
}  // namespace rights

namespace kafka {

/// What a client must be allowed to have something done to a resource.
struct Right {
    rights::Operation operation{};
    rights::ResourceType on{};
    /// What it is told of the resource otherwise; none: the resource is left out of the answer.
    ErrorCode refusal = ErrorCode::none;
    /// An operation on the cluster that is enough, too.
    rights::Operation or_on_cluster{};
    /// Any resource of the type will do: the name is not looked at.
    bool on_any = false;
    /// Which API asks for it, as right() says; none of a right that is no row below.
    std::optional<ApiKey> api = std::nullopt;

    bool operator==(const Right&) const = default;
};

struct ApiRight {
    ApiKey api;
    Right right;
};

/// Words for the rows below.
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
constexpr Right left_out(Right right) {
    right.refusal = ErrorCode::none;
    return right;
}

}  // namespace row

/// What each API that is served asks of its client, on whatever way it is called. Handlers take
/// their rows from here by right().
inline constexpr auto api_rights = [] {
    using namespace row;
    return std::to_array<ApiRight>({
        {ApiKey::produce, on_topic(write)},
        {ApiKey::produce, on_id(write)},  // if the records belong to a transaction
        {ApiKey::fetch, on_topic(read)},
        {ApiKey::fetch, on_cluster(cluster_action, {}, no_topic)},  // instead, with a replica's id
        {ApiKey::list_offsets, on_topic(describe)},
        {ApiKey::metadata, on_topic(describe)},              // left out if all were asked for
        {ApiKey::metadata, on_topic(create, create)},        // to create what is missing
        {ApiKey::metadata, left_out(on_cluster(describe))},  // its authorized operations
        {ApiKey::offset_commit, on_group(read)},
        {ApiKey::offset_commit, on_topic(read)},
        {ApiKey::offset_fetch, on_group(describe)},
        {ApiKey::offset_fetch, on_topic(describe)},
        {ApiKey::find_coordinator, on_group(describe)},
        {ApiKey::find_coordinator, on_id(describe)},
        {ApiKey::find_coordinator, on_cluster(cluster_action)},  // of share groups
        {ApiKey::join_group, on_group(read)},
        {ApiKey::heartbeat, on_group(read)},
        {ApiKey::leave_group, on_group(read)},
        {ApiKey::sync_group, on_group(read)},
        {ApiKey::describe_groups, on_group(describe)},
        {ApiKey::list_groups, left_out(on_group(describe, describe))},
        {ApiKey::sasl_handshake, {}},
        {ApiKey::api_versions, {}},
        {ApiKey::create_topics, on_topic(create, create)},
        {ApiKey::create_topics, on_topic(describe_configs)},  // to be told how it was created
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
        {ApiKey::alter_replica_log_dirs, on_cluster(alter)},
        {ApiKey::describe_log_dirs, on_cluster(describe)},
        {ApiKey::sasl_authenticate, {}},
        {ApiKey::create_partitions, on_topic(alter)},
        {ApiKey::create_delegation_token, on_user(create_tokens)},  // for another user
        {ApiKey::renew_delegation_token, {}},                       // the token says who may
        {ApiKey::expire_delegation_token, {}},
        {ApiKey::describe_delegation_token, left_out(on_token(describe))},  // of other users
        {ApiKey::describe_delegation_token, left_out(on_user(describe_tokens))},
        {ApiKey::delete_groups, on_group(remove)},
        {ApiKey::elect_leaders, on_cluster(alter)},
        {ApiKey::incremental_alter_configs, on_topic(alter_configs)},
        {ApiKey::incremental_alter_configs, on_group(alter_configs)},
        {ApiKey::incremental_alter_configs, on_cluster(alter_configs)},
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
        {ApiKey::describe_cluster, left_out(on_cluster(describe))},  // its authorized operations
        {ApiKey::describe_producers, on_topic(read)},
        {ApiKey::unregister_broker, on_cluster(alter)},
        {ApiKey::describe_transactions, on_id(describe)},
        {ApiKey::describe_transactions, left_out(on_topic(describe))},
        {ApiKey::list_transactions, left_out(on_id(describe))},
        {ApiKey::consumer_group_heartbeat, on_group(read)},
        {ApiKey::consumer_group_heartbeat, on_topic(describe)},  // of all topics that it names
        {ApiKey::list_config_resources, on_cluster(describe_configs)},
        {ApiKey::describe_topic_partitions, on_topic(describe)},  // left out if all were asked for
        {ApiKey::share_group_heartbeat, on_group(read)},
        {ApiKey::share_group_heartbeat, on_topic(describe)},  // of all topics that it names
        {ApiKey::add_raft_voter, on_cluster(alter)},
        {ApiKey::remove_raft_voter, on_cluster(alter)},
    });
}();

/// The right that a handler asks for: one that the API has no row for does not compile.
consteval Right right(ApiKey api, rights::Operation operation, rights::ResourceType on) {
    for (const ApiRight& row : api_rights)
        if (row.api == api && row.right.operation == operation && row.right.on == on) {
            Right found = row.right;
            found.api = api;
            return found;
        }
    throw "api_rights has no such row";
}

/// The right to the configs of a resource, and the name to check it on. `type`: as requests about
/// configs number it.
template <ApiKey api, rights::Operation operation>
std::pair<Right, std::string_view> config_right(int8_t type, std::string_view name) {
    constexpr int8_t topic = 2, group = 32;
    if (type == topic) return {right(api, operation, rights::ResourceType::topic), name};
    if (type == group) return {right(api, operation, rights::ResourceType::group), name};
    return {right(api, operation, rights::ResourceType::cluster), rights::kClusterName};
}

/// Whether the client has the right to the resource of that name. Of the cluster there is but one,
/// whichever broker was named.
rights::Decision decide(const rights::Authorizer&, const rights::Client&, const Right&,
                        std::string_view name);
/// The same for a right that needs no name: to the cluster, or to any resource of a type.
rights::Decision decide(const rights::Authorizer&, const rights::Client&, const Right&);
/// What it is told of a resource that it has no right to. While ACLs are not loaded that is an
/// error after which clients try again.
ErrorCode refusal(const Right&, const rights::Decision&);

}  // namespace kafka
