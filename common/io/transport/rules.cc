#include "common/io/transport/rules.h"

#include <algorithm>
#include <iterator>

namespace transport {

namespace {

enum class Audience : uint8_t { nodes, super_users, clients };

struct Rule {
    std::string_view method;
    Audience audience;
};

/// Covers every method of every service that a node provides.
constexpr Rule kRules[] = {
    {"/grpc.health.v1.Health/Check", Audience::clients},
    {"/grpc.health.v1.Health/Watch", Audience::clients},
    {"/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Audience::clients},
    {"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", Audience::clients},
    {"/moldau.broker.v1.Broker/AddToTransaction", Audience::nodes},
    {"/moldau.broker.v1.Broker/CreateTopic", Audience::clients},
    {"/moldau.broker.v1.Broker/DeleteTopic", Audience::clients},
    {"/moldau.broker.v1.Broker/DrainSharePartitions", Audience::nodes},
    {"/moldau.broker.v1.Broker/EndTransaction", Audience::clients},
    {"/moldau.broker.v1.Broker/Fetch", Audience::clients},
    {"/moldau.broker.v1.Broker/FetchStream", Audience::clients},
    {"/moldau.broker.v1.Broker/InitProducerId", Audience::clients},
    {"/moldau.broker.v1.Broker/JoinGroup", Audience::clients},
    {"/moldau.broker.v1.Broker/LeaveGroup", Audience::clients},
    {"/moldau.broker.v1.Broker/ListOffsets", Audience::clients},
    {"/moldau.broker.v1.Broker/Metadata", Audience::clients},
    {"/moldau.broker.v1.Broker/OffsetCommit", Audience::clients},
    {"/moldau.broker.v1.Broker/OffsetFetch", Audience::clients},
    {"/moldau.broker.v1.Broker/Produce", Audience::clients},
    {"/moldau.broker.v1.Broker/ProduceStream", Audience::clients},
    {"/moldau.broker.v1.Broker/Relay", Audience::nodes},
    {"/moldau.broker.v1.Broker/ShareState", Audience::nodes},
    {"/moldau.broker.v1.Broker/ShareConsume", Audience::clients},
    {"/moldau.broker.v1.Broker/WriteMarkers", Audience::nodes},
    {"/moldau.controller.v1.Controller/Call", Audience::nodes},
    {"/moldau.controller.v1.Controller/Join", Audience::nodes},
    {"/moldau.controller.v1.Controller/Transfer", Audience::super_users},
    {"/moldau.raft.v1.Raft/Exchange", Audience::nodes},
    {"/moldau.replication.v1.Replication/Follow", Audience::nodes},
    {"/moldau.transaction_stream.v1.TransactionStream/Exchange", Audience::nodes},
};

const Rule* rule_of(std::string_view method) {
    const auto* found = std::ranges::find(kRules, method, &Rule::method);
    return found == std::end(kRules) ? nullptr : found;
}

}  // namespace

bool open_to_clients(std::string_view method) {
    const Rule* rule = rule_of(method);
    return rule != nullptr && rule->audience == Audience::clients;
}

bool open_to_super_users(std::string_view method) {
    const Rule* rule = rule_of(method);
    return rule != nullptr && rule->audience != Audience::nodes;
}

bool has_rule(std::string_view method) { return rule_of(method) != nullptr; }

}  // namespace transport
