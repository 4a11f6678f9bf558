#include "common/security/identity/issuer.h"

#include <gmock/gmock.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include "common/security/identity/key_fixture.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

using testing::HasSubstr;

constexpr Validity kYear{kTestNow - 1000, 365};

/// OpenSSL's verdict on a certificate at `now`, if it trusts only `authority`.
std::string verification_result(const Identity& authority, const Identity& one,
                                base::TimestampMs now) {
    X509_STORE* store = X509_STORE_new();
    X509_STORE_add_cert(store, authority.chain.front().get());
    X509_STORE_CTX* context = X509_STORE_CTX_new();
    X509_STORE_CTX_init(context, store, one.chain.front().get(), nullptr);
    X509_STORE_CTX_set_purpose(context, X509_PURPOSE_SSL_SERVER);
    X509_STORE_CTX_set_time(context, 0, now / 1000);
    X509_verify_cert(context);
    std::string verdict = X509_verify_cert_error_string(X509_STORE_CTX_get_error(context));
    X509_STORE_CTX_free(context);
    X509_STORE_free(store);
    return verdict;
}

TEST(IssuerTest, IssuedCertificatesVerifyAgainstTheAuthority) {
    const Identity authority = make_authority("Moldau orders", kYear);
    const auto node = issue(authority, {"node 1, Praha", {"broker-1", "10.0.0.7", "::1"}}, kYear);
    ASSERT_TRUE(node.ok()) << node.status();
    EXPECT_EQ(verification_result(authority, *node, kTestNow), "ok");
    EXPECT_EQ(verification_result(make_authority("Moldau orders", kYear), *node, kTestNow),
              "unable to get local issuer certificate");
    EXPECT_EQ(verification_result(authority, *node, kTestNow + 366 * kDay * 1000),
              "certificate has expired");

    X509* x = node->chain.front().get();
    EXPECT_EQ(subject_of(*x), "CN=node 1\\, Praha");
    EXPECT_EQ(X509_check_host(x, "broker-1", 0, 0, nullptr), 1);
    EXPECT_EQ(X509_check_host(x, "broker-2", 0, 0, nullptr), 0);
    EXPECT_EQ(X509_check_ip_asc(x, "10.0.0.7", 0), 1);
    EXPECT_EQ(X509_check_ip_asc(x, "::1", 0), 1);
}

TEST(IssuerTest, IssuedKeysCanBeReadBack) {
    const Identity authority = make_authority("Moldau", kYear);
    const auto user = issue(authority, {"anna", {}}, kYear);
    ASSERT_TRUE(user.ok()) << user.status();
    const auto read = read_identity(
        std::vector<KeyText>{{"user.pem", to_pem(*user->key) + to_pem(user->chain)}}, {}, kTestNow);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(subject_of(*read->chain.front()), "CN=anna");
}

TEST(IssuerTest, RejectsInvalidNames) {
    const Identity authority = make_authority("Moldau", kYear);
    const auto error_of = [&](const Holder& holder) {
        return base::message(issue(authority, holder, kYear).status());
    };
    EXPECT_THAT(error_of({"", {}}), HasSubstr("1 to 64 bytes"));
    EXPECT_THAT(error_of({std::string(65, 'x'), {}}), HasSubstr("1 to 64 bytes"));
    EXPECT_THAT(error_of({"a", {"good", "no host"}}), HasSubstr("no host is no host"));
    EXPECT_THAT(error_of({"a", {"a,DNS:b"}}), HasSubstr("is no host"));
}

}  // namespace
}  // namespace identity
