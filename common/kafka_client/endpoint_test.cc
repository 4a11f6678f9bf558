#include "common/kafka_client/endpoint.h"

#include <gmock/gmock.h>

namespace kafka_client {
namespace {

using testing::ElementsAre;

TEST(Endpoints, AreParsed) {
    EXPECT_THAT(*parse_endpoints("a:1,b:65535"),
                ElementsAre(Endpoint{"a", 1}, Endpoint{"b", 65535}));
    EXPECT_THAT(*parse_endpoints("host"), ElementsAre(Endpoint{"host", 9092}));
    EXPECT_THAT(*parse_endpoints("[::1]:99"), ElementsAre(Endpoint{"::1", 99}));
    EXPECT_EQ("[::1]:99", (Endpoint{"::1", 99}.text()));
}

TEST(Endpoints, SayWhatIsWrong) {
    for (const char* text :
         {"", ":1", "a:", "a:0", "a:65536", "a:b", "a:1,", "[::1", "[::1]x", "a:-1"})
        EXPECT_TRUE(absl::IsInvalidArgument(parse_endpoints(text).status())) << text;
}

}  // namespace
}  // namespace kafka_client
