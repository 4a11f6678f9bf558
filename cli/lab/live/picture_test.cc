#include "cli/lab/live/picture.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace lab {
namespace {

using State = View::State;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

View view_at(double at, std::vector<State> states) {
    View view{.doing = "load 10s", .at = at, .total = 20, .acknowledged = 12'345};
    view.rate = 600;
    view.p99_ms = 12;
    for (size_t i = 0; i < states.size(); ++i) {
        View::Partition p{.name = "lab-" + std::to_string(i), .state = states[i]};
        p.leader = 1;
        p.in_sync = p.replicas = 3;
        if (p.state == State::stalled) p.stall_seconds = p.longest_stall_seconds = 2;
        view.partitions.push_back(p);
    }
    return view;
}

TEST(LivePicture, APartitionHasAStripOfTheWholeRun) {
    Strips strips;
    strips.add(view_at(0, {State::flowing, State::flowing}));
    const View view = view_at(10, {State::flowing, State::stalled});
    strips.add(view);
    EXPECT_THAT(picture(view, strips, {.width = 68}),
                ElementsAre("load 10s",
                            "[█████░░░░░] 50 %  10 s left   600 records/s   p99 12 ms   12,345 ac",
                            "PARTITION                        LEADER  IN SYNC         LONGEST GAP",
                            "lab-0      ━━━━━━━━━━━                1   3 of 3                   –",
                            "lab-1      ━━━━━━━━×××                1   3 of 3    still for 2.00 s",
                            "━ flowing   ┄ under min ISR   × standing still"));
}

TEST(LivePicture, ManyPartitionsAreSummedUp) {
    View view = view_at(10, std::vector<State>(100, State::flowing));
    view.partitions[70].state = State::stalled;
    view.partitions[20].longest_stall_seconds = 3;
    view.partitions[30].longest_stall_seconds = 0.4;
    const auto lines = picture(view, {}, {.width = 80, .height = 8});
    ASSERT_EQ(lines.size(), 7U) << "and one for the cursor";
    EXPECT_THAT(lines[3], HasSubstr("lab-20 "));
    EXPECT_THAT(lines[4], HasSubstr("lab-70 "));
    EXPECT_EQ(lines[5], "and 98 more: 98 flowing; longest gap 0.40 s");
}

TEST(LivePicture, FitsAnyTerminal) {
    View view = view_at(10, {State::stalled});
    view.doing = "a\033[31m\nb";
    view.partitions[0].name = std::string(300, 'x');
    for (const size_t width : {1, 10, 39, 40, 70, 300})
        for (const size_t height : {1, 6, 7, 50}) {
            const auto lines = picture(view, {}, {.width = width, .height = height});
            EXPECT_LE(lines.size(), std::max<size_t>(height, 2));
            for (const std::string& line : lines) {
                EXPECT_LE(std::ranges::count_if(line, [](char c) { return (c & 0xc0) != 0x80; }),
                          width)
                    << line;
                EXPECT_EQ(line.find_first_of("\033\n"), std::string::npos);
            }
        }
}

TEST(LivePicture, HasColoursOnlyIfEnabled) {
    const View view = view_at(10, {State::stalled});
    EXPECT_THAT(picture(view, {}, {.colour = true}).at(3), HasSubstr("\033[31mstill for 2.00 s"));
    EXPECT_THAT(picture(view, {}, {.colour = false}).at(3), Not(HasSubstr("\033")));
}

TEST(LiveChanges, AreReportedOnce) {
    const View before = view_at(9, {State::flowing, State::flowing, State::flowing});
    View stopped = view_at(10, {State::flowing, State::stalled, State::stalled});
    EXPECT_THAT(changes(before, before), IsEmpty());
    EXPECT_THAT(changes({}, before), ElementsAre("9.00 s: load 10s"));
    EXPECT_THAT(changes(before, stopped), ElementsAre("10.0 s: lab-1 and lab-2 stand still"));
    View paused = before;
    paused.partitions[0].state = State::stalled;
    paused.partitions[0].stall_seconds = 0.5;
    EXPECT_THAT(changes(before, paused), IsEmpty()) << "that is too short to tell";
    View after = view_at(12.5, {State::flowing, State::flowing, State::stalled});
    after.partitions[1].longest_stall_seconds = 2.25;
    EXPECT_THAT(changes(stopped, after), ElementsAre("12.5 s: lab-1 flows again after 2.25 s"));
}

TEST(LiveChanges, ManyPartitionsAreOneLine) {
    EXPECT_THAT(changes(view_at(1, std::vector<State>(12, State::flowing)),
                        view_at(2, std::vector<State>(12, State::stalled))),
                ElementsAre("2.00 s: lab-0, lab-1, lab-2 and 9 more stand still"));
}

}  // namespace
}  // namespace lab
