#include "common/security/identity/renewal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/security/identity/key_fixture.h"

namespace identity {
namespace {

/// The error when a certificate with these names replaces one for the hosts a and b.
std::string renewal_error(const char* common_name, const char* names, bool subject,
                          bool alternatives) {
    const Pair before = make_pair({.common_name = "node", .alternative_names = "DNS:a,DNS:b"});
    const Pair after = make_pair({.common_name = common_name, .alternative_names = names});
    return base::message(
        check_renewal(*before.certificate, *after.certificate, subject, alternatives));
}

TEST(RenewalTest, ACertificateKeepsItsNames) {
    EXPECT_EQ(renewal_error("node", "DNS:a,DNS:b", false, false), "");
    EXPECT_EQ(renewal_error("node", "DNS:c,DNS:b,DNS:a", false, false), "");
    EXPECT_THAT(renewal_error("other", "DNS:a,DNS:b", false, true),
                testing::HasSubstr("is for CN=other, not for CN=node"));
    EXPECT_EQ(renewal_error("other", "DNS:a,DNS:b", true, false), "");
    for (const char* names : {"DNS:a", "DNS:a,URI:b", ""})
        EXPECT_THAT(renewal_error("node", names, true, false),
                    testing::HasSubstr("lacks an alternative"))
            << names;
    EXPECT_EQ(renewal_error("node", "", false, true), "");
}

}  // namespace
}  // namespace identity
