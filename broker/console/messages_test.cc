#include "broker/console/messages.h"

#include <gtest/gtest.h>

namespace broker::console {
namespace {

TEST(ConsoleMessagesTest, ParsesAScan) {
    const auto scan = parse_scan({{"topic", "t"}, {"ranges", "3:5:9,0:0:0"}, {"keep", "last"}});
    ASSERT_TRUE(scan.ok()) << scan.status();
    ASSERT_EQ(scan->ranges.size(), 2u);
    EXPECT_EQ(scan->ranges[0].partition, 3);
    EXPECT_EQ(scan->ranges[0].next, 5);
    EXPECT_EQ(scan->ranges[0].end, 9);
    EXPECT_TRUE(scan->keep_last);
    EXPECT_TRUE(scan->read_committed);
}

TEST(ConsoleMessagesTest, RejectsBadScans) {
    for (const char* ranges : {"", "0:1", "0:2:1", "-1:0:1", "0:-1:1", "0:0:1,0:1:2", "0:0:x"})
        EXPECT_FALSE(parse_scan({{"ranges", ranges}}).ok()) << ranges;
    const Query bad{{"limit", "501"}, {"keep", "all"},    {"in", "body"},
                    {"since", "-1"},  {"search", "\xff"}, {"isolation", "none"}};
    for (const auto& [name, value] : bad)
        EXPECT_FALSE(parse_scan({{"ranges", "0:0:1"}, {name, value}}).ok()) << name;
}

TEST(ConsoleMessagesTest, ParsesAMessagesRequest) {
    const auto request = parse_messages_request(
        {{"topic", "t"}, {"partition", "3"}, {"offset", "5"}, {"limit", "500"}});
    ASSERT_TRUE(request.ok()) << request.status();
    EXPECT_EQ(request->partition, 3);
    EXPECT_EQ(request->offset, 5);
    for (const auto& [key, value] :
         Query{{"partition", "-1"}, {"offset", "x"}, {"limit", "501"}, {"colour", "red"}})
        EXPECT_FALSE(parse_messages_request({{key, value}}).ok()) << key;
}

}  // namespace
}  // namespace broker::console
