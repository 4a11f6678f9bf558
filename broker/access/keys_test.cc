#include "broker/access/keys.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "broker/access/access.h"
#include "common/io/shard.h"
#include "common/security/identity/issuer.h"

namespace broker {
namespace {

class ListenerKeysTest : public testing::Test {
  protected:
    ListenerKeysTest() {
        std::filesystem::create_directories(folder_);
        configs["ssl.keystore.location"] = folder_ + "/node.pem";
    }
    ~ListenerKeysTest() override { std::filesystem::remove_all(folder_); }

    void issue(const std::string& name, std::vector<std::string> hosts = {"localhost"}) {
        const auto issued = identity::issue(authority, {name, std::move(hosts)}, validity);
        ASSERT_TRUE(issued.ok()) << issued.status();
        write(identity::to_pem(*issued->key) + identity::to_pem(issued->chain));
    }
    /// Replaces the file atomically, as certificate tools do.
    void write(const std::string& text) {
        const std::string path = configs["ssl.keystore.location"];
        std::ofstream(path + ".new") << text;
        std::filesystem::rename(path + ".new", path);
    }

    const identity::Validity validity{io::wall_clock() - 60'000, 30};
    const identity::Identity authority = identity::make_authority("cluster", validity);
    config::Configs configs;

  private:
    std::string folder_ = testing::TempDir() + "/listener_keys_" + std::to_string(getpid());
};

TEST_F(ListenerKeysTest, ReloadsARenewedCertificate) {
    issue("broker-1");
    const auto keys = ListenerKeys::open(configs, "SSL");
    ASSERT_TRUE(keys.ok()) << keys.status();
    const auto before = (*keys)->context();
    std::string reported;
    (*keys)->set_hooks({.after_check = [&](const ListenerKeys& now) {
        reported = now.loaded()->pem.certificates;
    }});

    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->context(), before) << "nothing has changed";
    issue("broker-1");
    (*keys)->renew_if_changed();
    EXPECT_NE((*keys)->context(), before);
    EXPECT_EQ(reported, (*keys)->loaded()->pem.certificates);
}

TEST_F(ListenerKeysTest, KeepsTheOldCertificateWhileTheNewOneIsUnusable) {
    issue("broker-1");
    const auto keys = ListenerKeys::open(configs, "SSL");
    ASSERT_TRUE(keys.ok()) << keys.status();
    const auto before = (*keys)->context();
    write("half of a fi");
    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->context(), before);
    issue("broker-2");  // not the subject that clients and ACLs know
    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->context(), before);
    issue("broker-1", {"localhost", "broker-1.example.org"});
    (*keys)->renew_if_changed();
    EXPECT_NE((*keys)->context(), before);
}

TEST_F(ListenerKeysTest, ARenewalThatFailsItsTrialIsTriedAgain) {
    issue("broker-1");
    const auto keys = ListenerKeys::open(configs, "SSL");
    ASSERT_TRUE(keys.ok()) << keys.status();
    const auto before = (*keys)->context();
    auto trial = base::precondition("node 2 refuses");
    (*keys)->set_hooks({.try_renewal = [&](const auto&, const auto&) { return trial; }});
    issue("broker-1");
    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->context(), before);
    EXPECT_EQ((*keys)->status().keys_rejected, "node 2 refuses");
    trial = base::ok();
    (*keys)->renew_if_changed();
    EXPECT_NE((*keys)->context(), before);
    EXPECT_EQ((*keys)->status().keys_rejected, "");
}

TEST_F(ListenerKeysTest, TheLastRevocationListStaysWhileItsFileIsUnreadable) {
    issue("broker-1");
    const std::string path = configs["ssl.crl.location"] =
        configs["ssl.keystore.location"] + ".crl";
    EXPECT_THAT(base::message(ListenerKeys::open(configs, "SSL").status()),
                testing::HasSubstr("ssl.crl.location: can't read"));
    std::ofstream(path) << identity::make_crl(authority, {"0A"}, validity.from);
    const auto keys = ListenerKeys::open(configs, "SSL");
    ASSERT_TRUE(keys.ok()) << keys.status();
    std::ofstream(path) << "";
    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->revoked()->size(), 1u);
    EXPECT_THAT((*keys)->status().crl_rejected, testing::HasSubstr("has no revocation list"));
    write("keys that are rejected meanwhile");
    std::ofstream(path) << identity::make_crl(authority, {"0A", "0B"}, validity.from);
    (*keys)->renew_if_changed();
    EXPECT_EQ((*keys)->revoked()->size(), 2u);
    EXPECT_EQ((*keys)->status().crl_rejected, "");
}

TEST_F(ListenerKeysTest, PerListenerOptionsTakePrecedence) {
    issue("broker-1");
    configs["listener.name.external.ssl.keystore.location"] = "/nowhere";
    EXPECT_TRUE(ListenerKeys::open(configs, "SSL").ok());
    EXPECT_THAT(base::message(ListenerKeys::open(configs, "EXTERNAL").status()),
                testing::HasSubstr("ssl.keystore.location: can't read /nowhere"));
}

TEST_F(ListenerKeysTest, NamesItsClientsByTheirCertificates) {
    issue("broker-1");
    Settings settings;
    settings.listeners = {{.name = "SSL", .protocol = config::Protocol::ssl}};
    settings.static_configs = configs;
    settings.static_configs["ssl.principal.mapping.rules"] = "RULE:^CN=(.*),O=acme$/$1/U";
    const auto access = Access::open(settings);
    ASSERT_TRUE(access.ok()) << access.status();
    const auto anonymous = (*access)->owner("SSL", nullptr);
    ASSERT_TRUE(anonymous.ok());
    EXPECT_EQ(anonymous->name, "User:ANONYMOUS");
    EXPECT_FALSE(anonymous->authenticated);
    EXPECT_TRUE(
        absl::IsPermissionDenied((*access)->owner("SSL", authority.chain.front().get()).status()));
}

}  // namespace
}  // namespace broker
