#include "common/base/text_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace base {
namespace {

using namespace std::string_literals;

std::string first_line_of(const std::string& bytes) {
    std::istringstream in(bytes);
    const auto line = read_first_line(in, "input");
    return line.ok() ? *line : "! " + message(line.status());
}

TEST(TextFile, APasswordIsWhatTheEditorShows) {
    for (const std::string& saved :
         {"p\\w é"s, "p\\w é\n"s, "p\\w é\r\nmore"s, "p\\w é\rmore"s, " p\\w é \t\n"s,
          "p\\w é\u00a0\n"s, "\xef\xbb\xbfp\\w é\r\n"s, "\xff\xfep\0\\\0w\0 \0\xe9\0\r\0\n\0"s,
          "\xfe\xff\0p\0\\\0w\0 \0\xe9\0\n"s, "p\0\\\0w\0 \0\xe9\0\n\0"s})
        EXPECT_EQ(first_line_of(saved), "p\\w é") << testing::PrintToString(saved);
    EXPECT_EQ(first_line_of("\xff\xfe\n\x01x\0"s), "\u010ax") << "a byte \\n inside a character";
    EXPECT_EQ(first_line_of(""), "");
}

TEST(TextFile, AnotherEncodingIsRejected) {
    const std::string error = "! input line 1: not UTF-8; save the file as UTF-8";
    EXPECT_EQ(first_line_of("caf\xe9\n"), error);
    EXPECT_EQ(first_line_of("\xff\xfe\0\0p\0\0\0"s), error) << "UTF-32";
}

TEST(TextFile, AStreamIsNotReadPastItsFirstLine) {
    std::istringstream in("one\ntwo\n");
    EXPECT_EQ(read_first_line(in, "input").value(), "one");
    EXPECT_EQ(read_first_line(in, "input").value(), "two");
}

TEST(TextFile, ContentLinesKeepTheirNumbers) {
    const auto lines = content_lines("# caf\xe9\r\n\r\n a \rb\n\t\n", "#").value();
    ASSERT_EQ(lines.size(), 2u);
    EXPECT_EQ(lines[0].text, "a");
    EXPECT_EQ(lines[0].number, 3);
    EXPECT_EQ(lines[1].text, "b");
    EXPECT_EQ(lines[1].number, 4);
    EXPECT_EQ(content_lines("a\ncaf\xe9", "#").status(),
              invalid("line 2: not UTF-8; save the file as UTF-8"));
}

TEST(TextFile, IsDecodedUnlessBytesAreWanted) {
    const std::string path = testing::TempDir() + "/text_file_test_" + std::to_string(getpid());
    const std::string saved = "\xff\xfe{\0}\0"s;
    std::ofstream(path, std::ios::binary) << saved;
    EXPECT_EQ(read_text_file(path).value(), "{}");
    EXPECT_EQ(read_user_file(path).value(), saved);
    std::filesystem::remove(path);
}

TEST(TextFile, ErrorsNameTheFileAndTheCause) {
    EXPECT_EQ(read_text_file("/none").status(),
              not_found("can't read /none: No such file or directory"));
    EXPECT_EQ(read_first_line("/").status(), not_found("can't read /: Is a directory"));
    EXPECT_EQ(read_text_file("/dev/zero").status(),
              invalid("/dev/zero is larger than 16 MiB: check that it is the right file"));
}

}  // namespace
}  // namespace base
