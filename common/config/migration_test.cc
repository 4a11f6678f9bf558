#include "common/config/migration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/server_properties.h"

namespace config {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

/// "LINE KEY FATE: why" of each line.
std::vector<std::string> fates(const Migration& migration) {
    constexpr const char* names[] = {"used", "changed", "ignored", "refused"};
    std::vector<std::string> out;
    for (const auto& key : migration.keys)
        out.push_back(std::to_string(key.line) + " " + key.key + " " +
                      names[static_cast<size_t>(key.fate)] +
                      (key.why.empty() ? "" : ": " + key.why));
    return out;
}

bool starts(const std::string& text) {
    return read_server_properties({"server.properties", text, {}, {}}).ok();
}

TEST(Migration, OfANodeOfThreeNeedsNothingButItsOwnDirectory) {
    const auto m = migrate(
        "node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://"
        ":9093\n"
        "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093\ncontroller.listener.names="
        "CONTROLLER\n"
        "log.dirs=/var/lib/kafka\nnum.partitions=3\nnum.partitions=6\n"
        "socket.send.buffer.bytes=102400\nreplica.fetch.max.bytes=1\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(
        fates(*m),
        ElementsAre("1 node.id used", "2 process.roles used", "3 listeners used",
                    "4 controller.quorum.voters used", "5 controller.listener.names used",
                    StartsWith("6 log.dirs changed: to /var/lib/moldau: Kafka's files"),
                    "7 num.partitions ignored: line 8 sets it again", "8 num.partitions used",
                    StartsWith("9 socket.send.buffer.bytes ignored: the system"),
                    StartsWith("10 replica.fetch.max.bytes ignored: replication")));
    EXPECT_THAT(m->to_do, IsEmpty());
    EXPECT_TRUE(starts(m->text)) << m->text;
    EXPECT_THAT(m->text, HasSubstr("\nlog.dirs=/var/lib/moldau\nnum.partitions=6\n"));
}

TEST(Migration, WithoutZooKeeperThereMustBeControllers) {
    const auto m = migrate("broker.id=1\nzookeeper.connect=z:2181\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(fates(*m), ElementsAre("1 broker.id used",
                                       "2 zookeeper.connect ignored: there is no ZooKeeper"));
    ASSERT_EQ(m->to_do.size(), 1u);
    EXPECT_THAT(m->to_do[0], HasSubstr("controller.quorum.voters=0@HOST:19092"));
    EXPECT_THAT(m->text, HasSubstr("# TO DO: unless this broker was alone"));
    const auto mere =
        migrate("process.roles=broker\ncontroller.quorum.bootstrap.servers=a:1,b:1\n");
    ASSERT_TRUE(mere.ok());
    EXPECT_THAT(mere->to_do, ElementsAre(HasSubstr("needs controllers")));
}

TEST(Migration, WhatIsRefusedStaysButNoUnknownSecret) {
    const auto m = migrate(
        "delegation.token.master.key=hunter2\nlog.retention.ms=7d\nlisteners=SSL://:9093\n"
        "num.partition=3\na\\ key=b\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(fates(*m),
                ElementsAre(StartsWith("1 delegation.token.master.key refused: it is called"),
                            StartsWith("2 log.retention.ms refused: log.retention.ms=7d: not a"),
                            StartsWith("3 listeners refused: listeners: SSL speaks SSL"),
                            "4 num.partition refused: there is no such option; did you mean "
                            "num.partitions?",
                            StartsWith("5 (hidden, as it may be part of a secret) refused")));
    EXPECT_THAT(m->text, Not(HasSubstr("hunter2")));
    EXPECT_FALSE(starts(m->text)) << "until somebody has decided";
    EXPECT_THAT(m->text, HasSubstr("\ndelegation.token.master.key=\n"));
}

TEST(Migration, RetiredKeysBesideTheNewOnesAreIgnored) {
    const auto m = migrate(
        "host.name=a\nlisteners=PLAINTEXT://a:9092\nport=9092\nadvertised.port=9092\n"
        "security.inter.broker.protocol=PLAINTEXT\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(fates(*m),
                ElementsAre("1 host.name ignored: listeners takes precedence", "2 listeners used",
                            "3 port ignored: listeners takes precedence",
                            StartsWith("4 advertised.port refused: say it in"),
                            StartsWith("5 security.inter.broker.protocol ignored: they use")));
}

TEST(Migration, TakesOverSecurity) {
    const auto m = migrate(
        "listeners=CLIENTS://:9093,CONTROLLER://:9094\n"
        "listener.security.protocol.map=CLIENTS:SASL_SSL, CONTROLLER:SASL_SSL\n"
        "security.inter.broker.protocol=SASL_SSL\n"
        "ssl.keystore.location=/etc/kafka/node.jks\nssl.keystore.password=hunter2\n"
        "ssl.keystore.type=JKS\nssl.truststore.location=/etc/kafka/ca.jks\n"
        "sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN\n"
        "listener.name.clients.plain.sasl.jaas.config=PlainLoginModule required "
        "user_a=\"hunter2\";\n"
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users=User:a\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(
        fates(*m),
        ElementsAre("1 listeners used",
                    "2 listener.security.protocol.map changed: to "
                    "CLIENTS:SASL_SSL,CONTROLLER:SSL: nodes prove themselves by certificates",
                    StartsWith("3 security.inter.broker.protocol ignored"),
                    "4 ssl.keystore.location used", "5 ssl.keystore.password used",
                    StartsWith("6 ssl.keystore.type ignored"), "7 ssl.truststore.location used",
                    "8 sasl.enabled.mechanisms used",
                    "9 listener.name.clients.plain.sasl.jaas.config used",
                    "10 authorizer.class.name used", "11 super.users used"));
    EXPECT_THAT(m->to_do, IsEmpty());
    EXPECT_TRUE(starts(m->text)) << m->text;
    EXPECT_THAT(m->shown, HasSubstr("\nssl.keystore.password=(hidden)\n"));
    EXPECT_THAT(m->shown, Not(HasSubstr("hunter2")));
}

TEST(Migration, NamesTheListenerThatWasMeant) {
    const auto m = migrate(
        "listener.name.plaintext.ssl.client.auth=none\n"
        "listener.name.plantext.ssl.key.password=hunter2\n");
    ASSERT_TRUE(m.ok()) << m.status();
    EXPECT_THAT(fates(*m), ElementsAre("1 listener.name.plaintext.ssl.client.auth used",
                                       AllOf(StartsWith("2 listener.name.plantext.ssl.key.password "
                                                        "refused: "),
                                             HasSubstr("did you mean PLAINTEXT?"))));
    EXPECT_THAT(m->shown, Not(HasSubstr("hunter2")));
}

TEST(Migration, RefusesWhatIsNoPropertiesFile) {
    EXPECT_EQ(base::message(migrate("a=\\u1").status()), "line 1: a malformed \\uXXXX");
}

}  // namespace
}  // namespace config
