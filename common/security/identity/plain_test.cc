#include "common/security/identity/plain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace identity {
namespace {

using testing::HasSubstr;
using testing::Not;
using namespace std::string_literals;

TEST(PlainTest, AMessageHasThreeParts) {
    for (const std::string& message : {"\0anna\0se,c=ret"s, "anna\0anna\0se,c=ret"s}) {
        const auto login = parse_plain(message);
        ASSERT_TRUE(login.ok()) << login.status();
        EXPECT_EQ(login->user, "anna");
        EXPECT_EQ(login->password, "se,c=ret");
        EXPECT_EQ(to_message(*login), "\0anna\0se,c=ret"s);
    }
    for (const std::string& message :
         {""s, "anna"s, "\0anna"s, "\0\0"s, "\0anna\0"s, "\0\0secret"s, "\0anna\0secret\0"s,
          "bob\0anna\0secret"s, "anna \0anna\0secret"s, "\0anna\0"s + std::string(70'000, 'x')}) {
        const auto login = parse_plain(message);
        ASSERT_FALSE(login.ok()) << message;
        EXPECT_THAT(base::message(login.status()), Not(HasSubstr("secret")));
    }
}

TEST(PlainTest, UsersComeFromTheListenersText) {
    const auto listener = parse_jaas(
        R"(org.apache.kafka.common.security.plain.PlainLoginModule required
           username="broker" password="broker-secret"
           user_anna="right" "user_Jiří, \"CN=x\""='it\'s' user_empty="";)");
    ASSERT_TRUE(listener.ok()) << listener.status();
    EXPECT_TRUE(has_password(*listener, {"anna", "right"}));
    EXPECT_TRUE(has_password(*listener, {"Jiří, \"CN=x\"", "it's"}));
    for (const PlainLogin& login : {PlainLogin{"anna", "wrong"},
                                    {"anna", ""},
                                    {"bob", ""},
                                    {"bob", "right"},
                                    {"empty", ""},
                                    {"broker", "broker-secret"}})
        EXPECT_FALSE(has_password(*listener, login)) << login.user;
}

TEST(JaasTest, TextIsReadAsJavaDoes) {
    const auto login = parse_jaas(
        "// of team a\n a.b.ScramLoginModule REQUIRED /* its user: */ username=anna-1\n"
        R"(password="a\"b\\c\101\t;" tokenauth=true x.y$z='"' user_š="ž";  // end)");
    ASSERT_TRUE(login.ok()) << login.status();
    EXPECT_EQ(login->module, "a.b.ScramLoginModule");
    EXPECT_EQ(login->options, (std::map<std::string, std::string>{{"username", "anna-1"},
                                                                  {"password", "a\"b\\cA\t;"},
                                                                  {"tokenauth", "true"},
                                                                  {"x.y$z", "\""},
                                                                  {"user_š", "ž"}}));
    EXPECT_EQ(login->find("user"), nullptr);
}

TEST(JaasTest, OptionsRoundTrip) {
    for (const std::string& value : {"a"s, ""s, "a\"b\\"s, "it's"s, "a\nb\r\tc"s, "=,;//é"s}) {
        const auto login = parse_jaas("M required " + to_jaas("user_" + value, value) + ";");
        ASSERT_TRUE(login.ok()) << login.status();
        EXPECT_EQ(login->options, (std::map<std::string, std::string>{{"user_" + value, value}}));
    }
}

TEST(JaasTest, ErrorsGiveThePositionButNoSecret) {
    const auto refusal = [](std::string_view text) {
        const auto login = parse_jaas(text);
        if (login.ok()) return "none"s;
        EXPECT_THAT(base::message(login.status()), Not(HasSubstr("secret")));
        return base::message(login.status());
    };
    EXPECT_THAT(refusal(""), HasSubstr("module's name is missing"));
    EXPECT_THAT(refusal("/* secret"), HasSubstr("module's name is missing"));
    EXPECT_THAT(refusal("M"), HasSubstr("word required is missing"));
    EXPECT_THAT(refusal("M username=\"secret\";"), HasSubstr("character 3: the word required"));
    EXPECT_THAT(refusal("M required password=\"secret\""), HasSubstr("a semicolon is missing"));
    EXPECT_THAT(refusal("M required password=\"secret;"),
                HasSubstr("character 21: an option has no"));
    EXPECT_THAT(refusal("M required password=\"sec\nret\";"), HasSubstr("quotes don't end"));
    EXPECT_THAT(refusal("M required password=;"), HasSubstr("has no value"));
    EXPECT_THAT(refusal("M required password \"secret\";"), HasSubstr("has no = after its name"));
    EXPECT_THAT(refusal("M required password=sec@ret;"), HasSubstr("values need quotes"));
    EXPECT_THAT(refusal("M required; secret required;"), HasSubstr("only one login module"));
    EXPECT_THAT(refusal(std::string(2u << 20, ' ')), HasSubstr("longer than 1 MiB"));
}

}  // namespace
}  // namespace identity
