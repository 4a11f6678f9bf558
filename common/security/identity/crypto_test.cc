#include "common/security/identity/crypto.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"

namespace identity {
namespace {

TEST(CryptoTest, MatchesTheStandardTestVectors) {
    // FIPS 180-2, appendix B.1 and C.1; RFC 4231, case 2.
    EXPECT_EQ(absl::BytesToHexString(digest(Hash::sha256, "abc")),
              "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    EXPECT_EQ(absl::BytesToHexString(digest(Hash::sha512, "abc")).substr(0, 32),
              "ddaf35a193617abacc417349ae204131");
    EXPECT_EQ(absl::BytesToHexString(hmac(Hash::sha256, "Jefe", "what do ya want for nothing?")),
              "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
    // RFC 7914, section 11.
    EXPECT_EQ(absl::BytesToHexString(pbkdf2(Hash::sha256, "passwd", "salt", 1)),
              "55ac046e56e3089fec1691c22544b605f94185216dde0465e68b9d57c20dacbc");
    EXPECT_EQ(hmac(Hash::sha512, "", "").size(), size_of(Hash::sha512));
    EXPECT_EQ(pbkdf2(Hash::sha512, "", "", 1).size(), size_of(Hash::sha512));
}

TEST(CryptoTest, SecretsAreComparedInFull) {
    EXPECT_TRUE(same_secret("", ""));
    EXPECT_TRUE(same_secret(std::string("a\0b", 3), std::string("a\0b", 3)));
    EXPECT_FALSE(same_secret(std::string("a\0b", 3), std::string("a\0c", 3)));
    EXPECT_FALSE(same_secret("abc", "ab"));
}

TEST(CryptoTest, Base64MustBeCanonical) {
    EXPECT_EQ(from_base64("+/8="), "\xfb\xff");
    EXPECT_EQ(from_base64url("-_8"), "\xfb\xff");
    EXPECT_EQ(from_base64(""), "");
    for (const char* wrong : {"+/8", "+/8==", "+/9=", "+/ 8=", "-_8=", "+/8=\n", "=", "ä"})
        EXPECT_EQ(from_base64(wrong), std::nullopt) << wrong;
    for (const char* wrong : {"-_8=", "+/8", "-_9", "-_8.", "-_8 ", "a"})
        EXPECT_EQ(from_base64url(wrong), std::nullopt) << wrong;
}

}  // namespace
}  // namespace identity
