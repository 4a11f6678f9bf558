#include "cli/schemas/settings.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

TEST(RegistrySettingsTest, ParsesUrls) {
    EXPECT_EQ(*parse_registry_urls("http://a:8081/, https://b/registry"),
              (std::vector<std::string>{"http://a:8081", "https://b/registry"}));
    for (const char* text : {"", "a:8081", "file:///etc", "http://", "http:///", "http://a?b"})
        EXPECT_TRUE(absl::IsInvalidArgument(parse_registry_urls(text).status())) << text;
    const base::Status status = parse_registry_urls("http://ann:hunter2@a").status();
    EXPECT_FALSE(status.ok());
    EXPECT_EQ(base::message(status).find("hunter2"), std::string::npos);
}

TEST(RegistrySettingsTest, TheRegistrysOwnCredentialsTakePrecedence) {
    ClientProperties properties{{"security.protocol", "SASL_SSL"},
                                {"sasl.mechanism", "PLAIN"},
                                {"sasl.username", "ann"},
                                {"sasl.password", "a"}};
    const auto credentials = [&] {
        const auto settings = parse_registry_settings(properties);
        return settings->user + "|" + settings->password + "|" + settings->token +
               (settings->requires_https ? "|https" : "");
    };
    EXPECT_EQ(credentials(), "ann|a||https");
    properties["security.protocol"] = "SASL_PLAINTEXT";
    EXPECT_EQ(credentials(), "ann|a|");
    properties["basic.auth.user.info"] = "bob:b:c";
    EXPECT_EQ(credentials(), "bob|b:c|");
    properties["schema.registry.bearer.auth.token"] = "t";
    EXPECT_EQ(credentials(), "||t");
}

}  // namespace
}  // namespace cli
