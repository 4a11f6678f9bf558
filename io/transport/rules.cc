#include "io/transport/rules.h"

#include <algorithm>
#include <iterator>

namespace transport {

namespace {

enum class For : uint8_t { nodes, super_users, clients };

struct Rule {
    std::string_view method;
    For who;
};

/// Covers every method of every service that a node provides.
constexpr Rule kRules[] = {
    {"/grpc.health.v1.Health/Check", For::clients},
    {"/grpc.health.v1.Health/Watch", For::clients},
    {"/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", For::clients},
    {"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", For::clients},
    {"/moldau.broker.v1.Broker/AddToTransaction", For::nodes},
    {"/moldau.broker.v1.Broker/CreateTopic", For::clients},
    {"/moldau.broker.v1.Broker/DeleteTopic", For::clients},
    {"/moldau.broker.v1.Broker/EndTransaction", For::clients},
    {"/moldau.broker.v1.Broker/Fetch", For::clients},
    {"/moldau.broker.v1.Broker/FetchStream", For::clients},
    {"/moldau.broker.v1.Broker/InitProducerId", For::clients},
    {"/moldau.broker.v1.Broker/JoinGroup", For::clients},
    {"/moldau.broker.v1.Broker/LeaveGroup", For::clients},
    {"/moldau.broker.v1.Broker/ListOffsets", For::clients},
    {"/moldau.broker.v1.Broker/Metadata", For::clients},
    {"/moldau.broker.v1.Broker/OffsetCommit", For::clients},
    {"/moldau.broker.v1.Broker/OffsetFetch", For::clients},
    {"/moldau.broker.v1.Broker/Produce", For::clients},
    {"/moldau.broker.v1.Broker/ProduceStream", For::clients},
    {"/moldau.broker.v1.Broker/Relay", For::nodes},
    {"/moldau.broker.v1.Broker/WriteMarkers", For::nodes},
    {"/moldau.controller.v1.Controller/Call", For::nodes},
    {"/moldau.controller.v1.Controller/Join", For::nodes},
    {"/moldau.controller.v1.Controller/Transfer", For::super_users},
    {"/moldau.raft.v1.Raft/Exchange", For::nodes},
    {"/moldau.replication.v1.Replication/Follow", For::nodes},
};

const Rule* rule_of(std::string_view method) {
    const auto* found = std::ranges::find(kRules, method, &Rule::method);
    return found == std::end(kRules) ? nullptr : found;
}

}  // namespace

bool open_to_clients(std::string_view method) {
    const Rule* rule = rule_of(method);
    return rule != nullptr && rule->who == For::clients;
}

bool open_to_super_users(std::string_view method) {
    const Rule* rule = rule_of(method);
    return rule != nullptr && rule->who != For::nodes;
}

bool has_rule(std::string_view method) { return rule_of(method) != nullptr; }

}  // namespace transport
