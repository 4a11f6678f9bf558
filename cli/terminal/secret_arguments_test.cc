#include "cli/terminal/secret_arguments.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace cli {
namespace {

std::string as_listed(std::string argument) {
    hide_secret_arguments(std::array{argument.data()});
    return argument;
}

TEST(SecretArguments, AreOverwrittenInEitherSpelling) {
    EXPECT_EQ(as_listed("ssl.key.password=a=b"), "ssl.key.password=***");
    EXPECT_EQ(as_listed("--set=delegation.token.secret.key=ab"),
              "--set=delegation.token.secret.key=**");
    EXPECT_EQ(as_listed("listener.name.a.plain.sasl.jaas.config=ab"),
              "listener.name.a.plain.sasl.jaas.config=**");
    EXPECT_EQ(as_listed("url=http://a:b@c"), "url=************");
}

TEST(SecretArguments, LeaveTheOthersAlone) {
    for (const char* argument : {"", "--set", "--set=", "=", "ssl.key.password", "node.id=1",
                                 "listeners=SSL://:9093", "controller.quorum.voters=0@a:1"})
        EXPECT_EQ(as_listed(argument), argument);
}

}  // namespace
}  // namespace cli
