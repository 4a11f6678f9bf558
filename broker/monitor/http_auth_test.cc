#include "broker/monitor/http_auth.h"

#include <gmock/gmock.h>

namespace broker::monitor {
namespace {

TEST(HttpAuthTest, ParsesBasicCredentials) {
    const auto login = basic_login("basic YW5uOnNlOmNyZXQ=");
    ASSERT_TRUE(login);
    EXPECT_EQ(login->name, "ann");
    EXPECT_EQ(login->password, "se:cret");
    for (const char* other : {"", "Basic", "Basic YW5u", "Basic ???", "Bearer YW5uOnNlOmNyZXQ="})
        EXPECT_FALSE(basic_login(other)) << other;
}

}  // namespace
}  // namespace broker::monitor
