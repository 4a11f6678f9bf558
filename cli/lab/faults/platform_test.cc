#include "cli/lab/faults/platform.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lab {
namespace {

using testing::HasSubstr;

Watch::Broker broker_at(int32_t id, const std::string& host, int32_t port) {
    Watch::Broker out;
    out.node_id = id;
    out.host = host;
    out.port = port;
    return out;
}

Platform platform(const std::string& text) {
    auto out = Platform::parse(text);
    EXPECT_TRUE(out.ok()) << out.status();
    return *std::move(out);
}

std::string refusal(const base::Status& status) {
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    return base::message(status);
}

/// Docker's output for deploy/docker/compose.yaml, and Podman's for a container without a network.
constexpr auto containers = R"([
    {"Name": "/moldau-moldau-0-1", "HostConfig": {"AutoRemove": false},
     "NetworkSettings": {
        "Ports": {"9092/tcp": [{"HostIp": "127.0.0.1", "HostPort": "9092"}], "19092/tcp": null},
        "Networks": {"moldau_default": {"IPAddress": "192.0.2.2"}}}},
    {"Name": "/moldau-moldau-1-1", "HostConfig": {"AutoRemove": false},
     "NetworkSettings": {
        "Ports": {"9092/tcp": [{"HostIp": "0.0.0.0", "HostPort": "9093"}]},
        "Networks": {"moldau_default": {"IPAddress": "192.0.2.3"}}}},
    {"Name": "other", "HostConfig": {"AutoRemove": true},
     "NetworkSettings": {"Ports": {"80/tcp": [{"HostIp": "", "HostPort": "8080"}]}}}
])";

TEST(PlatformTest, AContainerIsFoundByItsHostPort) {
    const auto names = platform("docker").names(
        {broker_at(7, "localhost", 9093), broker_at(8, "127.0.0.1", 9092)}, containers);
    ASSERT_TRUE(names.ok()) << names.status();
    EXPECT_EQ(*names, (Platform::Names{{7, "moldau-moldau-1-1"}, {8, "moldau-moldau-0-1"}}));
}

TEST(PlatformTest, AContainerIsFoundByItsAddress) {
    // All containers use the same port inside, and that host port is forwarded to one of them.
    const auto names = platform("podman").names(
        {broker_at(0, "192.0.2.2", 9092), broker_at(1, "192.0.2.3", 9092)}, containers);
    ASSERT_TRUE(names.ok()) << names.status();
    EXPECT_EQ(*names, (Platform::Names{{0, "moldau-moldau-0-1"}, {1, "moldau-moldau-1-1"}}));
}

TEST(PlatformTest, RejectsAnUncertainMatch) {
    const Platform docker = platform("docker");
    const auto error_for = [&](const std::vector<Watch::Broker>& brokers,
                               const std::string& output) {
        return refusal(docker.names(brokers, output).status());
    };
    // The same port on another machine.
    for (const char* host : {"localhost", "198.51.100.7"})
        EXPECT_THAT(error_for({broker_at(2, host, host[0] == 'l' ? 9094 : 9092)}, containers),
                    HasSubstr("has the address of broker 2 at " + std::string(host)));
    EXPECT_THAT(
        error_for({broker_at(0, "localhost", 9092), broker_at(1, "localhost", 9092)}, containers),
        HasSubstr("broker 1 at localhost:9092 has the address of another broker"));
    EXPECT_THAT(error_for({broker_at(0, "localhost", 8080)}, containers),
                HasSubstr("is in other, which does not come back"));
    const std::string strange = R"([{"Name": "a;b", "NetworkSettings": {
        "Ports": {}, "Networks": {"n": {"IPAddress": "192.0.2.9"}}}}])";
    EXPECT_THAT(error_for({broker_at(0, "192.0.2.9", 9092)}, strange),
                HasSubstr("'a;b', which is no name for a command"));
    EXPECT_THAT(error_for({broker_at(0, "localhost", 9092)}, "[{}]"), HasSubstr("can't be read"));
    EXPECT_THAT(error_for({broker_at(0, "localhost", 9092)}, "no JSON"),
                HasSubstr("can't be read"));
}

/// Two pods on one machine, each with a node port, and a pod whose name changes on every restart.
constexpr auto pods = R"({"items": [
    {"kind": "Pod", "metadata": {"name": "moldau-0", "labels": {"app": "moldau", "pod": "moldau-0"},
                                 "ownerReferences": [{"kind": "StatefulSet"}]},
     "status": {"podIP": "192.0.2.4", "hostIP": "198.51.100.1"}},
    {"kind": "Pod", "metadata": {"name": "moldau-1", "labels": {"app": "moldau", "pod": "moldau-1"},
                                 "ownerReferences": [{"kind": "StatefulSet"}]},
     "status": {"podIP": "192.0.2.5", "hostIP": "198.51.100.1"}},
    {"kind": "Pod", "metadata": {"name": "web-x7f", "ownerReferences": [{"kind": "ReplicaSet"}]},
     "status": {"podIP": "192.0.2.6", "hostIP": "198.51.100.1"}},
    {"kind": "Service", "spec": {"selector": {"pod": "moldau-0"}, "ports": [{"nodePort": 31090}]}},
    {"kind": "Service", "spec": {"selector": {"pod": "moldau-1"}, "ports": [{"nodePort": 31091}]}},
    {"kind": "Service", "spec": {"selector": {"app": "moldau"}, "ports": [{"nodePort": 31092}]}},
    {"kind": "Service", "spec": {"ports": [{"port": 9092}]}}
]})";

TEST(PlatformTest, APodIsFoundByItsAddressOrAPortOfItsMachine) {
    const Platform kubernetes = platform("kubernetes");
    const auto names = kubernetes.names(
        {broker_at(0, "192.0.2.4", 9092), broker_at(1, "198.51.100.1", 31091)}, pods);
    ASSERT_TRUE(names.ok()) << names.status();
    EXPECT_EQ(*names, (Platform::Names{{0, "moldau-0"}, {1, "moldau-1"}}));

    const auto error_for = [&](const Watch::Broker& broker) {
        return refusal(kubernetes.names({broker}, pods).status());
    };
    EXPECT_EQ(error_for(broker_at(0, "198.51.100.1", 31092)),
              "broker 0 at 198.51.100.1:31092 may be any of moldau-0, moldau-1");
    EXPECT_THAT(error_for(broker_at(0, "198.51.100.2", 31090)),
                HasSubstr("has the address of broker 0"));
    EXPECT_THAT(error_for(broker_at(0, "localhost", 9092)), HasSubstr("not through a tunnel"));
    EXPECT_THAT(error_for(broker_at(0, "192.0.2.6", 9092)),
                HasSubstr("is in web-x7f, which does not come back"));
}

TEST(PlatformTest, HasACommandForEachSupportedAction) {
    EXPECT_EQ(*platform("podman").command(FaultAction::pause), "podman pause {name}");
    EXPECT_EQ(*platform("kubernetes:streams").command(FaultAction::stop),
              "kubectl --namespace=streams delete pod {name}");
    EXPECT_THAT(refusal(platform("kubernetes").command(FaultAction::pause).status()),
                HasSubstr("pause is not possible here, because Kubernetes can't pause a pod"));
    EXPECT_THAT(refusal(platform("docker").command(FaultAction::slow_disk).status()),
                HasSubstr("slow-disk is not possible here"));
}

TEST(PlatformTest, RejectsAnInvalidPlatform) {
    for (const char* text : {"", "compose", "docker:x", "kubernetes:", "kubernetes:a b",
                             "kubernetes:$(b)", "kubernetes:-a", "kubernetes:a/b"})
        EXPECT_TRUE(absl::IsInvalidArgument(Platform::parse(text).status())) << text;
}

}  // namespace
}  // namespace lab
