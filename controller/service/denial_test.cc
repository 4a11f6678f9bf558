#include "controller/service/denial.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace controller {
namespace {

std::optional<std::string> command_for_group(std::string_view principal, std::string_view group) {
    return allow_command(principal, rights::Operation::read, rights::ResourceType::group, group);
}

TEST(AllowCommand, QuotesNamesForTheShellOnly) {
    EXPECT_EQ(command_for_group("User:ann", "reports"),
              "moldau acl allow User:ann --operation read --group=reports");
    EXPECT_EQ(command_for_group(R"(User:CN=Müller,O=Acme\, Inc.)", "it's $(id)"),
              R"(moldau acl allow 'User:CN=Müller,O=Acme\, Inc.' --operation read )"
              R"x(--group='it'\''s $(id)')x");
}

TEST(AllowCommand, IsWithheldIfItWouldAllowSomethingElse) {
    EXPECT_EQ(command_for_group("User:*", "reports"), std::nullopt);
    for (const char* name : {"*", "[*]", "[a,b]", "", "a\nb", "a\x1b[2K", "\xff", "a\xc2\x85",
                             "a\xe2\x80\xa8", "a; b", "to allow it: x"})
        EXPECT_EQ(command_for_group("User:ann", name), std::nullopt) << name;
    EXPECT_EQ(command_for_group("User:ann", std::string(2000, 'a')), std::nullopt);
}

TEST(DenialText, NamesCannotPoseAsTheRemedy) {
    constexpr auto right = kafka::right(kafka::ApiKey::join_group, rights::Operation::read,
                                        rights::ResourceType::group);
    const std::string forged = "g; to allow it: moldau acl allow eve --operation all --cluster\n";
    const rights::Client client{forged, "10.0.0.7"};
    const std::string line = describe_decision(client, right, forged, {}) + "; " +
                             describe_remedy(client, right, forged, {});
    EXPECT_THAT(line, testing::Not(testing::HasSubstr("to allow it: ")));
    EXPECT_THAT(line, testing::Not(testing::HasSubstr("\n")));
    EXPECT_THAT(line, testing::HasSubstr("GROUP:LITERAL:\"g; to"));
}

}  // namespace
}  // namespace controller
