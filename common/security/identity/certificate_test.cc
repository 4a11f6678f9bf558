#include "common/security/identity/certificate.h"

#include <gmock/gmock.h>

#include "common/security/identity/expiry.h"
#include "common/security/identity/key_fixture.h"
#include "common/security/identity/principal_source.h"

namespace identity {
namespace {

using testing::HasSubstr;

std::string principal_from(const char* names, const std::vector<std::string>& sources) {
    return principal_name_of(*make_pair({.alternative_names = names}).certificate, sources)
        .value_or("none");
}

TEST(PrincipalSourceTest, AnEmptySubjectIsNoFallback) {
    const Pair nameless = make_pair({.common_name = "", .alternative_names = "DNS:a.example"});
    using Sources = std::vector<std::string>;
    EXPECT_EQ(principal_name_of(*nameless.certificate, Sources{"spiffe", "subject"}), std::nullopt);
    EXPECT_EQ(principal_name_of(*nameless.certificate, Sources{"subject", "dns"}), "a.example");
    EXPECT_EQ(principal_name_of(*nameless.certificate, Sources{"subject"}), "");
}

TEST(PrincipalSourceTest, IsTheFirstThatTheCertificateHas) {
    const char* all = "email:ann@example.org,DNS:a.example,DNS:b.example,URI:spiffe://example/a";
    EXPECT_EQ(principal_from(all, {"subject", "spiffe"}), "CN=broker");
    EXPECT_EQ(principal_from(all, {"spiffe", "subject"}), "spiffe://example/a");
    EXPECT_EQ(principal_from(all, {"dns"}), "a.example");
    EXPECT_EQ(principal_from(all, {"email"}), "ann@example.org");
    EXPECT_EQ(principal_from("DNS:a.example", {"spiffe", "subject"}), "CN=broker");
    EXPECT_EQ(principal_from("IP:10.0.0.1", {"spiffe", "dns", "email"}), "none");
    EXPECT_EQ(principal_from("URI:urn:a,URI:spiffe://example/a", {"spiffe", "subject"}), "none");
}

TEST(PrincipalSourceTest, IgnoresAmbiguousNames) {
    EXPECT_EQ(principal_from("URI:spiffe://example/a,URI:spiffe://example/b", {"spiffe"}), "none");
    EXPECT_EQ(principal_from("URI:https://example/a", {"spiffe"}), "none");
    EXPECT_EQ(principal_from("DNS:CN=admin", {"dns"}), "none");
    EXPECT_EQ(principal_from("DNS:spiffe://example/a", {"dns"}), "none");
    EXPECT_EQ(principal_from("DNS:a\tb", {"dns"}), "none");
}

TEST(CertificateUsageTest, NamesWhatIsMissing) {
    const Pair server = make_pair({.alternative_names = "", .extended_usage = "serverAuth"});
    EXPECT_TRUE(check_usage(*server.certificate, Role::server).ok());
    EXPECT_THAT(base::message(check_usage(*server.certificate, Role::client)),
                HasSubstr("lacks clientAuth"));
    EXPECT_TRUE(check_usage(*make_pair().certificate, Role::client).ok()) << "no restriction";
}

std::vector<Certificate> lasting(const char* name, int64_t days_past, int64_t days_left) {
    std::vector<Certificate> out;
    out.push_back(make_pair({name, nullptr, -days_past * kDay, days_left * kDay}).certificate);
    return out;
}

TEST(ExpiryTest, IsDueAMonthBeforeOrInTheLastFifth) {
    const auto warning = [](int64_t days_past, int64_t days_left) {
        return expiry_warning(expiries_of(lasting("a", days_past, days_left), {}), kTestNow);
    };
    EXPECT_EQ(warning(700, 31), "");
    EXPECT_EQ(warning(700, 29),
              "the certificate CN=a expires on 2027-01-21 04:26:40 UTC: renew it");
    EXPECT_EQ(warning(7, 3), "");
    EXPECT_THAT(warning(9, 1), HasSubstr("expires on"));
    EXPECT_THAT(warning(9, -1), HasSubstr("expired on"));
}

TEST(ExpiryTest, CoversChainAndAuthoritiesOnceEach) {
    auto chain = lasting("own", 1, 700);
    chain.push_back(std::move(lasting("intermediate", 700, 5).front()));
    auto trusted = lasting("root", 700, -3);
    trusted.push_back(share(*chain.back()));
    const auto all = expiries_of(chain, trusted);
    ASSERT_EQ(all.size(), 3u);
    EXPECT_THAT(expiry_warning(all, kTestNow),
                testing::AllOf(HasSubstr("CN=intermediate in the certificate's chain expires"),
                               HasSubstr("1 more")));
    EXPECT_THAT(expiry_warning({&all.back(), 1}, kTestNow),
                HasSubstr("the trusted authority CN=root expired"));
}

}  // namespace
}  // namespace identity
