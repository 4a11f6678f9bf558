#include "common/base/utf8.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace base {
namespace {

TEST(Utf8, TakesEveryWidthOfCharacter) {
    for (const std::string text : {"", "a", "plain text that is longer than eight bytes", "é", "€",
                                   "😀", "\xf4\x8f\xbf\xbf", "\xed\x9f\xbf", "\xee\x80\x80",
                                   "\xe0\xa0\x80", "\xf0\x90\x80\x80", "\xc2\x80", "12345678é"})
        EXPECT_TRUE(valid_utf8(text)) << text;
    EXPECT_TRUE(valid_utf8(std::string(3, '\0')));
}

TEST(Utf8, RefusesWhatIsMalformedWhereverItStands) {
    for (const std::string bad :
         {"\x80", "\xbf", "\xc0\x80", "\xc1\xbf", "\xc3", "\xc3\x28", "\xe2\x82", "\xe2\x28\xa1",
          "\xe0\x9f\xbf", "\xed\xa0\x80", "\xed\xbf\xbf", "\xf0\x8f\xbf\xbf", "\xf0\x9f\x98",
          "\xf4\x90\x80\x80", "\xf5\x80\x80\x80", "\xff", "\xfe"})
        for (size_t before = 0; before < 18; ++before)
            for (size_t after : {0, 1, 9}) {
                const std::string text = std::string(before, 'x') + bad + std::string(after, 'y');
                EXPECT_FALSE(valid_utf8(text)) << text;
            }
}

/// Each as Java's `new String(bytes, UTF_8)` has it.
TEST(Utf8, ReplacesWhatIsMalformedAsJavaDoes) {
    const std::pair<std::string, std::string> expected[] = {
        {"", ""},
        {"caf\xe9", "caf\ufffd"},
        {"\xfc und \xdf", "\ufffd und \ufffd"},
        {"\xc3\x28", "\ufffd("},
        {"\xc0\x80", "\ufffd\ufffd"},
        {"\xe2\x82", "\ufffd"},
        {"\xe2\x82x€", "\ufffdx€"},
        {"\xe0\x9f\xbf", "\ufffd\ufffd\ufffd"},
        {"\xed\xa0\x80", "\ufffd"},
        {"\xf0\x9f\x98(", "\ufffd("},
        {"\xf4\x90\x80\x80", "\ufffd\ufffd\ufffd\ufffd"},
        {"\xff\xfe", "\ufffd\ufffd"},
        {"aé€😀", "aé€😀"},
    };
    for (const auto& [bytes, text] : expected) {
        EXPECT_EQ(to_utf8(bytes), text);
        EXPECT_TRUE(valid_utf8(to_utf8(bytes)));
    }
}

TEST(Utf8, CountsAsJavaDoes) {
    EXPECT_EQ(utf16_length(""), 0u);
    EXPECT_EQ(utf16_length("abc"), 3u);
    EXPECT_EQ(utf16_length("é€"), 2u);
    EXPECT_EQ(utf16_length("a😀"), 3u);
}

TEST(Utf8, CutsBetweenCharacters) {
    EXPECT_EQ(utf8_prefix("abc", 3), "abc");
    EXPECT_EQ(utf8_prefix("abc", 2), "ab");
    EXPECT_EQ(utf8_prefix("a€b", 4), "a€");
    for (const size_t bytes : {1, 2, 3}) EXPECT_EQ(utf8_prefix("a€b", bytes), "a");
    EXPECT_EQ(utf8_prefix("😀", 3), "");
}

}  // namespace
}  // namespace base
