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
#include "common/io/silent_port.h"
#include "common/security/identity/key_fixture.h"
#include "moldau/client.h"

namespace client {
namespace {

using std::chrono::milliseconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

/// A temporary file with that content.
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

std::string construction_error(const std::string& brokers, const moldau::Tls& tls) {
    try {
        const moldau::Cluster cluster(brokers, tls);
    } catch (const moldau::Error& e) {
        return e.what();
    }
    return {};
}

TEST(ClusterTest, OneReachableAddressIsEnough) {
    const io::SilentPort dead;
    FakeCluster fake;
    const moldau::Cluster cluster(dead.text() + "," + fake.addresses());
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a"));
}

TEST(ClusterTest, AnUnreachableClusterIsReportedAfterMaxBlock) {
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

TEST(ClusterTest, ACancelledCallDoesNotCountAgainstItsBroker) {
    io::SilentPort silent;
    silent.start_listening();
    const io::SilentPort other;
    const auto links =
        std::make_shared<Links>(Addresses(silent.text() + "," + other.text()), nullptr);
    ASSERT_EQ(links->link_for(-1).address, silent.text());
    std::promise<void> ended;
    const auto call = links->send(method::metadata, {}, std::chrono::minutes(1),
                                  [&](const auto&) { ended.set_value(); });
    call->cancel();
    ended.get_future().wait();
    EXPECT_EQ(links->link_for(-1).address, silent.text());
}

/// Even after a very short attempt: a commit close to its deadline has little time left.
TEST(ClusterTest, ARequestThatTimesOutMayBeAppliedLate) {
    io::SilentPort silent;
    silent.start_listening();
    RetryingCall call(
        std::make_shared<Links>(Addresses(silent.text()), nullptr), std::make_shared<Notifier>(),
        {.operation = "commit()", .method = method::offset_commit},
        [](base::View) { return kafka::Error(); }, monotonic_after(milliseconds(20)));
    EXPECT_THROW(call.wait(), moldau::Error);
    EXPECT_TRUE(call.may_apply_late());
}

TEST(ClusterTest, TopicsAreCreatedOnceAndDeletedOnce) {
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

TEST(ClusterTest, AnUnusableKeyIsReportedBeforeConnecting) {
    const auto pair =
        identity::make_pair({.from = -3650 * identity::kDay, .to = 3650 * identity::kDay});
    const auto old =
        identity::make_pair({.from = -3650 * identity::kDay, .to = -3600 * identity::kDay});
    const KeyFile certificate(identity::to_pem(pair.certificate)), key(identity::to_pem(*pair.key));
    const KeyFile expired(identity::to_pem(old.certificate)),
        expired_key(identity::to_pem(*old.key));
    const KeyFile garbage("nonsense");
    const moldau::Tls good{certificate.path, certificate.path, key.path};
    EXPECT_EQ(construction_error("a:1", good), "");

    EXPECT_THAT(construction_error("a:1", {certificate.path, "", ""}),
                HasSubstr("each need a file"));
    EXPECT_THAT(construction_error("a:1", {"/missing.pem", certificate.path, key.path}),
                HasSubstr("/missing.pem"));
    EXPECT_THAT(construction_error("a:1", {certificate.path, certificate.path, garbage.path}),
                HasSubstr(garbage.path));
    EXPECT_THAT(construction_error("a:1", {certificate.path, expired.path, expired_key.path}),
                AllOf(HasSubstr(expired.path), HasSubstr("expired")));
    EXPECT_THAT(construction_error("a:1", {certificate.path, certificate.path, expired_key.path}),
                HasSubstr("different pairs"));
    EXPECT_THAT(construction_error("a", good), HasSubstr("HOST:PORT"));
}

}  // namespace
}  // namespace client
