#include "services/link/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/link_options.h"

namespace links {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class LinkSecretsTest : public testing::Test {
  protected:
    static constexpr std::string_view key = "the key of all brokers";
    /// "hunter2" as sasl.password, encrypted by Python's package cryptography.
    static constexpr const char* sample =
        "$moldau-aes-256-gcm$salt1$dRFSvHiq1q5l5fpXNJ6PxDOo9EmkGJE=";

    config::Configs stored(std::vector<kafka::ConfigValue> options) {
        encrypt_secrets(options, key, [this] { return "salt" + std::to_string(++salts_); });
        config::Configs out;
        for (const auto& option : options)
            if (option.value) out[option.name] = *option.value;
        return out;
    }
    static std::string error_of(const config::Configs& options, std::string_view with = key) {
        return base::message(decrypt_secrets(options, with).status());
    }

  private:
    int salts_ = 0;
};

TEST_F(LinkSecretsTest, TheStoredFormDoesNotChange) {
    const config::Configs expected{{"sasl.password", sample}};
    EXPECT_EQ(stored({{"sasl.password", "hunter2"}}), expected);
    EXPECT_EQ(decrypt_secrets(expected, key).value().at("sasl.password"), "hunter2");
}

TEST_F(LinkSecretsTest, EncryptsOnlySecretsAndEachWithItsOwnSalt) {
    const std::string long_key(5000, 'k');
    const auto options = stored({{"bootstrap.servers", "kafka:9092"},
                                 {"sasl.password", "hunter2"},
                                 {"ssl.keystore.key", long_key},
                                 {"ssl.key.password", ""},
                                 {"sasl.jaas.config", std::nullopt}});
    EXPECT_EQ(options.at("bootstrap.servers"), "kafka:9092");
    EXPECT_THAT(options.at("sasl.password"), Not(HasSubstr("hunter2")));
    EXPECT_THAT(options.at("ssl.keystore.key"), HasSubstr("$salt2$"));
    EXPECT_THAT(plain_text_secrets(options), testing::IsEmpty());
    const config::Configs expected{{"bootstrap.servers", "kafka:9092"},
                                   {"sasl.password", "hunter2"},
                                   {"ssl.keystore.key", long_key},
                                   {"ssl.key.password", ""}};
    EXPECT_EQ(decrypt_secrets(options, key).value(), expected);
}

TEST_F(LinkSecretsTest, PlainTextOfEarlierReleasesWorksAndIsNamed) {
    const config::Configs options{{"sasl.username", "ann"}, {"sasl.password", "hunter2"}};
    EXPECT_EQ(decrypt_secrets(options, key).value(), options);
    EXPECT_EQ(decrypt_secrets(options, "").value(), options);
    EXPECT_THAT(plain_text_secrets(options), ElementsAre("sasl.password"));
}

TEST_F(LinkSecretsTest, AMissingOrWrongKeyIsNamed) {
    const config::Configs options{{"sasl.password", sample}};
    EXPECT_THAT(error_of(options, ""), HasSubstr("sasl.password, as link.secret.key is not set"));
    EXPECT_THAT(error_of(options, "another"), HasSubstr("is not the key that encrypted it"));
}

TEST_F(LinkSecretsTest, AChangedOrMovedValueIsRejected) {
    const std::string value = sample;
    for (size_t i = config::kEncryptedPrefix.size(); i < value.size(); ++i) {
        std::string changed = value;
        changed[i] = changed[i] == 'A' ? 'B' : 'A';
        EXPECT_NE(error_of({{"sasl.password", changed}}), "") << changed;
        EXPECT_NE(error_of({{"sasl.password", value.substr(0, i)}}), "") << i;
    }
    EXPECT_NE(error_of({{"sasl.oauthbearer.token", value}}), "");
}

TEST_F(LinkSecretsTest, AClientCannotHaveAStoredValueDecrypted) {
    EXPECT_FALSE(check_not_encrypted({{"sasl.password", sample}}).ok());
    EXPECT_TRUE(check_not_encrypted({{"sasl.password", "hunter2"}, {"ssl.key.pem", {}}}).ok());
    const config::Configs visible{{"client.id", sample}};
    EXPECT_EQ(decrypt_secrets(visible, key).value(), visible);
}

}  // namespace
}  // namespace links
