#include "cli/cluster/survey.h"

#include <gmock/gmock.h>

#include <chrono>

#include "cli/terminal/common.h"
#include "common/io/silent_port.h"

namespace cli {
namespace {

using testing::HasSubstr;

TEST(Survey, QueriesEachAddressOnceWithinTheTimeout) {
    io::SilentPort one, other;
    one.start_listening();
    other.start_listening();
    const auto before = std::chrono::steady_clock::now();
    const Survey found = survey({{"127.0.0.1", one.number()},
                                 {"127.0.0.1", 1},
                                 {"127.0.0.1", other.number()},
                                 {"127.0.0.1", one.number()}},
                                Access{}, std::chrono::milliseconds(200));
    EXPECT_LT(std::chrono::steady_clock::now() - before, std::chrono::seconds(5));
    ASSERT_EQ(found.witnesses.size(), 3u) << "no address is asked twice";
    EXPECT_EQ(found.best(), nullptr);
    EXPECT_THAT(found.witnesses[0].silence, HasSubstr("does not answer"));
    EXPECT_THAT(found.witnesses[1].silence, HasSubstr("Connection refused"));
    EXPECT_EQ(found.witnesses[1].silence.find('\n'), std::string::npos);
    EXPECT_EQ(found.at({"127.0.0.1", other.number()}), &found.witnesses[2]);
    EXPECT_EQ(found.at({"localhost", other.number()}), &found.witnesses[2]);
    EXPECT_EQ(found.at({"127.0.0.1", 2}), nullptr);
}

TEST(ExitCode, CanBeAttachedToAFailure) {
    EXPECT_EQ(exit_code(base::precondition("no")), Exit::error);
    EXPECT_EQ(exit_code(with_exit_code(Exit::unmet, base::precondition("no"))), Exit::unmet);
    EXPECT_EQ(exit_code(base::ok()), Exit::ok);
}

}  // namespace
}  // namespace cli
