#include "common/security/rights/address.h"

#include <gtest/gtest.h>

#include <string>

namespace rights {
namespace {

bool in_range(std::string_view range, std::string_view address) {
    return AddressRange::parse(range).value().contains(AddressRange::parse(address).value());
}

TEST(AddressRange, IncludesItsFirstAndLastAddress) {
    EXPECT_FALSE(in_range("10.1.16.0/20", "10.1.15.255"));
    EXPECT_TRUE(in_range("10.1.16.0/20", "10.1.16.0"));
    EXPECT_TRUE(in_range("10.1.16.0/20", "10.1.31.255"));
    EXPECT_FALSE(in_range("10.1.16.0/20", "10.1.32.0"));
    EXPECT_TRUE(in_range("2001:db8::/33", "2001:db8:7fff:ffff::1"));
    EXPECT_FALSE(in_range("2001:db8::/33", "2001:db8:8000::"));
    EXPECT_TRUE(in_range("10.0.0.7/32", "10.0.0.7"));
    EXPECT_FALSE(in_range("10.0.0.7", "10.0.0.6"));
    EXPECT_TRUE(in_range("10.0.0.7/24", "10.0.0.200")) << "bits beyond the prefix are ignored";
}

TEST(AddressRange, KeepsTheFamiliesApart) {
    EXPECT_TRUE(in_range("0.0.0.0/0", "203.0.113.9"));
    EXPECT_FALSE(in_range("0.0.0.0/0", "::1"));
    EXPECT_TRUE(in_range("::/0", "::1"));
    EXPECT_FALSE(in_range("::/0", "203.0.113.9"));
    EXPECT_FALSE(in_range("::/0", "::ffff:203.0.113.9"));
}

TEST(AddressRange, TreatsMappedAddressesAsIpv4) {
    EXPECT_TRUE(in_range("10.0.0.0/8", "::ffff:10.2.3.4"));
    EXPECT_TRUE(in_range("10.2.3.4", "::ffff:a02:304"));
    EXPECT_TRUE(in_range("::ffff:10.0.0.0/104", "10.2.3.4"));
    EXPECT_FALSE(in_range("::ffff:10.0.0.0/104", "11.2.3.4"));
}

TEST(AddressRange, RejectsAnythingElse) {
    for (const char* text : {"", "*", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0/24",
                             "10.0.0.0/8/8", "10.0.0.0/ 8", "10.0.0.0/255.0.0.0", "010.0.0.0/8",
                             "::/129", "[::1]/64", "example.org/24", "10.0.0.0/4294967304"})
        EXPECT_FALSE(AddressRange::parse(text)) << text;
    EXPECT_FALSE(AddressRange::parse(std::string_view("10.0.0.1\0x", 10)));
    EXPECT_FALSE(AddressRange::parse(std::string(100, '1')));
}

}  // namespace
}  // namespace rights
