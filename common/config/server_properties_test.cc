#include "common/config/server_properties.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace config {
namespace {

using testing::HasSubstr;

base::Result<ServerProperties> read(std::string file,
                                    std::map<std::string, std::string> environment = {},
                                    std::vector<std::pair<std::string, std::string>> set = {}) {
    environment["HOSTNAME"] = "moldau-2.example";
    return read_server_properties(
        {"server.properties", std::move(file), std::move(environment), std::move(set)});
}

std::string refusal(const base::Result<ServerProperties>& result) {
    return result.ok() ? "(accepted)" : base::message(result.status());
}

TEST(ServerProperties, NothingAtAllIsABrokerOnPort9092) {
    auto p = read("");
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->listeners.size(), 1u);
    EXPECT_EQ(p->listeners[0].name, "PLAINTEXT");
    EXPECT_EQ(p->listeners[0].host, "");
    EXPECT_EQ(p->listeners[0].port, 9092);
    EXPECT_EQ(p->listeners[0].advertised_host, "");
    EXPECT_TRUE(p->configs().empty());
}

TEST(ServerProperties, HealthIsServedWhereItIsSaid) {
    auto p = read("");
    ASSERT_TRUE(p.ok() && p->http_listener);
    EXPECT_EQ(p->http_listener->host, "");
    EXPECT_EQ(p->http_listener->port, 9644);
    p = read("http.listener=[::1]:80");
    ASSERT_TRUE(p.ok() && p->http_listener);
    EXPECT_EQ(p->http_listener->host, "::1");
    EXPECT_EQ(p->http_listener->protocol, Protocol::plaintext);
    p = read("http.listener=https://:9644\nlistener.name.http.ssl.client.auth=requested");
    ASSERT_TRUE(p.ok() && p->http_listener) << p.status();
    EXPECT_EQ(p->http_listener->host, "");
    EXPECT_EQ(p->http_listener->protocol, Protocol::ssl);
    p = read("http.listener=");
    ASSERT_TRUE(p.ok());
    EXPECT_FALSE(p->http_listener);
    EXPECT_EQ(refusal(read("http.listener=9644")),
              "server.properties line 1: http.listener: 9644 is not host:port");
}

TEST(ServerProperties, TakesTheFileThatKafkaComesWith) {
    auto p = read(
        "process.roles=broker,controller\nnode.id=1\n"
        "controller.quorum.bootstrap.servers=localhost:9093\n"
        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
        "inter.broker.listener.name=PLAINTEXT\n"
        "advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\n"
        "controller.listener.names=CONTROLLER\n"
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,"
        "SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL\n"
        "num.network.threads=3\nnum.io.threads=8\nsocket.send.buffer.bytes=102400\n"
        "socket.receive.buffer.bytes=102400\nsocket.request.max.bytes=104857600\n"
        "log.dirs=/tmp/kraft-combined-logs\nnum.partitions=1\n"
        "num.recovery.threads.per.data.dir=1\noffsets.topic.replication.factor=1\n"
        "share.coordinator.state.topic.replication.factor=1\n"
        "share.coordinator.state.topic.min.isr=1\n"
        "transaction.state.log.replication.factor=1\ntransaction.state.log.min.isr=1\n"
        "log.retention.hours=168\nlog.segment.bytes=1073741824\n"
        "log.retention.check.interval.ms=300000\n");
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->listeners.size(), 1u) << "the controller listener is not for clients";
    ASSERT_TRUE(p->controller_listener);
    EXPECT_EQ(p->controller_listener->port, 9093);
    EXPECT_EQ(p->controller_listener->advertised_host, "localhost");
    EXPECT_TRUE(p->voters.empty()) << "a cluster of one";
    EXPECT_EQ(p->listeners[0].advertised_host, "localhost");
    EXPECT_EQ(p->configs().at("node.id"), "1");
    EXPECT_EQ(p->configs().at("share.coordinator.state.topic.min.isr"), "1");
    EXPECT_TRUE(p->ignored.empty());
}

TEST(ServerProperties, LaterSourcesGoBeforeEarlierOnes) {
    auto p =
        read("num.partitions=2\nlog.dirs=/file\nbroker.rack=f\nauto.create.topics.enable=true\n",
             {{"KAFKA_NUM_PARTITIONS", "3"},
              {"MOLDAU_LOG_DIRS", "/moldau"},
              {"KAFKA_LOG_DIRS", "/kafka"},
              {"KAFKA_CFG_BROKER_RACK", "bitnami"},
              {"PATH", "/bin"}},
             {{"num.partitions", "4"}, {"num.partitions", "5"}});
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_EQ(p->settings.at("num.partitions").value, "5");
    EXPECT_EQ(p->settings.at("num.partitions").from, "--set num.partitions");
    EXPECT_EQ(p->settings.at("log.dirs").value, "/moldau");
    EXPECT_EQ(p->settings.at("log.dirs").from, "MOLDAU_LOG_DIRS");
    EXPECT_EQ(p->settings.at("broker.rack").value, "bitnami");
    EXPECT_EQ(p->settings.at("auto.create.topics.enable").from, "server.properties line 4");
}

TEST(ServerProperties, VariablesOfOthersAreLeftAlone) {
    auto p = read("", {{"KAFKA_HEAP_OPTS", "-Xmx1g"},
                       {"KAFKA_SERVICE_HOST", "10.0.0.1"},
                       {"KAFKA_PORT_9092_TCP", "tcp://10.0.0.1:9092"},
                       {"MOLDAU_PORT", "tcp://10.0.0.1:9092"},
                       {"KAFKA_BOOTSTRAP_SERVERS", "x:1"}});
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_EQ(p->ignored.size(), 2u) << "the JVM's options, and what is not known";
    EXPECT_TRUE(p->configs().empty());
    EXPECT_THAT(refusal(read("", {{"MOLDAU_NUM_PARTITION", "1"}})),
                HasSubstr("MOLDAU_NUM_PARTITION: unknown option num.partition; did you mean "
                          "num.partitions?"));
}

TEST(ServerProperties, TheLastLineOfAKeyHolds) {
    auto p = read("num.partitions=2\nnum.partitions=3\n");
    ASSERT_TRUE(p.ok());
    EXPECT_EQ(p->configs().at("num.partitions"), "3");
    ASSERT_EQ(p->ignored.size(), 1u);
    EXPECT_EQ(p->ignored[0].from, "server.properties line 1");
}

TEST(ServerProperties, RefuseNamingTheLine) {
    struct Row {
        const char *file, *why;
    };
    for (const Row& row : {
             Row{"a.b=1\nnum.partition=1",
                 "server.properties line 2: unknown option num.partition; "
                 "did you mean num.partitions?"},
             Row{"a.b=1", "server.properties line 1: unknown option a.b"},
             Row{"\nlog.retention.ms=7d",
                 "server.properties line 2: log.retention.ms=7d: not a "
                 "whole number of milliseconds"},
             Row{"log.segment.bytes=1GB", "not a whole number of bytes"},
             Row{"num.partitions=0", "line 1: num.partitions=0: must be from 1 to"},
             Row{"log.cleanup.policy=keep", "line 1: log.cleanup.policy=keep: each must be one of"},
             Row{"a=\\u1", "server.properties line 1: a malformed"},
             Row{"default.replication.factor=1\nmin.insync.replicas=2",
                 "server.properties line 2: min.insync.replicas=2 is more than "
                 "default.replication.factor=1"},
             Row{"broker.session.timeout.ms=1000\nbroker.heartbeat.interval.ms=400",
                 "server.properties line 1: broker.session.timeout.ms=1000 is shorter than three"},
             Row{"broker.heartbeat.interval.ms=1001", "server.properties line 1: broker.session"},
             Row{"group.min.session.timeout.ms=10\ngroup.max.session.timeout.ms=9",
                 "server.properties line 1: group.min.session.timeout.ms is longer"},
             Row{"node.id=1\nbroker.id=2",
                 "server.properties line 2: broker.id and node.id differ"},
             Row{"process.roles=", "server.properties line 1: process.roles is empty"},
             Row{"broker.drained=true",
                 "server.properties line 1: broker.drained is not for the start"},
             Row{"listeners=PLAINTEXT://:9092,B://:9092\nlistener.security.protocol.map=PLAINTEXT:"
                 "PLAINTEXT,B:PLAINTEXT",
                 "server.properties line 1: listeners: PLAINTEXT and B clash on port 9092"},
             Row{"listeners=PLAINTEXT://a:1,PLAINTEXT://a:2", "two listeners are named PLAINTEXT"},
             Row{"\nlisteners=SSL://:9092", "server.properties line 2: listeners: SSL speaks SSL"},
             Row{"listeners=OTHER://:9092", "listener.security.protocol.map: it does not say"},
             Row{"listeners=PLAINTEXT://:x", "listeners: PLAINTEXT://:x has no proper port"},
             Row{"listeners=PLAINTEXT://:99999", "has no proper port"},
             Row{"listeners=localhost:9092", "is not NAME://host:port"},
             Row{"listeners=PLAINTEXT://::1:9092", "IPv6 address without brackets"},
             Row{"listeners=", "listeners: there is none"},
             Row{"advertised.listeners=PLAINTEXT://0.0.0.0:9092",
                 "server.properties line 1: advertised.listeners: PLAINTEXT advertises 0.0.0.0"},
             Row{"single.endpoint=:9092", "advertises no host"},
             Row{"advertised.listeners=PLAINTEXT://a:0", "advertises port 0"},
             Row{"listeners=PLAINTEXT://:1\nadvertised.listeners=B://a:1",
                 "line 2: advertised.listeners: there is no listener B"},
             Row{"advertised.listeners=B://a:1", "does not say the protocol of listener B"},
             Row{"advertised.listeners=PLAINTEXT://a:1,B://b:1\n"
                 "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,B:PLAINTEXT",
                 "implied by other options: listeners: PLAINTEXT and B clash on port 1"},
             Row{"listener.security.protocol.map=PLAINTEXT", "is not NAME:PROTOCOL"},
             Row{"node.id=1\ncontroller.quorum.voters=0@a:1,1@b:1\nlisteners=PLAINTEXT://:9092",
                 "server.properties line 3: listeners: there is none for the other nodes"},
             Row{"process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=0@a:1",
                 "server.properties line 3: controller.quorum.voters: node.id=1 is not among them"},
             Row{"process.roles=broker", "controller.quorum.voters: it is not set, but"},
             Row{"process.roles=controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:1",
                 "server.properties line 2: listeners: PLAINTEXT is for clients"},
             Row{"node.id={index}", "line 1: node.id={index}: {index} is none of"},
             Row{"cluster.id=a b", "line 1: cluster.id=a b: must be at most 64 letters"},
             Row{"listeners=CONTROLLER://:1", "listeners: there is none for clients"},
             Row{"listeners=PLAINTEXT://:1,CONTROLLER://:1", "clash on port 1"},
             Row{"listeners=PLAINTEXT://:1,CONTROLLER://:2\n"
                 "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
                 "line 1: listeners: CONTROLLER speaks SSL"},
             Row{"listeners=PLAINTEXT://:1,CONTROLLER://:2\n"
                 "advertised.listeners=CONTROLLER://0.0.0.0:2",
                 "line 2: advertised.listeners: CONTROLLER advertises 0.0.0.0"},
         }) {
        EXPECT_THAT(refusal(read(row.file)), HasSubstr(row.why)) << row.file;
    }
}

TEST(ServerProperties, RefuseWhatNobodyHasFilledIn) {
    struct Row {
        const char *key, *value, *why;
    };
    for (const Row& row : {
             Row{"log.dirs", "\"/data\"", "log.dirs=\"/data\": the quotes are part of the value"},
             Row{"log.dirs", "'/a,/b'", "the quotes are part of the value; leave them out"},
             Row{"log.dirs", "/a,~/b", "~ is for a shell to fill in; write the whole path"},
             Row{"log.dir", "$HOME/kafka", "$HOME is for a shell to fill in; write what"},
             Row{"log.dirs", "${KAFKA_DATA}/x", "${KAFKA_DATA} is for a shell to fill in"},
             Row{"log.dirs", "/data/$(hostname)", "$(hostname) is for a shell to fill in"},
             Row{"metadata.log.dir", "file:///data", "it must be a path alone, without file://"},
             Row{"log.dirs", "<path>", "<path> is a placeholder; write what it stands for"},
             Row{"log.dirs", "{host}/x", "nothing is filled in here; write the whole path"},
             Row{"listeners", "PLAINTEXT://<ip>:1", "has no proper host: <ip> is a placeholder"},
             Row{"listeners", "\"PLAINTEXT://:1\"", "the quotes are part of the value"},
             Row{"advertised.listeners", "PLAINTEXT://$IP:1", "$IP is for a shell to fill in"},
             Row{"advertised.listeners", "PLAINTEXT://{{ host }}:1",
                 "{{ host }} is a template that nothing has filled in"},
             Row{"advertised.listeners", "PLAINTEXT://my host:1", "has no proper host"},
             Row{"advertised.listeners", "PLAINTEXT://kafka/:1", "has no proper host"},
             Row{"controller.quorum.voters", "0@<host>:1",
                 "0@<host>:1 is not ID@HOST:PORT: <host> is a placeholder"},
             Row{"controller.quorum.voters", "0@$HOST:1", "$HOST is for a shell to fill in"},
             Row{"single.endpoint", "<host>:1", "single.endpoint: <host>:1 is not host:port"},
             Row{"node.id", "\"1\"", "node.id=\"1\": the quotes are part of the value"},
         }) {
        EXPECT_THAT(refusal(read("", {}, {{row.key, row.value}})), HasSubstr(row.why))
            << row.key << "=" << row.value;
    }
    for (const char* good : {"/data", "data", "/mnt/a b", "/mnt/c$/kafka", "/mnt/it's", "/a,/b"})
        EXPECT_TRUE(read("", {}, {{"log.dirs", good}}).ok()) << good;
    for (const char* host : {"kafka_1.example", "10.0.0.7", "[fe80::1%eth0]", "KAFKA-1"})
        EXPECT_TRUE(read(std::string("advertised.listeners=PLAINTEXT://") + host + ":1").ok())
            << host;
}

TEST(ServerProperties, RetiredKeysAreOfNoAccountBesideThoseThatReplacedThem) {
    auto p = read("advertised.host.name=old\nadvertised.port=1\nhost.name=old\n",
                  {{"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka:9092"},
                   {"KAFKA_LISTENERS", "PLAINTEXT://:9092"}});
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->ignored.size(), 3u);
    EXPECT_EQ(p->ignored[0].key, "advertised.host.name");
    EXPECT_EQ(p->ignored[0].from, "server.properties line 1");
    EXPECT_EQ(p->ignored[0].why, "advertised.listeners takes precedence");
    EXPECT_THAT(refusal(read("advertised.host.name=kafka")),
                HasSubstr("advertised.host.name is not supported: say it in listeners and"));
    EXPECT_THAT(refusal(read("port=9093\nadvertised.listeners=PLAINTEXT://a:9092")),
                HasSubstr("port is not supported"))
        << "nothing else says where to listen";
}

TEST(ServerProperties, OfFeaturesThatAreOffHarmlessValuesAreIgnored) {
    auto p = read(
        "principal.builder.class=org.apache.kafka.common.security.authenticator."
        "DefaultKafkaPrincipalBuilder\n"
        "config.providers=\n");
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_EQ(p->ignored.size(), 2u);
    for (const char* wanted :
         {"principal.builder.class=X", "security.providers=X", "delegation.token.master.key=x"})
        EXPECT_THAT(refusal(read(wanted)), HasSubstr("is not supported")) << wanted;
}

TEST(ServerProperties, TellsAllProblemsAtOnce) {
    EXPECT_EQ(refusal(read("num.partitions=x\nfoo.bar.baz.qux=1\n")),
              "server.properties line 1: num.partitions=x: not a whole number\n"
              "server.properties line 2: unknown option foo.bar.baz.qux");
}

TEST(ServerProperties, ListenersMayDifferByAddress) {
    auto p = read(
        "listeners=PLAINTEXT://127.0.0.1:9092,IN://[::1]:9092\n"
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,IN:PLAINTEXT\n"
        "advertised.listeners=IN://broker.example:19092\n");
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->listeners.size(), 2u);
    EXPECT_EQ(p->listeners[0].advertised_host, "127.0.0.1");
    EXPECT_EQ(p->listeners[1].host, "::1");
    EXPECT_EQ(p->listeners[1].advertised_host, "broker.example");
    EXPECT_EQ(p->listeners[1].advertised_port, 19092);
}

TEST(ServerProperties, ANodeOfThree) {
    auto p = read(
        "node.id=1\ncontroller.quorum.voters=0@a:19092,1@b:19092,2@c:19092\n"
        "listeners=PLAINTEXT://:9092,CONTROLLER://10.0.0.2:19092\n");
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->listeners.size(), 1u);
    EXPECT_EQ(p->voters.size(), 3u);
    ASSERT_TRUE(p->controller_listener);
    EXPECT_EQ(p->controller_listener->host, "10.0.0.2");
    EXPECT_EQ(p->controller_listener->port, 19092);
}

TEST(ServerProperties, WhoTheVotersLeaveOutIsAMereBrokerUnlessToldOtherwise) {
    const std::string voters = "controller.quorum.voters=0@a:1\nnode.id=";
    for (const auto& [file, controller] :
         {std::pair{std::string(), true}, {voters + "0", true}, {voters + "3", false}}) {
        const auto p = read(file);
        ASSERT_TRUE(p.ok()) << p.status();
        EXPECT_TRUE(p->broker) << file;
        EXPECT_EQ(p->controller, controller) << file;
    }
}

TEST(ServerProperties, AControllerAlone) {
    auto p = read(
        "process.roles=controller\nnode.id=7\ncontroller.quorum.voters=7@a:1\n"
        "controller.listener.names=quorum,other\nlisteners=OTHER://:2,QUORUM://:1\n"
        "advertised.listeners=QUORUM://a:10,OTHER://b:3\n");
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_TRUE(p->listeners.empty());
    ASSERT_TRUE(p->controller_listener);
    EXPECT_EQ(p->controller_listener->name, "QUORUM");
    EXPECT_EQ(p->controller_listener->advertised_port, 10);
}

TEST(ServerProperties, AllNodesMayShareOneFile) {
    auto p = read(
        "node.id={ordinal}\nbroker.rack={pod}\nlog.dirs=/{pod}\n"
        "controller.quorum.voters=1@moldau-1:19092,2@moldau-2:19093\n"
        "advertised.listeners=PLAINTEXT://{host}:{31090+ordinal}\n");
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_EQ(p->configs().at("node.id"), "2");
    EXPECT_EQ(p->configs().at("broker.rack"), "moldau-2");
    EXPECT_EQ(p->configs().at("log.dirs"), "/{pod}") << "not an option that has templates";
    EXPECT_EQ(p->listeners[0].advertised_host, "moldau-2.example");
    EXPECT_EQ(p->listeners[0].advertised_port, 31092);
}

TEST(ServerProperties, ListensWhereOthersAreTold) {
    const auto listeners = [](const std::string& text) {
        auto p = read(text);
        return p.ok() ? p->configs().at("listeners") : base::message(p.status());
    };
    EXPECT_EQ(listeners("advertised.listeners=PLAINTEXT://a:29092"),
              "PLAINTEXT://:29092,CONTROLLER://:19092");
    EXPECT_EQ(listeners("advertised.listeners=PLAINTEXT://a:1,CONTROLLER://a:2"),
              "PLAINTEXT://:1,CONTROLLER://:2");
    EXPECT_EQ(listeners("controller.quorum.voters=0@a:9093,1@b:9094"),
              "PLAINTEXT://:9092,CONTROLLER://:9093");
    EXPECT_EQ(listeners("controller.quorum.voters=0@a:1\ncontroller.listener.names=INNER"),
              "PLAINTEXT://:9092,INNER://:1");
    EXPECT_EQ(listeners("controller.listener.names=INNER"), "PLAINTEXT://:9092");
    EXPECT_EQ(listeners("process.roles=controller"), "CONTROLLER://:19092");
}

TEST(ServerProperties, KeysOfAJvmAreIgnoredWithAReason) {
    auto p = read("zookeeper.connect=z:2181\nmetric.reporters=X\n");
    ASSERT_TRUE(p.ok()) << p.status();
    ASSERT_EQ(p->ignored.size(), 2u);
    EXPECT_EQ(p->ignored[0].why, "there is no ZooKeeper");
    EXPECT_EQ(p->ignored[0].from, "server.properties line 1");
}

TEST(ServerProperties, AControllerListenerThatTakesTlsHasAKeyAndSomebodyToTrust) {
    const std::string both = "controller.listener.ssl.migration.enable=true\n";
    EXPECT_THAT(refusal(read(both)), HasSubstr("CONTROLLER speaks SSL too, but has no key"));
    const std::string key = both + "ssl.keystore.location=/node.pem\n";
    EXPECT_THAT(refusal(read(key)), HasSubstr("set ssl.truststore.location"));
    const auto p = read(key + "ssl.truststore.location=/ca.pem\n");
    ASSERT_TRUE(p.ok()) << p.status();
    EXPECT_EQ(p->controller_listener->protocol, Protocol::plaintext) << "to other nodes";
}

TEST(ServerProperties, BehindOneAddressNodesProveWhoTheyAreIfRightsAreChecked) {
    const std::string file =
        "single.endpoint=kafka.example:443\nssl.keystore.location=/node.pem\n"
        "ssl.truststore.location=/ca.pem\nauthorizer.class.name=";
    const std::string authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer\n";
    EXPECT_TRUE(read(file).ok());
    EXPECT_THAT(refusal(read(file + authorizer)),
                HasSubstr("set CONTROLLER:SSL in listener.security.protocol.map"));
    const std::string secured =
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL\n";
    EXPECT_TRUE(read(file + authorizer + secured).ok());
}

TEST(ServerProperties, ASingleEndpointIsAdvertisedByAllBrokersEachInItsOwnLetters) {
    const std::string text =
        "listeners=PLAINTEXT://:9092\nadvertised.listeners=PLAINTEXT://inside:9092\n"
        "single.endpoint=";
    const auto advertised = [&](const std::string& endpoint, int id) {
        const auto p = read(text + endpoint, {}, {{"node.id", std::to_string(id)}});
        if (!p.ok()) return refusal(p);
        return p->listeners[0].advertised_host + ":" +
               std::to_string(p->listeners[0].advertised_port);
    };
    EXPECT_EQ(advertised("kafka.example:443", 0), "kafka.example:443");
    EXPECT_EQ(advertised("kafka.example:443", 1), "Kafka.example:443");
    EXPECT_EQ(advertised("kafka.example:443", 6), "kAFka.example:443");
    EXPECT_EQ(advertised("10.0.0.7:9092", 1), "10.0.0.7:9092");
    EXPECT_EQ(advertised("", 1), "inside:9092");
    for (const char* wrong : {"kafka.example", "kafka:port", "a b:1"})
        EXPECT_THAT(advertised(wrong, 0), HasSubstr("single.endpoint: ")) << wrong;
    EXPECT_THAT(advertised("0.0.0.0:9092", 0), HasSubstr("no client can connect to"));
}

}  // namespace
}  // namespace config
