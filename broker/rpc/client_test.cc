#include "broker/rpc/client.h"

#include <gtest/gtest.h>

namespace broker::rpc {
namespace {

TEST(ClientTest, ParsesThePeerAddressAsAclsSpellIt) {
    EXPECT_EQ(parse_peer_address("ipv4:10.0.0.7:41234"), "10.0.0.7");
    EXPECT_EQ(parse_peer_address("ipv6:%5B::1%5D:41234"), "::1");
    EXPECT_EQ(parse_peer_address("ipv6:[fe80::1]:41234"), "fe80::1");
}

}  // namespace
}  // namespace broker::rpc
