#include "common/security/identity/revocation.h"

#include <gmock/gmock.h>

#include "common/security/identity/certificate.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/expiry.h"
#include "common/security/identity/issuer.h"
#include "common/security/identity/key_fixture.h"
#include "common/security/identity/trust.h"

namespace identity {
namespace {

using testing::HasSubstr;

class RevocationTest : public testing::Test {
  protected:
    static constexpr int64_t kDayMs = kDay * 1000;

    Identity issued(const char* name) const { return *issue(authority, {name, {}}, {kTestNow, 5}); }
    base::Result<RevocationList> parsed(const std::string& text) const {
        return RevocationList::parse({"crl", text}, authority.chain);
    }
    std::string parse_error(const std::string& text) const {
        return base::message(parsed(text).status());
    }

    const Identity authority = make_authority("ours", {kTestNow, 10});
    const Identity ann = issued("ann"), bob = issued("bob");
    const std::string crl = make_crl(authority, {serial_of(*ann.chain.front())}, kTestNow);
};

TEST_F(RevocationTest, AppliesToTheCertificatesOfItsIssuer) {
    const Identity other = make_authority("other", {kTestNow, 10});
    const auto list = parsed(make_crl(other, {serial_of(*bob.chain.front())}, kTestNow) + crl);
    ASSERT_TRUE(list.ok()) << list.status();
    EXPECT_EQ(list->size(), 2u);
    EXPECT_THAT(base::message(list->check(ann.chain)), HasSubstr("is revoked"));
    EXPECT_TRUE(list->check(bob.chain).ok());
}

TEST_F(RevocationTest, ReadsDerAndUtf16) {
    std::string base64 = crl.substr(crl.find('\n'), crl.find("-----END") - crl.find('\n'));
    std::erase(base64, '\n');
    std::string utf16 = "\xff\xfe";
    for (const char c : crl) utf16 += std::string{c, '\0'};
    for (const std::string& text : {*from_base64(base64), utf16}) {
        const auto list = parsed(text);
        ASSERT_TRUE(list.ok()) << list.status();
        EXPECT_TRUE(list->contains(*ann.chain.front()));
    }
}

TEST_F(RevocationTest, AFileThatMayLackEntriesIsRefused) {
    EXPECT_THAT(parse_error(""), HasSubstr("crl: has no revocation list"));
    EXPECT_THAT(parse_error(to_pem(authority.chain)), HasSubstr("has no revocation list"));
    EXPECT_THAT(parse_error(crl + crl.substr(0, 80)), HasSubstr("truncated or damaged: number 2"));
    EXPECT_THAT(parse_error(make_crl(make_authority("ours", {kTestNow, 10}), {}, kTestNow)),
                HasSubstr("CN=ours has not signed"));
}

TEST_F(RevocationTest, WarnsOfAnOutdatedList) {
    const auto expiries = expiries_of(*parsed(crl));
    EXPECT_EQ(expiry_warning(expiries, kTestNow + 9 * kDayMs), "");
    EXPECT_THAT(expiry_warning(expiries, kTestNow + 11 * kDayMs), HasSubstr("is out of date"));
}

TEST_F(RevocationTest, TrustEndsWithRevocationExpiryOrTheAuthority) {
    const Trust trust(authority.chain, std::make_shared<const RevocationList>(*parsed(crl)));
    const auto refusal = [](const Trust& by, const Identity& of, int64_t days) {
        return base::message(by.verify(of.chain, kTestNow + days * kDayMs).status());
    };
    EXPECT_EQ(refusal(trust, bob, 1), "");
    EXPECT_THAT(refusal(trust, ann, 1), HasSubstr("is revoked"));
    EXPECT_THAT(refusal(trust, bob, 6), HasSubstr("has expired"));
    EXPECT_THAT(refusal(Trust(make_authority("other", {kTestNow, 10}).chain), bob, 1),
                HasSubstr("authority CN=ours is not trusted"));
}

}  // namespace
}  // namespace identity
