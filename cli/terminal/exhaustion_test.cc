#include "cli/terminal/exhaustion.h"

#include <gtest/gtest.h>

#include <csignal>
#include <new>
#include <stdexcept>
#include <system_error>
#include <thread>

namespace cli {
namespace {

template <class Error>
void throw_on_another_thread(const Error& error) {
    exit_when_exhausted();
    std::thread([&] { throw error; }).join();
}

TEST(ExhaustionDeathTest, NamesTheExhaustedResource) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    const auto failed = testing::ExitedWithCode(1);
    EXPECT_EXIT(throw_on_another_thread(std::bad_alloc()), failed, "error: out of memory");
    EXPECT_EXIT(throw_on_another_thread(std::system_error(ENOMEM, std::generic_category())), failed,
                "error: out of memory");
    EXPECT_EXIT(throw_on_another_thread(std::system_error(EAGAIN, std::generic_category())), failed,
                "error: can't start a thread");
}

TEST(ExhaustionDeathTest, OtherExceptionsStillAbort) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    EXPECT_EXIT(throw_on_another_thread(std::logic_error("a bug")),
                testing::KilledBySignal(SIGABRT), "a bug");
}

}  // namespace
}  // namespace cli
