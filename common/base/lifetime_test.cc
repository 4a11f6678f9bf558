#include "common/base/lifetime.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

namespace base {
namespace {

TEST(Lifetime, ACallbackRunsUntilItsOwnerIsDestroyed) {
    std::optional<Lifetime> lifetime(std::in_place);
    int sum = 0;
    auto add = lifetime->guard([&sum](std::unique_ptr<int> value) { sum += *value; });
    add(std::make_unique<int>(1));
    lifetime.reset();
    add(std::make_unique<int>(2));
    EXPECT_EQ(sum, 1);
}

TEST(Lifetime, ItsEndDropsEarlierAndLaterCallbacks) {
    Lifetime lifetime;
    int calls = 0;
    auto earlier = lifetime.guard([&calls] { ++calls; });
    lifetime.end();
    earlier();
    lifetime.guard([&calls] { ++calls; })();
    EXPECT_EQ(calls, 0);
}

}  // namespace
}  // namespace base
