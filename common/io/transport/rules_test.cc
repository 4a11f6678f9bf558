#include "common/io/transport/rules.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "common/base/source_tree.h"

namespace transport {
namespace {

/// "/package.Service/Name" of each method in a .proto file.
std::vector<std::string> methods_in(const std::filesystem::path& file) {
    std::ifstream in(file);
    const std::regex word(R"(^\s*(package|service|rpc)\s+([\w.]+))");
    std::vector<std::string> out;
    std::string package, service;
    for (std::string line; std::getline(in, line);) {
        std::smatch found;
        if (!std::regex_search(line, found, word)) continue;
        if (found[1] == "package") package = found[2];
        else if (found[1] == "service") service = found[2];
        else out.push_back(("/" + package).append("." + service).append("/" + found[2].str()));
    }
    return out;
}

TEST(RulesTest, EveryMethodOfEveryServiceHasOne) {
    size_t methods = 0;
    for (const auto& entry : std::filesystem::directory_iterator(base::source_tree("proto")))
        for (const auto& method : methods_in(entry.path())) {
            ++methods;
            EXPECT_TRUE(has_rule(method))
                << method << ": say in common/io/transport/rules.cc who may call it";
        }
    EXPECT_GE(methods, 14u);
}

TEST(RulesTest, ClientsMayCallOnlyClientMethods) {
    EXPECT_TRUE(open_to_clients("/moldau.broker.v1.Broker/Produce"));
    EXPECT_TRUE(open_to_clients("/grpc.health.v1.Health/Check"));
    EXPECT_FALSE(open_to_clients("/moldau.broker.v1.Broker/Relay"));
    EXPECT_FALSE(open_to_clients("/moldau.raft.v1.Raft/Exchange"));
    EXPECT_FALSE(open_to_clients("/moldau.broker.v1.Broker/Produced"));
    EXPECT_FALSE(open_to_clients(""));
}

}  // namespace
}  // namespace transport
