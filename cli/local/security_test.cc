#include "cli/local/security.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>

#include "cli/node/certificates.h"
#include "common/base/file.h"

namespace cli::local {
namespace {

namespace fs = std::filesystem;
using testing::Contains;
using testing::HasSubstr;

class SecurityTest : public testing::Test {
  protected:
    SecurityTest()
        : path_((fs::temp_directory_path() / ("moldau_security_test_" + std::to_string(getpid())))
                    .string()),
          security_(path_) {
        fs::create_directories(path_);
    }
    ~SecurityTest() override { fs::remove_all(path_); }

    static bool only_for_owner(const std::string& file) {
        return fs::status(file).permissions() == (fs::perms::owner_read | fs::perms::owner_write);
    }

    std::string path_;
    Security security_;
};

TEST_F(SecurityTest, AnOpenClusterNeedsNoSettings) {
    EXPECT_FALSE(security_.is_enabled());
    const auto access = security_.access();
    ASSERT_TRUE(access.ok());
    EXPECT_EQ(access->protocol, config::Protocol::plaintext);
}

TEST_F(SecurityTest, TheInitialUserCanLogIn) {
    ASSERT_TRUE(security_.enable().ok());
    EXPECT_TRUE(security_.is_enabled());
    const auto access = security_.access();
    ASSERT_TRUE(access.ok()) << access.status();
    EXPECT_EQ(access->protocol, config::Protocol::sasl_ssl);
    EXPECT_GE(access->secret.size(), 20u);
    EXPECT_EQ(*base::read_file(path_ + "/initial.users"),
              access->user + "=" + access->secret + "\n");
    EXPECT_THAT(*security_.client_settings("localhost:9092"), HasSubstr(access->secret));
}

TEST_F(SecurityTest, KeepsExistingFiles) {
    ASSERT_TRUE(security_.enable().ok());
    const auto before = *base::read_file(security_.client_path());
    const auto authority = *base::read_file(Authority::key_path(path_));
    ASSERT_TRUE(security_.enable().ok());
    EXPECT_EQ(*base::read_file(security_.client_path()), before);
    EXPECT_EQ(*base::read_file(Authority::key_path(path_)), authority);
}

TEST_F(SecurityTest, SecretsArePrivateAndNotInOptions) {
    ASSERT_TRUE(security_.enable().ok());
    const BrokerFolder folder(path_, 0);
    ASSERT_TRUE(folder.prepare().ok());
    const auto options = security_.broker_options(folder);
    ASSERT_TRUE(options.ok()) << options.status();
    EXPECT_THAT(*options, Contains("super.users=User:admin;User:CN=admin;User:CN=moldau-node"));
    EXPECT_THAT(security_.broker_environment().value(),
                Contains("MOLDAU_DELEGATION_TOKEN_SECRET_KEY_FILE=" + path_ + "/token.key"));
    const std::string secret = security_.access()->secret;
    for (const std::string& option : *options)
        EXPECT_EQ(option.find(secret), std::string::npos) << option;
    for (const std::string& file :
         {path_ + "/initial.users", path_ + "/token.key", path_ + "/link.key",
          security_.client_path(), Authority::key_path(path_), folder.certificate_path()})
        EXPECT_TRUE(only_for_owner(file)) << file;
}

}  // namespace
}  // namespace cli::local
