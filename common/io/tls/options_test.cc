#include "common/io/tls/options.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "common/io/shard.h"
#include "common/io/tls/fixture.h"

namespace io::tls {
namespace {

class OptionsTest : public testing::Test {
  protected:
    OptionsTest() { std::filesystem::create_directories(folder_); }
    ~OptionsTest() override { std::filesystem::remove_all(folder_); }

    std::string write(const std::string& name, const std::string& text) {
        std::string path = folder_ + "/" + name;
        std::ofstream(path) << text;
        return path;
    }
    base::Result<Material> read() const {
        return read_material(
            [this](std::string_view option) -> std::optional<std::string> {
                const auto found = set.find(option);
                return found == set.end() ? std::nullopt : std::optional(found->second);
            },
            wall_clock());
    }
    std::string error_message() const { return base::message(read().status()); }

    const Party party{"broker-1"};
    const std::string key = identity::to_pem(*party.identity.key);
    const std::string certificate = identity::to_pem(party.identity.chain);
    std::map<std::string, std::string, std::less<>> set;

  private:
    std::string folder_ = testing::TempDir() + "/tls_options_" + std::to_string(getpid());
};

TEST_F(OptionsTest, DefaultsToNoIdentityAndTheSystemTrustStore) {
    const auto found = read();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_FALSE(found->identity);
    EXPECT_TRUE(found->config.trusted.empty());
    EXPECT_TRUE(found->config.check_names);
}

TEST_F(OptionsTest, AcceptsJavasFileOptions) {
    set["ssl.keystore.location"] = write("node.pem", key + certificate);
    set["ssl.truststore.location"] = write("ca.pem", certificate);
    set["ssl.client.auth"] = "required";
    set["ssl.endpoint.identification.algorithm"] = "";
    auto found = read();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->config.trusted.size(), 1u);
    EXPECT_EQ(found->config.client_auth, ClientAuth::required);
    EXPECT_FALSE(found->config.check_names);
    EXPECT_THAT(found->files,
                testing::ElementsAre(set["ssl.keystore.location"], set["ssl.truststore.location"]));
    EXPECT_TRUE(context_of(*found).ok());
}

TEST_F(OptionsTest, OnlyAnEmptyAlgorithmOrNoneDisablesTheNameCheck) {
    for (const char* value : {"https", "HTTPS", "https ", "\"https\"", "http", "", "none"}) {
        set["ssl.endpoint.identification.algorithm"] = value;
        EXPECT_EQ(read()->config.check_names, *value != '\0' && *value != 'n') << value;
    }
}

TEST_F(OptionsTest, AcceptsLibrdkafkasPemOptions) {
    set = {{"ssl.key.pem", key}, {"ssl.certificate.pem", certificate}, {"ssl.ca.pem", certificate}};
    const auto found = read();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_TRUE(found->identity);
    EXPECT_EQ(found->config.trusted.size(), 1u);
}

TEST_F(OptionsTest, AuthoritiesMayBeInADirectoryAndInUtf16) {
    set["ssl.ca.location"] = std::filesystem::path(write("README", "text")).parent_path();
    EXPECT_THAT(error_message(), testing::HasSubstr("has no PEM file with a certificate"));
    std::string utf16 = "\xff\xfe";
    for (const char c : certificate) (utf16 += c) += '\0';
    write("one.pem", certificate);
    const std::string second = write("two.pem", utf16);
    EXPECT_EQ(read()->config.trusted.size(), 2u);
    set["ssl.ca.location"] = second;
    EXPECT_EQ(read()->config.trusted.size(), 1u);
}

TEST_F(OptionsTest, AcceptsLibrdkafkasFileOptions) {
    set["ssl.key.location"] = write("tls.key", key);
    set["ssl.certificate.location"] = write("tls.crt", certificate);
    set["ssl.ca.location"] = write("ca.crt", certificate);
    auto found = read();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_TRUE(found->identity);
    EXPECT_EQ(found->config.trusted.size(), 1u);
    EXPECT_TRUE(context_of(*found).ok());
}

TEST_F(OptionsTest, AcceptsInlineTextInsteadOfFiles) {
    set["ssl.keystore.key"] = key;
    set["ssl.keystore.certificate.chain"] = certificate;
    set["ssl.truststore.certificates"] = certificate;
    const auto found = read();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_TRUE(found->identity);
    EXPECT_TRUE(found->files.empty());

    set["ssl.keystore.location"] = write("node.pem", key + certificate);
    EXPECT_EQ(error_message(),
              "ssl.keystore.key and ssl.keystore.location are both set; leave one of them out");
}

TEST_F(OptionsTest, ErrorsNameTheMissingFileOrUnknownValue) {
    set["ssl.keystore.location"] = "/nowhere/node.p12";
    EXPECT_EQ(error_message(),
              "ssl.keystore.location: can't read /nowhere/node.p12: No such file or directory");
    set.clear();
    set["ssl.client.auth"] = "maybe";
    EXPECT_EQ(error_message(),
              "ssl.client.auth=maybe is unknown; there are none, requested and required");
}

}  // namespace
}  // namespace io::tls
