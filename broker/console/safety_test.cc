#include "broker/console/safety.h"

#include <gmock/gmock.h>

namespace broker::console {
namespace {

TEST(ConsoleSafetyTest, TrustsOnlyHostsThatOtherSitesCantOwn) {
    for (const char* host :
         {"localhost:9644", "127.0.0.1:9644", "10.0.0.7", "[::1]:9644", "[fe80::1]",
          "moldau-0:9644", "moldau-0.moldau.default.svc.cluster.local:9644", "a.internal",
          "x.localhost.", "", "Kafka.Example.com:9644", "kafka.example.com."})
        EXPECT_TRUE(is_trusted_host(host, {"kafka.example.com"})) << host;
    for (const char* host : {"evil.example:9644", "example.com", "127.0.0.1.evil.example",
                             "localhost.evil.example:80", "xkafka.example.com"})
        EXPECT_FALSE(is_trusted_host(host, {"kafka.example.com"})) << host;
}

TEST(ConsoleSafetyTest, AnonymousUsersReadMessagesOnlyFromLoopback) {
    for (const char* peer : {"127.0.0.1:40000", "[::1]:40000", "[::ffff:127.0.0.1]:40000"})
        EXPECT_FALSE(remote_access_error(peer, false)) << peer;
    for (const char* peer : {"10.0.0.7:40000", "[fe80::1]:40000"}) {
        EXPECT_TRUE(remote_access_error(peer, false)) << peer;
        EXPECT_FALSE(remote_access_error(peer, true)) << peer;
    }
}

TEST(ConsoleSafetyTest, OtherSitesCantWrite) {
    http::Request request;
    request.host = "broker:9644";
    EXPECT_TRUE(csrf_error(request)) << "a form of any page could send it";
    request.requested_with = "moldau-console";
    EXPECT_FALSE(csrf_error(request)) << "a script without a browser";
    for (const char* origin : {"http://broker:9644", "https://Broker:9644"}) {
        request.origin = origin;
        EXPECT_FALSE(csrf_error(request)) << origin;
    }
    for (const char* origin : {"null", "http://broker", "http://evil.example"}) {
        request.origin = origin;
        EXPECT_TRUE(csrf_error(request)) << origin;
    }
}

TEST(ConsoleSafetyTest, PagesRunNothingButTheirOwnFiles) {
    const auto response = with_security_headers({.headers = {{"Location", "/"}}});
    EXPECT_EQ(response.headers.front().second, "/");
    EXPECT_THAT(response.headers,
                testing::Contains(testing::Pair("Content-Security-Policy",
                                                testing::HasSubstr("default-src 'none'"))));
}

}  // namespace
}  // namespace broker::console
