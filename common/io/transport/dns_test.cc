#include "common/io/transport/dns.h"

#include <grpcpp/channel.h>
#include <gtest/gtest.h>

#include "common/io/fake_dns.h"
#include "common/io/transport/channel.h"
#include "common/io/transport/reflection.h"
#include "common/io/transport/server.h"

namespace transport {
namespace {

TEST(DnsTest, GrpcResolvesTheNameWhileLookupsAreFast) {
    io::FakeDns dns(std::chrono::hours(1));
    dns.respond_with_ip("localhost", "127.0.0.1");
    EXPECT_EQ(channel_target("localhost:9"), "dns:///localhost:9");
}

TEST(DnsTest, AChannelConnectsToThePreviousAddressWhileLookupsAreSlow) {
    Reflection reflection({});
    const auto server = Server::start({.address = "127.0.0.1:0"}, reflection.services());
    ASSERT_TRUE(server.ok()) << server.status();
    const std::string address = "peer.invalid:" + std::to_string((*server)->port());
    io::FakeDns dns(std::chrono::hours(0));
    dns.respond_with_ip("peer.invalid", "127.0.0.1");
    ASSERT_TRUE(channel_target(address).starts_with("ipv6:"));
    EXPECT_TRUE(connect(address, {})
                    ->WaitForConnected(std::chrono::system_clock::now() + std::chrono::minutes(1)));
}

}  // namespace
}  // namespace transport
