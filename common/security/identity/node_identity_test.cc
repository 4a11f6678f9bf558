#include "common/security/identity/node_identity.h"

#include <gmock/gmock.h>

#include "common/security/identity/key_fixture.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

class NodeIdentityTest : public testing::Test {
  protected:
    /// `principal` is the result of a mapping rule; if empty, the subject is used.
    bool is_node(const CertificateSpec& spec, const std::string& principal = "") const {
        const Pair shown = make_pair(spec), node = make_pair(own);
        const std::string name = principal.empty() ? subject_of(*shown.certificate) : principal;
        return check_node(*shown.certificate, "User:" + name, *node.certificate, criteria).ok();
    }

    CertificateSpec own{.common_name = "node-0", .alternative_names = "DNS:n0.corp.example"};
    NodeCriteria criteria{
        .identities = {}, .super_users = {}, .hosts = {"n0.corp.example", "n1.corp.example"}};
};

TEST_F(NodeIdentityTest, ASubjectThatClientsShareIsNotEnough) {
    for (const char* organization : {"", "SPIRE"}) {
        const auto with = [organization](const char* names) {
            return CertificateSpec{
                .common_name = "", .alternative_names = names, .organization = organization};
        };
        own = with("DNS:n0.corp.example,URI:spiffe://example/moldau");
        for (const auto& super_users : {NodeCriteria::Names{}, {"User:", "User:O=SPIRE"}}) {
            criteria.super_users = super_users;
            EXPECT_FALSE(is_node(with("URI:spiffe://example/cart")));
            EXPECT_FALSE(is_node(with("DNS:cart.example")));
            EXPECT_FALSE(is_node(with("DNS:*.corp.example")));
            EXPECT_FALSE(is_node(with("")));
            EXPECT_TRUE(is_node(with("DNS:n1.corp.example")));
            EXPECT_TRUE(is_node(with("DNS:joins.example,URI:spiffe://example/moldau")));
        }
    }
}

TEST_F(NodeIdentityTest, WithoutAnyNameNoTwoCertificatesAreAlike) {
    own = {.common_name = "", .alternative_names = ""};
    criteria.check_names = false;
    EXPECT_FALSE(is_node(own));
}

TEST_F(NodeIdentityTest, ANameThatARuleGivesToOthersIsNotEnough) {
    criteria.super_users = {"User:platform", "User:node-7"};
    EXPECT_FALSE(
        is_node({.common_name = "app", .alternative_names = "DNS:app.example"}, "platform"));
    EXPECT_TRUE(
        is_node({.common_name = "n1", .alternative_names = "DNS:n1.corp.example"}, "platform"));
    CertificateSpec joining{.common_name = "node-7", .alternative_names = "DNS:n7.corp.example"};
    EXPECT_TRUE(is_node(joining, "node-7"));
    joining.organization = "contractor";
    EXPECT_FALSE(is_node(joining, "node-7"));
}

TEST_F(NodeIdentityTest, AnonymousIsNeverANode) {
    criteria.super_users = {"User:ANONYMOUS"};
    EXPECT_FALSE(is_node({.common_name = "ANONYMOUS", .alternative_names = "DNS:n1.corp.example"},
                         "ANONYMOUS"));
}

TEST_F(NodeIdentityTest, AClientCertificateIsNotANodeEvenForASuperUser) {
    criteria.super_users = {"User:CN=admin", "User:CN=node-0"};
    EXPECT_FALSE(is_node({.common_name = "admin", .alternative_names = ""}));
    EXPECT_FALSE(is_node({.common_name = "node-0", .alternative_names = ""}));
    CertificateSpec for_clients = own;
    for_clients.extended_usage = "clientAuth";
    EXPECT_FALSE(is_node(for_clients));
    EXPECT_FALSE(is_node({.common_name = "app", .alternative_names = "DNS:n1.corp.example"}))
        << "nor that of an application on a node's host";
}

TEST_F(NodeIdentityTest, NodesOfEarlierReleasesAreRecognized) {
    EXPECT_TRUE(is_node(own)) << "one certificate for all, renewed";
    EXPECT_TRUE(is_node({.common_name = "node-0", .alternative_names = "DNS:n1.corp.example"}));
    criteria.super_users = {"User:CN=node-7", "User:CN=n7.corp.example"};
    EXPECT_TRUE(is_node({.common_name = "node-7", .alternative_names = "DNS:n7.corp.example"}));
    own.alternative_names = "DNS:*.nodes.example";
    criteria.hosts = {"a.nodes.example"};
    EXPECT_TRUE(
        is_node({.common_name = "node-0", .alternative_names = "DNS:*.nodes.example,DNS:b"}));
    own = {.common_name = "n0.corp.example", .alternative_names = ""};
    EXPECT_TRUE(is_node({.common_name = "n7.corp.example", .alternative_names = ""}));
    criteria.check_names = false;
    EXPECT_TRUE(is_node({.common_name = "n0.corp.example", .alternative_names = "DNS:any"}));
}

TEST_F(NodeIdentityTest, AListOfIdentitiesReplacesAllElse) {
    criteria.identities =
        parse_node_identities("CN=a,O=x; spiffe://example/moldau ;n9.corp.example;");
    criteria.super_users = {"User:CN=node-0"};
    EXPECT_EQ(criteria.identities.size(), 3u);
    EXPECT_FALSE(is_node(own));
    EXPECT_TRUE(is_node({.common_name = "a", .alternative_names = "", .organization = "x"}));
    EXPECT_TRUE(is_node({.common_name = "", .alternative_names = "URI:spiffe://example/moldau"}));
    EXPECT_TRUE(is_node({.common_name = "", .alternative_names = "DNS:n9.corp.example"}));
    EXPECT_FALSE(is_node({.common_name = "", .alternative_names = "DNS:*.corp.example"}));
    EXPECT_FALSE(is_node({.common_name = "b", .alternative_names = ""}, "n9.corp.example"));
}

}  // namespace
}  // namespace identity
