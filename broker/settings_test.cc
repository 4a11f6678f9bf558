#include "broker/settings.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

Settings settings(const std::string& text) {
    auto properties = config::read_server_properties({"server.properties", text, {}, {}});
    EXPECT_TRUE(properties.ok()) << properties.status();
    return settings_from(*properties);
}

TEST(Settings, ANodeAloneIsBothAndTellsNobody) {
    const auto cluster = settings("listeners=PLAINTEXT://:9092\n").cluster;
    EXPECT_TRUE(cluster.broker && cluster.controller);
    EXPECT_TRUE(cluster.voters.empty());
    EXPECT_EQ(cluster.listen, "");
    EXPECT_EQ(cluster.address, "");
    EXPECT_EQ(cluster.heartbeat.count(), 500);
    EXPECT_EQ(cluster.session.count(), 3000);
}

TEST(Settings, ByDefaultANodeIsReachedByGrpc) {
    EXPECT_EQ(settings("").cluster.listen, "[::]:19092");
    const auto renamed = settings("controller.listener.names=INNER\n").cluster;
    EXPECT_EQ(renamed.listen, "") << "whoever names its own listener lists it";
}

TEST(Settings, EverybodyMayDoEverythingUnlessAnAuthorizerIsNamed) {
    EXPECT_FALSE(settings("super.users=User:a\n").authorizer);
    const auto named = settings(
                           "authorizer.class.name=org.apache.kafka.metadata.authorizer."
                           "StandardAuthorizer\nsuper.users=User:a;User:CN=b,O=c\n")
                           .authorizer;
    ASSERT_TRUE(named);
    EXPECT_EQ(named->super_users, (rights::Authorizer::Principals{"User:a", "User:CN=b,O=c"}));
    EXPECT_FALSE(named->allow_if_no_acl);
}

TEST(Settings, TransactionsAreCheckedAtKafkasIntervals) {
    EXPECT_EQ(settings("").transactions.timeout_check_ms, 10'000);
    EXPECT_EQ(settings("").transactions.expiration_check_ms, 3'600'000);
    const auto set = settings(
        "transaction.abort.timed.out.transaction.cleanup.interval.ms=5\n"
        "transaction.remove.expired.transaction.cleanup.interval.ms=7\n");
    EXPECT_EQ(set.transactions.timeout_check_ms, 5);
    EXPECT_EQ(set.transactions.expiration_check_ms, 7);
}

TEST(Settings, AnEmptyRackIsNone) {
    EXPECT_EQ(settings("broker.rack=\n").rack, std::nullopt);
    EXPECT_EQ(settings("broker.rack=north\n").rack, "north");
}

TEST(Settings, AVoterIsReachedAsTheVotersSay) {
    const auto cluster =
        settings(
            "node.id=1\ncontroller.quorum.voters=0@a:1,1@b:2,2@[fe80::1]:3\n"
            "listeners=PLAINTEXT://:9092,CONTROLLER://:19092\nlocal.faults.file=/f\n"
            "advertised.listeners=CONTROLLER://elsewhere:5\nbroker.session.timeout.ms=6000\n")
            .cluster;
    ASSERT_EQ(cluster.voters.size(), 3u);
    EXPECT_EQ(cluster.voters[2].id, base::BrokerId{2});
    EXPECT_EQ(cluster.voters[2].address, "[fe80::1]:3");
    EXPECT_EQ(cluster.listen, "[::]:19092");
    EXPECT_EQ(cluster.address, "b:2");
    EXPECT_EQ(cluster.session.count(), 6000);
    EXPECT_EQ(cluster.fault_file, "/f");
}

TEST(Settings, ABrokerThatIsNoVoterIsReachedAsItAdvertises) {
    const std::string text =
        "process.roles=broker\nnode.id=5\ncontroller.quorum.voters=0@a:1\n"
        "listeners=PLAINTEXT://:9092,CONTROLLER://10.0.0.5:19092\n";
    const auto plain = settings(text).cluster;
    EXPECT_TRUE(plain.broker);
    EXPECT_FALSE(plain.controller);
    EXPECT_EQ(plain.listen, "10.0.0.5:19092");
    EXPECT_EQ(plain.address, "10.0.0.5:19092");
    EXPECT_EQ(settings(text + "advertised.listeners=CONTROLLER://five:7\n").cluster.address,
              "five:7");
}

TEST(Settings, AMereControllerHasNoListenerForClients) {
    const auto all = settings(
        "process.roles=controller\nnode.id=0\ncontroller.quorum.voters=0@a:1\n"
        "listeners=CONTROLLER://:1\n");
    EXPECT_TRUE(all.listeners.empty());
    EXPECT_FALSE(all.cluster.broker);
    EXPECT_TRUE(all.cluster.controller);
}

TEST(Settings, BehindOneAddressNoFetchSessionIsKept) {
    EXPECT_FALSE(settings("").single_endpoint);
    EXPECT_EQ(settings("").fetch_sessions, 1000u);
    const auto all = settings("single.endpoint=localhost:9092\n");
    EXPECT_TRUE(all.single_endpoint);
    EXPECT_EQ(all.fetch_sessions, 0u);
}

TEST(Settings, ALogDirectoryNamedTwiceIsRefused) {
    for (const std::string again : {"/no/a", "/no/a/", "/no//a", "/no/b/../a"})
        EXPECT_TRUE(absl::IsInvalidArgument(check_settings(settings("log.dirs=/no/a," + again))))
            << again;
    EXPECT_TRUE(check_settings(settings("log.dirs=/no/a,/no/ab")).ok());
}

}  // namespace
}  // namespace broker
