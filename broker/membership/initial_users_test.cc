#include "broker/membership/initial_users.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace broker {
namespace {

class InitialUsers : public testing::Test {
  protected:
    InitialUsers() { settings.initial_users_file = path; }
    ~InitialUsers() override { std::filesystem::remove(path); }
    auto read(const std::string& text) {
        std::ofstream(path) << text;
        return read_initial_users(settings, true);
    }

    const std::string path = testing::TempDir() + "initial-users-" + std::to_string(getpid());
    Settings settings;
};

TEST_F(InitialUsers, AreLinesOfNamesAndPasswords) {
    EXPECT_EQ(*read("# the first ones\nadmin=a=b c\nCN\\=b1 = x\n"),
              (std::map<std::string, std::string>{{"admin", "a=b c"}, {"CN=b1", "x"}}));
    EXPECT_TRUE(read_initial_users(Settings{}, true)->empty());
}

TEST_F(InitialUsers, PasswordsAreTrimmedButNotUnescaped) {
    EXPECT_EQ(*read("\xef\xbb\xbf"
                    "ann=Xk\\9q\\tz\\\r\nben = secret \t\r\ncy: a:b\r\ndi word"),
              (std::map<std::string, std::string>{
                  {"ann", "Xk\\9q\\tz\\"}, {"ben", "secret"}, {"cy", "a:b"}, {"di", "word"}}));
}

TEST_F(InitialUsers, MayBeInAnOptionToo) {
    settings.static_configs["initial.users"] = "ann=a\nben=b";
    EXPECT_EQ(read("cy=c")->size(), 3u);
}

TEST_F(InitialUsers, ErrorsRevealNoSecret) {
    for (const char* text :
         {"ann=secret\nann=secret\n", "ann=secret\nben=\n", "ann=secret\xff\n", "=secret"}) {
        const auto users = read(text);
        ASSERT_FALSE(users.ok()) << text;
        EXPECT_NE(base::message(users.status()).find("line "), std::string::npos);
        EXPECT_EQ(base::message(users.status()).find("secret"), std::string::npos);
    }
}

TEST_F(InitialUsers, OnlyANewNodeNeedsTheFile) {
    EXPECT_FALSE(read_initial_users(settings, true).ok());
    EXPECT_TRUE(read_initial_users(settings, false)->empty());
}

}  // namespace
}  // namespace broker
