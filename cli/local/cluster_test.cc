#include "cli/local/cluster.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>

namespace cli::local {
namespace {

Member member(int32_t id, uint16_t controller_port) {
    return {BrokerFolder("/nowhere", id), {.controller_port = controller_port}};
}

TEST(Voters, AreAllThatListenForControllers) {
    EXPECT_EQ(voters({member(0, 0)}), "") << "a broker alone";
    EXPECT_EQ(voters({member(0, 19092), member(1, 19093), member(2, 19094)}),
              "0@127.0.0.1:19092,1@127.0.0.1:19093,2@127.0.0.1:19094");
}

TEST(NextMember, HasTheNextIdAndPortsAndDoesNotVote) {
    std::vector<Member> all{{BrokerFolder("/nowhere", 0), {9092, 19092, {"a=b"}}}};
    all.push_back(*next_member(all));
    EXPECT_EQ(all[1].folder.id(), 1);
    EXPECT_EQ(all[1].settings.port, 9093);
    EXPECT_EQ(all[1].settings.controller_port, 19093);
    EXPECT_THAT(all[1].settings.set, testing::ElementsAre("a=b"));
    EXPECT_EQ(voters(all), "0@127.0.0.1:19092");
    EXPECT_FALSE(next_member({member(0, 0)}).ok()) << "it has no controller listener";
    while (all.size() < 64) all.push_back(*next_member(all));
    EXPECT_EQ(base::message(next_member(all).status()), "a cluster has at most 64 nodes");
}

TEST(ControllerPort, IsFarFromTheKafkaPortAndNotWhereConnectionsTakeIt) {
    EXPECT_EQ(controller_port(9092), 19092);
    EXPECT_EQ(controller_port(22767), 32767);
    EXPECT_EQ(controller_port(22768), 12768);
    EXPECT_EQ(controller_port(42767), 32767);
    EXPECT_EQ(controller_port(65535), 55535);
}

TEST(HttpAddress, IsBesideTheKafkaPortOrAsItIsSet) {
    EXPECT_EQ(http_address({.port = 9094}), "127.0.0.1:9646");
    EXPECT_EQ(http_address({.port = 65535}), "127.0.0.1:64983");
    EXPECT_EQ(http_address({.port = 9092, .set = {"a=b", "http.listener=:80"}}), ":80");
    EXPECT_EQ(http_address({.port = 9092, .set = {"http.listener="}}), "");
}

TEST(Members, AreThoseThatWereStarted) {
    const std::string path = (std::filesystem::temp_directory_path() /
                              ("moldau_cluster_test_" + std::to_string(getpid())))
                                 .string();
    const BrokerFolder started(path, 0), never(path, 1);
    for (const auto* folder : {&started, &never}) ASSERT_TRUE(folder->prepare().ok());
    ASSERT_TRUE(started.remember({9192, 19192, {}}, *Process::running(getpid())).ok());
    const auto all = members({started, never});
    ASSERT_EQ(all.size(), 1u);
    EXPECT_EQ(all[0].settings.controller_port, 19192);
    EXPECT_TRUE(absl::IsAlreadyExists(can_start(all))) << "this very process";
    std::filesystem::remove_all(path);
}

}  // namespace
}  // namespace cli::local
