// The authorization errors of each API, and that they don't reveal which resources exist.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>

#include "absl/strings/str_replace.h"
#include "broker/backup_service.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "common/kafka/messages/all.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/features.h"

namespace broker::handlers {
namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;
using testing::Contains;
using testing::Not;

constexpr auto no_topic = ErrorCode::topic_authorization_failed;
constexpr auto no_group = ErrorCode::group_authorization_failed;
constexpr auto no_cluster = ErrorCode::cluster_authorization_failed;
constexpr auto no_id = ErrorCode::transactional_id_authorization_failed;

/// Collects all error codes of a response, at any depth.
class ErrorCodeCollector {
  public:
    template <class Value, class... Versions>
    void operator()(const char*, const Value& value, Versions...) {
        visit(value);
    }
    template <class Value, class... Versions>
    void tag(int, const char*, const Value& value, Versions...) {
        visit(value);
    }
    template <class Value>
    void visit(const Value& value) {
        if constexpr (std::is_same_v<Value, ErrorCode>) found.insert(value);
        else if constexpr (requires { Value::fields(value, *this); }) Value::fields(value, *this);
    }
    template <class Value>
    void visit(const std::optional<Value>& value) {
        if (value) visit(*value);
    }
    template <class Value>
    void visit(const std::vector<Value>& values) {
        for (const auto& value : values) visit(value);
    }

    std::set<ErrorCode> found;
};

struct ResponseSummary {
    std::set<ErrorCode> codes;
    std::string bytes;
};

struct RequiredAcl {
    Operation operation;
    ResourceType type;
    std::string name;  // empty: the topic of the request
    ErrorCode refusal;
};

struct Row {
    ApiKey api;
    std::function<ResponseSummary(TestBroker&, const std::string& topic)> send;
    std::vector<RequiredAcl> needs;
};

template <class Request, class Response>
Row row(void (*handler)(CallPtr, Request, Reply<Response>), kafka::Version version,
        std::type_identity_t<void (*)(Request&, const std::string&)> fill,
        std::vector<RequiredAcl> needs) {
    const auto send = [=](TestBroker& broker, const std::string& topic) {
        Request request;
        fill(request, topic);
        const auto response = broker.send(handler, request, version);
        ErrorCodeCollector codes;
        codes.visit(response);
        return ResponseSummary{codes.found,
                               std::string(base::as_text(kafka::encode(response, version).bytes))};
    };
    return {Request::api.key, send, std::move(needs)};
}

/// Adds partition 0 of the topic, whatever the request's fields are called.
template <class Topics>
void add(Topics& topics, const std::string& name) {
    auto& topic = topics.emplace_back();
    if constexpr (requires { topic.name; }) topic.name = name;
    else topic.topic = name;
    if constexpr (requires { topic.partitions; }) topic.partitions.emplace_back();
    else if constexpr (requires { topic.partition_data; }) topic.partition_data.emplace_back();
    else topic.partition_indexes.emplace_back();
}

RequiredAcl topic(Operation operation) { return {operation, ResourceType::topic, "", no_topic}; }
RequiredAcl group(Operation operation) { return {operation, ResourceType::group, "g", no_group}; }
RequiredAcl id(Operation operation) {
    return {operation, ResourceType::transactional_id, "t", no_id};
}
RequiredAcl cluster(Operation operation) {
    return {operation, ResourceType::cluster, "kafka-cluster", no_cluster};
}

template <class Request>
void nothing(Request&, const std::string&) {}
template <class Request>
void of_group(Request& request, const std::string&) {
    request.group_id = "g";
}
template <class Request>
void of_topics(Request& request, const std::string& name) {
    add(request.topics, name);
}
template <class Request>
void of_configs(Request& request, const std::string& name) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 2;
    resource.resource_name = name;
}
template <class Request>
void of_broker(Request& request, const std::string&) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 4;
    resource.resource_name = "1";
}
template <class Request>
void subscribed(Request& request, const std::string& name) {
    request.group_id = "g";
    request.subscribed_topic_names = {name};
}

template <class Request>
void of_group_ids(Request& request, const std::string&) {
    request.group_ids = {"g"};
}
template <class Request>
void of_share_session(Request& request, const std::string&) {
    request.group_id = "g";
    request.member_id = "m";
}
template <class Request>
void of_share_state(Request& request, const std::string&) {
    request.group_id = "g";
    request.topics.emplace_back().partitions.emplace_back();
}

std::vector<Row> rows() {
    using Op = Operation;
    return {
        row(produce, 9,
            [](auto& r, auto& name) {
                r.acks = 1;
                add(r.topic_data, name);
            },
            {topic(Op::write)}),
        row(fetch, 12,
            [](auto& r, auto& name) {
                add(r.topics, name);
                r.topics[0].partitions[0].partition_max_bytes = 100;
            },
            {topic(Op::read)}),
        row(list_offsets, 7, of_topics, {topic(Op::describe)}),
        row(offset_for_leader_epoch, 4, of_topics, {topic(Op::describe)}),
        row(delete_records, 2, of_topics, {topic(Op::remove)}),
        row(describe_producers, 0, of_topics, {topic(Op::read)}),
        row(metadata, 9,
            [](auto& r, auto& name) {
                r.topics->push_back({.topic_id = {}, .name = name});
                r.allow_auto_topic_creation = false;
            },
            {topic(Op::describe)}),
        row(describe_topic_partitions, 0, [](auto& r, auto& name) { r.topics.push_back({name}); },
            {topic(Op::describe)}),
        row(create_topics, 7, [](auto& r, auto& name) { r.topics.emplace_back().name = name; },
            {topic(Op::create)}),
        row(create_partitions, 3, [](auto& r, auto& name) { r.topics.emplace_back().name = name; },
            {topic(Op::alter)}),
        row(delete_topics, 6, [](auto& r, auto& name) { r.topics.emplace_back().name = name; },
            {topic(Op::remove)}),
        row(delete_topics, 5, [](auto& r, auto& name) { r.topic_names = {name}; },
            {topic(Op::remove)}),
        row(describe_configs, 4, of_configs, {topic(Op::describe_configs)}),
        row(describe_configs, 4, of_broker, {cluster(Op::describe_configs)}),
        row(alter_configs, 2, of_configs, {topic(Op::alter_configs)}),
        row(alter_configs, 2, of_broker, {cluster(Op::alter_configs)}),
        row(incremental_alter_configs, 1, of_configs, {topic(Op::alter_configs)}),
        row(incremental_alter_configs, 1, of_broker, {cluster(Op::alter_configs)}),
        row(list_config_resources, 1, nothing, {cluster(Op::describe_configs)}),

        row(find_coordinator, 4, [](auto& r, auto&) { r.coordinator_keys = {"g"}; },
            {group(Op::describe)}),
        row(find_coordinator, 4,
            [](auto& r, auto&) {
                r.key_type = 1;
                r.coordinator_keys = {"t"};
            },
            {id(Op::describe)}),
        row(find_coordinator, 6,
            [](auto& r, auto&) {
                r.key_type = 2;
                r.coordinator_keys = {"g:x:0"};
            },
            {cluster(Op::cluster_action)}),
        row(join_group, 9, of_group, {group(Op::read)}),
        row(sync_group, 5, of_group, {group(Op::read)}),
        row(heartbeat, 4, of_group, {group(Op::read)}),
        row(leave_group, 5, of_group, {group(Op::read)}),
        row(consumer_group_heartbeat, 1, subscribed, {group(Op::read), topic(Op::describe)}),
        row(share_group_heartbeat, 1, subscribed, {group(Op::read), topic(Op::describe)}),
        row(streams_group_heartbeat, 1,
            [](auto& r, auto& name) {
                r.group_id = "g";
                r.topology.emplace().subtopologies.emplace_back().source_topics = {name};
            },
            {group(Op::read), topic(Op::describe)}),
        row(streams_group_describe, 1, of_group_ids, {group(Op::describe)}),
        row(consumer_group_describe, 1, of_group_ids, {group(Op::describe)}),
        row(share_group_describe, 1, of_group_ids, {group(Op::describe)}),
        row(share_fetch, 2, of_share_session, {group(Op::read)}),
        row(share_acknowledge, 2, of_share_session, {group(Op::read)}),
        row(describe_share_group_offsets, 1,
            [](auto& r, auto&) { r.groups.emplace_back().group_id = "g"; }, {group(Op::describe)}),
        row(alter_share_group_offsets, 0, of_group, {group(Op::read)}),
        row(delete_share_group_offsets, 0, of_group, {group(Op::remove)}),
        row(initialize_share_group_state, 0, of_share_state, {cluster(Op::cluster_action)}),
        row(read_share_group_state, 0, of_share_state, {cluster(Op::cluster_action)}),
        row(write_share_group_state, 1, of_share_state, {cluster(Op::cluster_action)}),
        row(delete_share_group_state, 0, of_share_state, {cluster(Op::cluster_action)}),
        row(read_share_group_state_summary, 1, of_share_state, {cluster(Op::cluster_action)}),
        row(describe_groups, 5, [](auto& r, auto&) { r.groups = {"g"}; }, {group(Op::describe)}),
        row(delete_groups, 2, [](auto& r, auto&) { r.groups_names = {"g"}; }, {group(Op::remove)}),
        row(offset_commit, 9,
            [](auto& r, auto& name) {
                r.group_id = "g";
                add(r.topics, name);
            },
            {group(Op::read), topic(Op::read)}),
        row(offset_fetch, 9,
            [](auto& r, auto& name) {
                r.groups.emplace_back().group_id = "g";
                add(*r.groups[0].topics, name);
            },
            {group(Op::describe), topic(Op::describe)}),
        // There is no coordinator, and these versions then return only that error.
        row(offset_fetch, 7,
            [](auto& r, auto& name) {
                r.group_id = "g";
                add(*r.topics, name);
            },
            {group(Op::describe)}),
        // The topics' errors show only at the group's coordinator: see test_rights.py.
        row(offset_delete, 0, of_group, {group(Op::remove)}),

        row(init_producer_id, 5, [](auto& r, auto&) { r.transactional_id = "t"; }, {id(Op::write)}),
        row(init_producer_id, 5, [](auto& r, auto&) { r.transactional_id.reset(); },
            {{Op::write, ResourceType::topic, "any", no_cluster}}),
        row(add_partitions_to_txn, 3,
            [](auto& r, auto& name) {
                r.v3_and_below_transactional_id = "t";
                add(r.v3_and_below_topics, name);
            },
            {id(Op::write), topic(Op::write)}),
        row(add_partitions_to_txn, 4, nothing, {cluster(Op::cluster_action)}),
        row(add_offsets_to_txn, 4,
            [](auto& r, auto&) {
                r.transactional_id = "t";
                r.group_id = "g";
            },
            {id(Op::write), group(Op::read)}),
        // This cluster has no transactions, so topics are not checked.
        row(txn_offset_commit, 5,
            [](auto& r, auto& name) {
                r.transactional_id = "t";
                r.group_id = "g";
                add(r.topics, name);
            },
            {id(Op::write), group(Op::read)}),
        row(end_txn, 4, [](auto& r, auto&) { r.transactional_id = "t"; }, {id(Op::write)}),
        row(describe_transactions, 0, [](auto& r, auto&) { r.transactional_ids = {"t"}; },
            {id(Op::describe)}),
        row(write_txn_markers, 1,
            [](auto& r, auto& name) { add(r.markers.emplace_back().topics, name); },
            {cluster(Op::alter)}),

        row(describe_log_dirs, 4, nothing, {cluster(Op::describe)}),
        row(alter_replica_log_dirs, 2,
            [](auto& r, auto& name) { add(r.dirs.emplace_back().topics, name); },
            {cluster(Op::alter)}),
        row(elect_leaders, 2, nothing, {cluster(Op::alter)}),
        row(alter_partition_reassignments, 0, nothing, {cluster(Op::alter)}),
        row(list_partition_reassignments, 0, nothing, {cluster(Op::describe)}),
        row(describe_quorum, 2, nothing, {cluster(Op::describe)}),
        row(update_features, 1, nothing, {cluster(Op::alter)}),
        row(unregister_broker, 0, nothing, {cluster(Op::alter)}),
        row(add_raft_voter, 0, nothing, {cluster(Op::alter)}),
        row(remove_raft_voter, 0, nothing, {cluster(Op::alter)}),
        row(unregister_controller, 0, nothing, {cluster(Op::alter)}),
        row(alter_link, 0,
            [](auto& r, auto&) { r.action = kafka::AlterLinkRequest::Action::pause; },
            {cluster(Op::alter)}),
        row(describe_links, 0, nothing, {cluster(Op::describe)}),
        row(alter_deleted_topic, 0, nothing, {cluster(Op::alter)}),
        row(describe_deleted_topics, 0, nothing, {cluster(Op::describe)}),
        row(create_backup, 0, nothing, {cluster(Op::alter)}),
        row(describe_backups, 0, nothing, {cluster(Op::describe)}),
        row(claim_bucket, 0, nothing, {cluster(Op::alter)}),
        row(cut_backup, 0, nothing, {cluster(Op::cluster_action)}),

        row(describe_acls, 3, nothing, {cluster(Op::describe)}),
        row(create_acls, 3, [](auto& r, auto&) { r.creations.resize(1); }, {cluster(Op::alter)}),
        row(delete_acls, 3, [](auto& r, auto&) { r.filters.resize(1); }, {cluster(Op::alter)}),
        row(describe_client_quotas, 1, nothing, {cluster(Op::describe_configs)}),
        row(alter_client_quotas, 1, [](auto& r, auto&) { r.entries.resize(1); },
            {cluster(Op::alter_configs)}),
        row(describe_user_scram_credentials, 0, nothing, {cluster(Op::describe)}),
        row(alter_user_scram_credentials, 0, [](auto& r, auto&) { r.deletions.resize(1); },
            {cluster(Op::alter)}),
    };
}

class IdleBackups final : public BackupService {
  public:
    base::Result<int64_t> create(bool) override { return 1; }
    kafka::DescribeBackupsResponse describe() const override { return {}; }
    void refresh(base::Function<void()> done) override { done(); }
    bool change_pause(const kafka::CutBackupRequest&) override { return true; }
    bool is_paused() const override { return false; }
};

class HandlerRights : public testing::Test {
  protected:
    IdleBackups backups;

    HandlerRights() {
        broker.services().backups = &backups;
        broker.commit({metadata::feature_record(metadata::kShareVersion, 1),
                       metadata::feature_record(metadata::kStreamsVersion, 1)});
    }

    void allow(const std::vector<RequiredAcl>& needs, const std::string& topic) {
        std::vector<rights::Acl> acls;
        for (const RequiredAcl& need : needs)
            acls.push_back({{need.type, need.name.empty() ? topic : need.name},
                            "User:ann",
                            "*",
                            need.operation,
                            rights::Permission::allow});
        broker.local().authorizer->use(
            std::make_shared<const rights::Acls>(rights::Acls{}.with(std::move(acls))));
        broker.local().decisions.clear();
    }

    TestBroker broker{rights::Authorizer::Settings{}};
};

TEST_F(HandlerRights, EachMissingAclCausesItsError) {
    for (const Row& row : rows()) {
        const auto name = kafka::api_of(row.api).name;
        allow(row.needs, "orders");
        const auto allowed = row.send(broker, "orders").codes;
        for (const auto code : {no_topic, no_group, no_cluster, no_id})
            EXPECT_THAT(allowed, Not(Contains(code))) << name << " with all its rights";
        for (size_t missing = 0; missing < row.needs.size(); ++missing) {
            auto others = row.needs;
            others.erase(others.begin() + static_cast<ptrdiff_t>(missing));
            allow(others, "orders");
            const RequiredAcl& need = row.needs[missing];
            EXPECT_THAT(row.send(broker, "orders").codes, Contains(need.refusal))
                << name << " without " << rights::name(need.operation) << " on "
                << rights::name(need.type);
        }
    }
}

TEST_F(HandlerRights, AForbiddenTopicLooksLikeAMissingOne) {
    for (const Row& row : rows()) {
        auto others = row.needs;
        if (std::erase_if(others, [](const RequiredAcl& need) { return need.name.empty(); }) == 0)
            continue;
        allow(others, "");
        const auto exists = row.send(broker, "orders"), missing = row.send(broker, "absent");
        EXPECT_EQ(exists.bytes, absl::StrReplaceAll(missing.bytes, {{"absent", "orders"}}))
            << kafka::api_of(row.api).name;
    }
}

// A handler without a row would go untested.
TEST_F(HandlerRights, AllApisAreCovered) {
    // APIs that need no ACL, listings that omit denied resources, and the delegation token APIs,
    // which have their own tests.
    std::set<ApiKey> tried{ApiKey::api_versions,
                           ApiKey::describe_cluster,
                           ApiKey::list_groups,
                           ApiKey::list_transactions,
                           ApiKey::create_delegation_token,
                           ApiKey::renew_delegation_token,
                           ApiKey::expire_delegation_token,
                           ApiKey::describe_delegation_token,
                           ApiKey::sasl_handshake,
                           ApiKey::sasl_authenticate};
    for (const Row& row : rows()) tried.insert(row.api);
    for (const auto& right : kafka::api_rights)
        EXPECT_TRUE(tried.contains(right.api)) << kafka::api_of(right.api).name;
}

TEST_F(HandlerRights, TopicListingsOmitDeniedTopics) {
    kafka::MetadataRequest all;
    all.topics.reset();
    all.include_topic_authorized_operations = true;
    allow({}, "");
    EXPECT_TRUE(broker.send(metadata, all).topics.empty());
    EXPECT_TRUE(broker.send(describe_topic_partitions, kafka::DescribeTopicPartitionsRequest{})
                    .topics.empty());
    allow({topic(Operation::read)}, "orders");
    const auto seen = broker.send(metadata, all).topics;
    ASSERT_EQ(seen.size(), 1u);
    EXPECT_EQ(seen[0].topic_authorized_operations,
              rights::bit(Operation::read) | rights::bit(Operation::describe));
}

TEST_F(HandlerRights, AutoCreationNeedsTheCreateAcl) {
    kafka::MetadataRequest request;
    request.topics->push_back({.topic_id = {}, .name = "new"});
    allow({topic(Operation::describe)}, "new");
    EXPECT_EQ(broker.send(metadata, request).topics.at(0).error_code, no_topic);
    allow({topic(Operation::describe), topic(Operation::create)}, "new");
    EXPECT_EQ(broker.send(metadata, request).topics.at(0).error_code,
              ErrorCode::unknown_topic_or_partition)
        << "it is allowed, but no controller has created the topic yet";
}

TEST_F(HandlerRights, ADeniedTopicIdDoesNotRevealItsName) {
    kafka::MetadataRequest request;
    request.topics->push_back({.topic_id = TestBroker::orders, .name = std::nullopt});
    request.topics->push_back({.topic_id = {9, 9}, .name = std::nullopt});
    allow({}, "");
    const auto result = broker.send(metadata, request).topics;
    EXPECT_EQ(result.at(0).error_code, no_topic);
    EXPECT_EQ(result.at(0).name, std::nullopt);
    EXPECT_EQ(result.at(0).topic_id, TestBroker::orders);
    EXPECT_EQ(result.at(1).error_code, ErrorCode::unknown_topic_id);

    kafka::DeleteTopicsRequest remove;
    remove.topics.push_back({.name = std::nullopt, .topic_id = TestBroker::orders});
    EXPECT_EQ(broker.send(delete_topics, remove).responses.at(0).name, std::nullopt);
    allow({topic(Operation::describe)}, "orders");
    const auto refused = broker.send(delete_topics, remove).responses.at(0);
    EXPECT_EQ(refused.name, "orders");
    EXPECT_EQ(refused.error_code, no_topic);
}

TEST_F(HandlerRights, DeletingByNameNeedsDescribeToo) {
    broker.commit({metadata::acl_record({{ResourceType::topic, "*"},
                                         "User:ann",
                                         "*",
                                         Operation::all,
                                         rights::Permission::allow}),
                   metadata::acl_record({{ResourceType::topic, "*"},
                                         "User:ann",
                                         "*",
                                         Operation::describe,
                                         rights::Permission::deny})});
    const kafka::DeleteTopicsRequest request{.topic_names = {"orders"}};
    EXPECT_EQ(broker.send(delete_topics, request, 5).responses.at(0).error_code, no_topic);
}

TEST_F(HandlerRights, OneUsersLogInsAreEachCheckedByTheirOwnGroups) {
    broker.commit({metadata::acl_record({{ResourceType::topic, "orders"},
                                         "Group:sales",
                                         "10.0.0.0/8",
                                         Operation::describe,
                                         rights::Permission::allow})});
    kafka::MetadataRequest request;
    request.topics->push_back({.topic_id = {}, .name = "orders"});
    const auto code_with = [&](std::vector<std::string> groups) {
        broker.client.groups = std::move(groups);
        return broker.send(metadata, request).topics.at(0).error_code;
    };
    EXPECT_EQ(code_with({}), no_topic);
    EXPECT_EQ(code_with({"Group:sales"}), ErrorCode::none);
    EXPECT_EQ(code_with({"Group:other"}), no_topic);
    EXPECT_EQ(code_with({}), no_topic);
}

TEST_F(HandlerRights, AclsThatOlderNodesWouldIgnoreAreNotForwardedBelowLevelEight) {
    allow({cluster(Operation::alter)}, "");
    kafka::CreateAclsRequest request;
    request.creations.emplace_back().host = "10.0.0.0/8";
    EXPECT_EQ(broker.send(create_acls, request).results.at(0).error_code,
              ErrorCode::unsupported_version);
}

TEST_F(HandlerRights, AFollowerFetchNeedsClusterAction) {
    kafka::FetchRequest request;
    request.replica_state.replica_id = 2;
    request.topics.push_back(
        {.topic = {}, .topic_id = TestBroker::orders, .partitions = {{.partition = 0}}});
    const auto result = [&] {
        return broker.send(fetch, request).responses.at(0).partitions.at(0).error_code;
    };
    allow({topic(Operation::read)}, "orders");
    EXPECT_EQ(result(), no_topic);
    allow({cluster(Operation::cluster_action)}, "");
    EXPECT_EQ(result(), no_cluster) << "followers speak gRPC";
}

TEST_F(HandlerRights, RecordsOfATransactionNeedARightToItsId) {
    kafka::BatchBuilder builder({.producer_id = base::ProducerId{1},
                                 .producer_epoch = 0,
                                 .base_sequence = 0,
                                 .transactional = true});
    builder.add(1000, "k", "value");
    const auto batch = std::move(builder).build();
    kafka::ProduceRequest request;
    request.acks = 1;
    request.transactional_id = "t";
    auto& orders = request.topic_data.emplace_back();
    orders.name = "orders";
    orders.partition_data.push_back({.index = 0, .records = kafka::Records(batch)});
    allow({topic(Operation::write)}, "orders");
    const auto result = broker.send(produce, request, 9);
    EXPECT_EQ(result.responses.at(0).partition_responses.at(0).error_code, no_id);
}

TEST_F(HandlerRights, SomePartitionsOfATransactionMayBeForbidden) {
    kafka::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = "t";
    add(request.v3_and_below_topics, "orders");
    add(request.v3_and_below_topics, "audit");
    allow({id(Operation::write), topic(Operation::write)}, "orders");
    const auto result =
        broker.send(add_partitions_to_txn, request, 3).results_by_topic_v3_and_below;
    EXPECT_EQ(result.at(0).results_by_partition.at(0).partition_error_code,
              ErrorCode::operation_not_attempted);
    EXPECT_EQ(result.at(1).results_by_partition.at(0).partition_error_code, no_topic);
}

// The exact sets matter, because kafka-topics, kafka-acls and other tools compare them.
TEST(OpenCluster, AuthorizesEveryOperation) {
    TestBroker broker{std::nullopt};
    kafka::MetadataRequest request;
    request.topics.reset();
    request.include_topic_authorized_operations = true;
    EXPECT_EQ(broker.send(metadata, request).topics.at(0).topic_authorized_operations, 0xdf8);
    kafka::DescribeClusterRequest cluster;
    cluster.include_cluster_authorized_operations = true;
    EXPECT_EQ(broker.send(describe_cluster, cluster).cluster_authorized_operations, 0x1fa0);
}

}  // namespace
}  // namespace broker::handlers
