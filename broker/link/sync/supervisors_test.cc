#include "broker/link/testing.h"

namespace broker::linking {
namespace {

using SupervisorTest = LinkTest;

TEST_F(SupervisorTest, RetriesAnUnreachableSourceEverySecond) {
    source.is_down = true;
    create();
    pass(5500);
    EXPECT_EQ(condition(), "retrying");
    EXPECT_THAT(sync_error("topics"), HasSubstr("connection refused"));
    EXPECT_EQ(source.calls[Api::describe_acls], 6);
    source.is_down = false;
    EXPECT_TRUE(within(1100, [&] { return state("events") == State::copying; }));
    EXPECT_TRUE(within(2000, [&] { return condition() == "caught up"; }));
}

TEST_F(SupervisorTest, APartThatGetsNoResponseDelaysNoOther) {
    start();
    delay_next(source, Api::describe_acls);
    source.add_topic("later", 3);
    source.groups["app"].positions[{"later", 0}] = {2};
    EXPECT_TRUE(within(7000, [&] { return home.position("app", "later") == 2; }));
}

TEST_F(SupervisorTest, AReplacedOneIgnoresALateResponseOfTheSource) {
    create();
    delay_next(source, Api::describe_configs);
    alter({{"topics.exclude", "events"}});
    source.delayed.clear();
    pass(1000);
    EXPECT_EQ(state("events"), std::nullopt);
}

TEST_F(SupervisorTest, AReplacedOneIgnoresALateResponseOfThisCluster) {
    start();
    source.groups["app"].positions[{"events", 0}] = {4};
    delay_next(home, Api::offset_fetch);
    alter({{"groups.exclude", "app"}});
    home.delayed.clear();
    pass(2000);
    EXPECT_EQ(home.position("app", "events"), -1);
}

TEST_F(SupervisorTest, TheControllerFencesALateChangeOfAReplacedOne) {
    controller_faults.is_delayed = true;
    create();
    pass(500);
    ASSERT_EQ(source.calls[Api::describe_configs], 1);
    alter({{"topics.exclude", "events"}});
    controller_faults.is_delayed = false;
    pass(1000);
    EXPECT_EQ(state("events"), std::nullopt);
}

TEST_F(SupervisorTest, APausedOrFinishedLinkDoesNotCallTheSource) {
    start();
    for (const Action action : {Action::pause, Action::failover}) {
        act(action);
        source.calls.clear();
        pass(6000);
        EXPECT_TRUE(source.calls.empty());
    }
}

}  // namespace
}  // namespace broker::linking
