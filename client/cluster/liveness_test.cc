#include "client/cluster/liveness.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// Brokers 0, 1 and 2 advertise "a", "b" and "c".
class LivenessTest : public testing::Test {
  protected:
    /// Probes the address, which lists these brokers.
    void lists(const std::string& address, const std::set<int32_t>& ids) {
        now += 100;
        ASSERT_EQ(liveness.start_probe({address}, now), address);
        liveness.responded(address, brokers(ids), now);
    }
    static std::map<int32_t, std::string> brokers(const std::set<int32_t>& ids) {
        std::map<int32_t, std::string> out;
        for (const int32_t id : ids) out[id] = std::string(1, static_cast<char>('a' + id));
        return out;
    }
    std::set<std::string> isolated() { return liveness.isolated(now); }

    Liveness liveness;
    base::InstantMs now = 1000;
};

TEST_F(LivenessTest, ABrokerIsIsolatedUntilTheOthersListItAgain) {
    lists("a", {0, 1, 2});
    EXPECT_THAT(isolated(), IsEmpty());
    lists("b", {1, 2});
    EXPECT_THAT(isolated(), ElementsAre("a"));
    EXPECT_EQ(liveness.start_probe({"a"}, now), std::nullopt);
    lists("b", {0, 1, 2});
    EXPECT_THAT(isolated(), IsEmpty());
}

TEST_F(LivenessTest, TheResponseOfAnIsolatedBrokerIsIgnored) {
    ASSERT_EQ(liveness.start_probe({"a"}, now), "a");
    lists("b", {1, 2});
    EXPECT_FALSE(liveness.responded("a", brokers({0, 1}), now));
    EXPECT_THAT(isolated(), ElementsAre("a"));
}

TEST_F(LivenessTest, ABrokerThatReturnedDuringTheCutIsNotIsolatedByAStaleView) {
    liveness.identify(brokers({0, 1, 2}));
    lists("a", {0, 1});
    lists("b", {1, 2});
    EXPECT_THAT(isolated(), ElementsAre("a"));
}

TEST_F(LivenessTest, IsolationEndsWithItsEvidence) {
    liveness.identify(brokers({0, 1, 2}));
    lists("b", {1, 2});
    now += 5000;
    EXPECT_THAT(isolated(), IsEmpty());
    lists("b", {1, 2});
    liveness.failed("b", now);
    EXPECT_THAT(isolated(), IsEmpty());
}

TEST_F(LivenessTest, ABootstrapAddressWithAStaleViewIsIsolatedToo) {
    lists("alias", {0, 1, 2});
    lists("b", {1, 2});
    lists("b", {1, 2});
    EXPECT_THAT(isolated(), ElementsAre("a")) << "its view is from before the cut";
    lists("alias", {0, 1, 2});
    lists("b", {1, 2});
    EXPECT_THAT(isolated(), ElementsAre("a", "alias"));
    lists("b", {0, 1, 2});
    EXPECT_THAT(isolated(), IsEmpty());
}

TEST_F(LivenessTest, ABootstrapAddressThatIsFirstToSeeAReturnIsNotIsolated) {
    liveness.identify(brokers({0, 1, 2}));
    lists("b", {1, 2});
    lists("alias", {0, 1, 2});
    EXPECT_THAT(isolated(), ElementsAre("a"));
    lists("b", {0, 1, 2});
    EXPECT_THAT(isolated(), IsEmpty());
}

TEST_F(LivenessTest, ProbesSkipAddressesThatAreSilentOrHaveJustFailed) {
    const std::set<std::string> all{"a", "b", "c"};
    for (const auto& address : all) EXPECT_EQ(liveness.start_probe(all, now), address);
    EXPECT_EQ(liveness.start_probe(all, now), std::nullopt);
    liveness.failed("b", now);
    liveness.cancelled("c");
    EXPECT_EQ(liveness.start_probe(all, now), "c");
    EXPECT_EQ(liveness.start_probe(all, now + 5000), "b");
}

}  // namespace
}  // namespace client
