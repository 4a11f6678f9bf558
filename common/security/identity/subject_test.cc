#include "common/security/identity/subject.h"

#include <gtest/gtest.h>
#include <openssl/x509.h>

#include "absl/strings/escaping.h"
#include "common/security/identity/key_fixture.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

struct Subject {
    const char* der;  // in hexadecimal digits
    const char* text;
};
// The texts are the output of new X500Principal(der).getName() in Java 17.
// clang-format off
constexpr Subject kSubjects[] = {
    {"308185310b300906035504061302435a3110300e06035504080c07426f68656d6961310e300c06035504070c0550726168613118301606035504090c0f4e612050c599c3ad6b6f70c49b2031310f300d060355040a0c064d6f6c646175310a3008060355040b0c0161310a3008060355040b0c01623111300f06035504030c0862726f6b65722d31", "CN=broker-1,OU=b,OU=a,O=Moldau,STREET=Na Příkopě 1,L=Praha,ST=Bohemia,C=CZ"},
    {"304031123010060a0992268993f22c6401191602637a31163014060a0992268993f22c64011916066d6f6c64617531123010060a0992268993f22c6401010c027531", "UID=u1,DC=moldau,DC=cz"},
    {"3023310a300806035504030c01613115301306092a864886f70d01090116066140622e637a", "1.2.840.113549.1.9.1=#16066140622e637a,CN=a"},
    {"303f310a300806035504030c0161310c300a06035504051303303037310b3009060355040c0c024472310a300806035504040c0153310a3008060355042a0c0147", "2.5.4.42=#0c0147,2.5.4.4=#0c0153,2.5.4.12=#0c024472,2.5.4.5=#1303303037,CN=a"},
    {"303031123010060355040a0c092c3d2b3c3e233b225c311a301806035504030c11206c65616420616e6420747261696c2020", "CN=\\ lead and trail\\ \\ ,O=\\,\\=\\+\\<\\>\\#\\;\\\"\\\\"},
    {"301f311d301b06035504030c1423612f6227632864293f3a2a267c405f7e090a01", "CN=\\#a/b'c(d)?:*&|@_~\011\012\001"},
    {"30333125300806035504030c01783008060355040b0c0179300f060a0992268993f22c6401010c017a310a3008060355040a0c016f", "O=o,CN=x+OU=y+UID=z"},
    {"30133111300f06035504031e08004a0069015900ed", "CN=\\00J\\00i\001Y\\00\ufffd"},
    {"3011310f300d060355040314064dfc6c6c6572", "CN=M\ufffdller"},
    {"301b3119301706035504031c100000004a0000006900000159000000ed", "CN=#1c100000004a0000006900000159000000ed"},
    {"300e310c300a06035504030c03610062", "CN=a\\00b"},
    {"300b3109300706035504030c00", "CN="},
    {"3000", ""},
    {"300e310c300a06035504030c03202020", "CN=\\ \\ \\ "},
    {"3010310e300c06035504030c050d2061200d", "CN=\\\015\\ a\\ \\\015"},
    {"3011310f300d06035504030c06f09f9880c3a9", "CN=😀é"},
    {"3010310e300c060355040312053132203334", "CN=#12053132203334"},
};
// clang-format on

TEST(SubjectTest, SubjectsAreWrittenAsJavaWritesThem) {
    for (const auto& [hex, text] : kSubjects) {
        const std::string der = absl::HexStringToBytes(hex);
        const auto* at = reinterpret_cast<const unsigned char*>(der.data());
        const Owned<X509_NAME, X509_NAME_free> name(
            d2i_X509_NAME(nullptr, &at, static_cast<long>(der.size())));
        ASSERT_TRUE(name) << text;
        EXPECT_EQ(to_text(*name), text);
    }
    EXPECT_EQ(subject_of(*make_pair({"Jiří, A"}).certificate), "CN=Jiří\\, A");
}

}  // namespace
}  // namespace identity
