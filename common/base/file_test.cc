#include "common/base/file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace base {
namespace {

TEST(FileTest, IsReadWhole) {
    const std::string path = testing::TempDir() + "/file_test_" + std::to_string(getpid());
    for (const size_t size : {0u, 1u, 4096u, 10'000u}) {
        std::string text(size, 'x');
        if (size > 0) text.back() = '\0';
        std::ofstream(path, std::ios::binary) << text;
        const auto read = read_file(path);
        ASSERT_TRUE(read.ok()) << read.status();
        EXPECT_EQ(*read, text);
    }
    std::filesystem::remove(path);
    EXPECT_FALSE(read_file("/proc/self/stat").value().empty()) << "its size is said to be 0";
}

TEST(FileTest, ErrorsNameThePathAndTheCause) {
    EXPECT_EQ(read_file("/none").status(),
              not_found("can't read /none: No such file or directory"));
    EXPECT_EQ(read_file("/").status(), not_found("can't read /: Is a directory"));
}

}  // namespace
}  // namespace base
