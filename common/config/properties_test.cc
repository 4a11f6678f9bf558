#include <gtest/gtest.h>

#include "common/config/server_properties.h"

namespace config {
namespace {

std::string shown(std::string_view text) {
    auto parsed = parse_properties(text);
    if (!parsed.ok()) return "! " + base::message(parsed.status());
    std::string out;
    for (const auto& p : *parsed) out += std::to_string(p.line) + "[" + p.key + "|" + p.value + "]";
    return out;
}

TEST(Properties, ReadAsJavaReadsThem) {
    EXPECT_EQ(shown(""), "");
    EXPECT_EQ(shown("a=b"), "1[a|b]");
    EXPECT_EQ(shown("a = b \n"), "1[a|b ]") << "blanks at the end belong to the value";
    EXPECT_EQ(shown("a:b\r\nc d\re\n"), "1[a|b]2[c|d]3[e|]");
    EXPECT_EQ(shown("  # no\n! no\n\n \t\na=#b"), "5[a|#b]");
    EXPECT_EQ(shown("a=1,\\\n   2,\\\r\n3\nb=4"), "1[a|1,2,3]4[b|4]");
    EXPECT_EQ(shown("a=x\\\\\nb=y"), "1[a|x\\]2[b|y]") << "an even number of backslashes";
    EXPECT_EQ(shown("a\\ b\\==c\\td\\qe\\n"), "1[a b=|c\tdqe\n]");
    EXPECT_EQ(shown("a=\\u00e9\\u20AC\\ud83d\\ude00"), "1[a|é€😀]");
    EXPECT_EQ(shown("a=b\\"), "1[a|b]");
    EXPECT_EQ(shown("\xef\xbb\xbf"
                    "a=b"),
              "1[a|b]")
        << "a byte order mark";
    EXPECT_EQ(shown("a==b"), "1[a|=b]");
}

/// The text in UTF-16, as PowerShell and Notepad write it.
std::string utf16(std::u16string_view text, bool big) {
    std::string out;
    for (const char16_t unit : text) {
        const char high = static_cast<char>(unit >> 8), low = static_cast<char>(unit & 0xff);
        out += big ? high : low;
        out += big ? low : high;
    }
    return out;
}

TEST(Properties, MayBeInUtf16) {
    for (const bool big : {false, true}) {
        EXPECT_EQ(shown(utf16(u"\ufeff# \u00e9\r\na=\u00e9\U0001f600\r\nb=2", big)),
                  "2[a|é😀]3[b|2]");
        EXPECT_EQ(shown(utf16(u"a=\u00e9\n", big)), "1[a|é]") << "without a byte order mark";
        EXPECT_EQ(shown(utf16(u"\ufeff", big)), "");
        EXPECT_EQ(shown(utf16(u"a=1\nb=\xd800", big)), "! line 2: not UTF-8") << "half a character";
        EXPECT_EQ(shown(utf16(u"a=1", big) + "x"), "! line 1: not UTF-8") << "half a unit";
    }
}

TEST(Properties, RefuseWithTheLine) {
    EXPECT_EQ(shown("a=1\nb=\\u12"), "! line 2: a malformed \\uXXXX");
    EXPECT_EQ(shown("b=\\u12g4"), "! line 1: a malformed \\uXXXX");
    EXPECT_EQ(shown("b=\\ud800x"), "! line 1: a malformed \\uXXXX");
    EXPECT_EQ(shown("b=\\udc00"), "! line 1: a malformed \\uXXXX");
    EXPECT_EQ(shown("b=\\u0000"), "! line 1: a malformed \\uXXXX");
    EXPECT_EQ(shown("\n\nb=\xff"), "! line 3: not UTF-8");
    EXPECT_EQ(shown("b=\xc0\x80"), "! line 1: not UTF-8");
    EXPECT_EQ(shown("b=\xed\xa0\x80"), "! line 1: not UTF-8");
    EXPECT_EQ(shown(std::string_view("a=\0b", 4)), "! line 1: a NUL character");
    EXPECT_EQ(shown("=b"), "! line 1: a value without a key");
}

}  // namespace
}  // namespace config
