#include "moldau/cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <future>
#include <memory>

#include "client/cluster/fake_cluster.h"
#include "client/cluster/links.h"
#include "client/cluster/request.h"
#include "client/wire/methods.h"
#include "io/silent_port.h"
#include "moldau/client.h"
#include "security/identity/key_fixture.h"

namespace client {
namespace {

using std::chrono::milliseconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

/// A file with that text, for as long as this lives.
class KeyFile {
  public:
    explicit KeyFile(const std::string& text) {
        const int file = mkstemp(path.data());
        EXPECT_GE(file, 0);
        close(file);
        std::ofstream(path) << text;
    }
    ~KeyFile() { std::remove(path.c_str()); }
    std::string path = testing::TempDir() + "keyXXXXXX";
};

std::string why_refused(const std::string& brokers, const moldau::Tls& tls) {
    try {
        const moldau::Cluster cluster(brokers, tls);
    } catch (const moldau::Error& e) {
        return e.what();
    }
    return {};
}

TEST(ClusterTest, OneAddressThatAnswersIsEnough) {
    const io::SilentPort dead;
    FakeCluster fake;
    const moldau::Cluster cluster(dead.text() + "," + fake.addresses());
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a"));
}

TEST(ClusterTest, WhereNobodyAnswersThatIsToldInTime) {
    const io::SilentPort dead;
    const moldau::Cluster cluster(dead.text());
    moldau::Producer producer(cluster, {.max_block = milliseconds(50)});
    try {
        producer.send("orders", {.value = "a"});
        FAIL() << "it was sent";
    } catch (const moldau::Error& e) {
        EXPECT_THAT(e.what(), AllOf(HasSubstr("topic orders"), HasSubstr("NETWORK_EXCEPTION"),
                                    HasSubstr("To do")));
    }
}

TEST(ClusterTest, AQuestionThatIsGivenUpSaysNothingOfItsBroker) {
    io::SilentPort silent;
    silent.start_listening();
    const io::SilentPort other;
    const auto links =
        std::make_shared<Links>(Addresses(silent.text() + "," + other.text()), nullptr);
    ASSERT_EQ(links->to(-1).address, silent.text());
    std::promise<void> ended;
    const auto call = links->ask(method::metadata, {}, std::chrono::minutes(1),
                                 [&](const auto&) { ended.set_value(); });
    call->cancel();
    ended.get_future().wait();
    EXPECT_EQ(links->to(-1).address, silent.text());
}

/// However short that was: at the end of its patience, a commit has little time left.
TEST(ClusterTest, WhatIsNotAnsweredInTimeMayBeDoneLate) {
    io::SilentPort silent;
    silent.start_listening();
    Asking asking(
        std::make_shared<Links>(Addresses(silent.text()), nullptr), std::make_shared<Bell>(),
        {.task = "commit()", .method = method::offset_commit},
        [](base::View) { return kafka::Error(); }, monotonic_after(milliseconds(20)));
    EXPECT_THROW(asking.wait(), moldau::Error);
    EXPECT_TRUE(asking.lingers());
}

TEST(ClusterTest, TopicsAreMadeOnceAndDeletedOnce) {
    FakeCluster fake;
    const moldau::Cluster cluster(fake.addresses());
    EXPECT_TRUE(cluster.create_topic("orders", {.partitions = 3}));
    EXPECT_FALSE(cluster.create_topic("orders"));
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a", .partition = 2});
    producer.flush();
    EXPECT_TRUE(cluster.delete_topic("orders"));
    EXPECT_FALSE(cluster.delete_topic("orders"));
}

TEST(ClusterTest, AKeyThatCanNotBeUsedIsNamedBeforeAnyConnection) {
    const auto pair =
        identity::make_pair({.from = -3650 * identity::kDay, .to = 3650 * identity::kDay});
    const auto old =
        identity::make_pair({.from = -3650 * identity::kDay, .to = -3600 * identity::kDay});
    const KeyFile certificate(identity::to_pem(pair.certificate)), key(identity::to_pem(*pair.key));
    const KeyFile expired(identity::to_pem(old.certificate)), its_key(identity::to_pem(*old.key));
    const KeyFile nonsense("nonsense");
    const moldau::Tls good{certificate.path, certificate.path, key.path};
    EXPECT_EQ(why_refused("a:1", good), "");

    EXPECT_THAT(why_refused("a:1", {certificate.path, "", ""}), HasSubstr("each need a file"));
    EXPECT_THAT(why_refused("a:1", {"/missing.pem", certificate.path, key.path}),
                HasSubstr("/missing.pem"));
    EXPECT_THAT(why_refused("a:1", {certificate.path, certificate.path, nonsense.path}),
                HasSubstr(nonsense.path));
    EXPECT_THAT(why_refused("a:1", {certificate.path, expired.path, its_key.path}),
                AllOf(HasSubstr(expired.path), HasSubstr("expired")));
    EXPECT_THAT(why_refused("a:1", {certificate.path, certificate.path, its_key.path}),
                HasSubstr("different pairs"));
    EXPECT_THAT(why_refused("a", good), HasSubstr("HOST:PORT"));
}

}  // namespace
}  // namespace client
