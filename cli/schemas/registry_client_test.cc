#include "cli/schemas/registry_client.h"

#include <gtest/gtest.h>

#include <deque>
#include <nlohmann/json.hpp>

namespace cli {
namespace {

/// Two nodes that together give the scripted responses, of which the last one repeats.
struct ScriptedRegistry {
    std::deque<base::Result<RegistryResponse>> script;
    std::vector<std::string> seen = {};

    RegistryClient client(std::chrono::milliseconds timeout = std::chrono::minutes(1)) {
        RegistrySettings settings;
        settings.urls = {"a", "b"};
        const auto transport = [this](const std::string& url, const RegistryRequest& request,
                                      auto) {
            seen.push_back(url + request.path);
            auto response = script.front();
            if (script.size() > 1) script.pop_front();
            return response;
        };
        return {settings, transport, timeout};
    }
};

base::Status error_for(int status, const std::string& body) {
    return ScriptedRegistry{{RegistryResponse{status, body}}}
        .client(std::chrono::milliseconds(1))
        .get("/")
        .status();
}

TEST(RegistryClientTest, StaysWithTheNodeThatResponds) {
    ScriptedRegistry nodes{{base::unavailable("refused"), RegistryResponse{200, "{}"}}};
    RegistryClient client = nodes.client();
    EXPECT_TRUE(client.get("/1").ok());
    EXPECT_TRUE(client.get("/2").ok());
    EXPECT_EQ(nodes.seen, (std::vector<std::string>{"a/1", "b/1", "b/2"}));
}

TEST(RegistryClientTest, RetriesWhileThereIsNoLeader) {
    ScriptedRegistry nodes{
        {RegistryResponse{500, R"({"error_code":50004})"}, RegistryResponse{200, "{}"}}};
    EXPECT_TRUE(nodes.client().get("/").ok());
    EXPECT_EQ(nodes.seen, (std::vector<std::string>{"a/", "b/"}));
}

TEST(RegistryClientTest, GivesEachFailureItsExitCode) {
    EXPECT_EQ(exit_code(error_for(409, R"({"error_code":40901,"message":"m"})")), Exit::unmet);
    EXPECT_EQ(exit_code(error_for(422, R"({"error_code":42201,"message":"m"})")), Exit::error);
    EXPECT_EQ(exit_code(error_for(500, R"({"error_code":50001,"message":"m"})")), Exit::error);
    EXPECT_EQ(exit_code(error_for(503, "")), Exit::timeout);
    EXPECT_NE(base::message(error_for(401, "")).find("--command-config"), std::string::npos);
    EXPECT_NE(base::message(error_for(200, "<html>")).find("Check the port"), std::string::npos);
}

TEST(RegistryClientTest, ListsSubjectsWithAndWithoutPaging) {
    const std::vector<std::string> all{"x", "y", "z"};
    ScriptedRegistry paging{{RegistryResponse{200, R"(["x","y"])"},
                             RegistryResponse{200, R"(["z"])"}, RegistryResponse{200, "[]"}}};
    EXPECT_EQ(*paging.client().subjects("", Deleted::excluded), all);
    EXPECT_EQ(paging.seen[1], "a/subjects?offset=2");
    ScriptedRegistry whole{{RegistryResponse{200, R"(["z","x","y"])"}}};
    EXPECT_EQ(*whole.client().subjects("", Deleted::excluded), all);
}

}  // namespace
}  // namespace cli
