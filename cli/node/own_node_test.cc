#include "cli/node/own_node.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

OwnNode node(const std::string& file) {
    const auto properties = config::read_server_properties({"file", file, {}, {}});
    EXPECT_TRUE(properties.ok()) << properties.status();
    const auto own = own_node(*properties);
    EXPECT_TRUE(own.ok()) << own.status();
    return *own;
}

TEST(OwnNode, IsReachedWhereItListens) {
    EXPECT_EQ(node("").address, (Endpoint{"127.0.0.1", 9092}));
    EXPECT_EQ(node("").id, 0);
    const auto two = node(
        "broker.id=2\nlisteners=A://10.0.0.2:1234,B://:1235\n"
        "listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT\n"
        "advertised.listeners=A://elsewhere:9\n");
    EXPECT_EQ(two.id, 2);
    EXPECT_EQ(two.address, (Endpoint{"10.0.0.2", 1234}));
    for (const std::string any : {"0.0.0.0", "[::]"})
        EXPECT_EQ(node("listeners=PLAINTEXT://" + any + ":1\nadvertised.listeners=PLAINTEXT://a:1")
                      .address,
                  (Endpoint{"127.0.0.1", 1}));
}

TEST(OwnNode, AMereControllerServesNoClients) {
    EXPECT_FALSE(node("process.roles=controller\nnode.id=7\ncontroller.quorum.voters=7@a:1\n"
                      "listeners=CONTROLLER://:1\n")
                     .broker);
}

TEST(OwnNode, APortThatIsDrawnIsNotKnown) {
    const auto properties = config::read_server_properties(
        {"file",
         "listeners=PLAINTEXT://127.0.0.1:0\nadvertised.listeners=PLAINTEXT://a:1",
         {},
         {}});
    ASSERT_TRUE(properties.ok()) << properties.status();
    const auto own = own_node(*properties);
    ASSERT_FALSE(own.ok());
    EXPECT_NE(base::message(own.status()).find("-b HOST:PORT"), std::string::npos);
}

}  // namespace
}  // namespace cli
