#include "cli/node/configuration.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "cli/client/access.h"
#include "common/config/broker_options.h"
#include "common/io/host.h"

namespace cli {
namespace {

/// A folder and variables of the environment that go with the test.
class ConfigurationTest : public testing::Test {
  protected:
    ConfigurationTest()
        : folder_(std::filesystem::temp_directory_path() /
                  ("moldau-configuration-" + std::to_string(::getpid()))) {
        std::filesystem::create_directories(folder_);
    }
    ~ConfigurationTest() override {
        for (const auto& name : variables_) ::unsetenv(name.c_str());
        std::filesystem::remove_all(folder_);
    }

    std::string file(const std::string& name, const std::string& text) {
        std::ofstream(folder_ / name) << text;
        return folder_ / name;
    }
    void variable(const std::string& name, const std::string& value) {
        ::setenv(name.c_str(), value.c_str(), 1);
        variables_.push_back(name);
    }
    std::string folder() const { return folder_; }

  private:
    const std::filesystem::path folder_;
    std::vector<std::string> variables_;
};

TEST_F(ConfigurationTest, NeedsNoFile) {
    variable("MOLDAU_NODE_ID", "3");
    variable("MOLDAU_CLUSTER_ID_FILE", file("id", "secret\r\n"));
    const auto read = Configuration{"", {"broker.rack={host}"}}.read();
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->settings.at("node.id").value, "3");
    EXPECT_EQ(read->settings.at("cluster.id").value, "secret");
    EXPECT_EQ(read->settings.at("broker.rack").value, io::host_name());
}

TEST_F(ConfigurationTest, LeavesVariablesToClientsUnlessNodesHaveThatOption) {
    for (const auto& [option, name] : access_variables) variable(name, "/x");
    variable("MOLDAU_BROKERS", "localhost:9092");
    variable("MOLDAU_COMMAND_CONFIG", "client.properties");
    const auto read = Configuration{"", {}}.read();
    ASSERT_TRUE(read.ok()) << read.status();
    for (const auto& [option, name] : access_variables) {
        const auto found = read->settings.find(option);
        const bool of_nodes = config::broker_options().find(option) != nullptr;
        ASSERT_EQ(found != read->settings.end(), of_nodes) << name;
        if (of_nodes) {
            EXPECT_EQ(found->second.from, name);
        }
    }
    EXPECT_TRUE(read->settings.contains("ssl.ca.location"));
}

TEST_F(ConfigurationTest, SaysWhatItCantRead) {
    const auto message = [](const Configuration& c) { return base::message(c.read().status()); };
    EXPECT_EQ(message({folder() + "/none", {}}),
              "can't read " + folder() + "/none: No such file or directory");
    EXPECT_EQ(message({folder(), {}}), "can't read " + folder() + ": Is a directory");
    EXPECT_EQ(message({"", {"node.id"}}), "--set node.id: it must be KEY=VALUE");
    variable("MOLDAU_CLUSTER_ID_FILE", folder() + "/none");
    EXPECT_EQ(message({"", {}}), "MOLDAU_CLUSTER_ID_FILE: can't read " + folder() +
                                     "/none: No such file or directory");
    variable("MOLDAU_CLUSTER_ID", "too");
    EXPECT_EQ(message({"", {}}),
              "MOLDAU_CLUSTER_ID_FILE: MOLDAU_CLUSTER_ID is set too; take one of them away");
}

}  // namespace
}  // namespace cli
