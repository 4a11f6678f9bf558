#include "broker/monitor/cluster_json.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker::monitor {
namespace {

using base::BrokerId;
using Json = nlohmann::json;
using Query = std::map<std::string, std::string>;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr BrokerId b0{0}, b1{1}, b2{2};

/// Two topics of three partitions, of which the first of each has lost a replica.
class ClusterJsonTest : public testing::Test {
  protected:
    ClusterJsonTest() {
        metadata::Delta delta(metadata::Image::empty());
        const auto replay = [&](const metadata::v1::Record& record) {
            ASSERT_TRUE(delta.replay(record).ok()) << record.ShortDebugString();
        };
        for (const auto id : {b0, b1, b2}) {
            metadata::Broker broker;
            broker.id = id;
            broker.fenced = id == b2;
            replay(metadata::broker_record(broker));
        }
        for (uint64_t topic : {1, 2}) {
            replay(metadata::topic_record("t" + std::to_string(topic), {1, topic}));
            for (int32_t i = 0; i < 3; ++i) {
                metadata::Partition p{.index = i, .replicas = {b0, b1, b2}, .leader = b0};
                p.isr = i == 0 ? std::vector{b0, b1} : p.replicas;
                replay(metadata::partition_record({1, topic}, p));
            }
        }
        image = delta.apply();
    }
    Json partitions(const Query& query) {
        const auto found = partitions_json(*image, {}, query);
        EXPECT_TRUE(found.ok()) << found.status();
        return found.ok() ? Json::parse(*found) : Json();
    }
    std::vector<std::string> names(const Query& query) {
        std::vector<std::string> out;
        const Json found = partitions(query);
        for (const auto& p : found["partitions"])
            out.push_back(p["topic"].get<std::string>() + ":" +
                          std::to_string(p["partition"].get<int>()));
        return out;
    }

    metadata::ImagePtr image;
};

TEST_F(ClusterJsonTest, TellsOfTheCluster) {
    const auto told = Json::parse(cluster_json(*image, {}, 1));
    EXPECT_EQ(told["controller"], 1);
    EXPECT_EQ(told["partitions"], 6);
    EXPECT_EQ(told["under_replicated"], 2);
    EXPECT_EQ(told["brokers"][0]["state"], "serving");
    EXPECT_EQ(told["brokers"][2]["state"], "fenced");
    EXPECT_TRUE(Json::parse(cluster_json(*image, {}, -1))["controller"].is_null());
}

TEST_F(ClusterJsonTest, PartitionsCanBeChosen) {
    EXPECT_THAT(names({{"topic", "t2"}}), ElementsAre("t2:0", "t2:1", "t2:2"));
    EXPECT_THAT(names({{"topic", "t"}}), IsEmpty());
    EXPECT_THAT(names({{"state", "under-replicated"}}), ElementsAre("t1:0", "t2:0"));
    EXPECT_THAT(names({{"state", "offline"}}), IsEmpty());
    const auto first = partitions({{"limit", "1"}})["partitions"][0];
    EXPECT_EQ(first["isr"], Json({0, 1}));
    EXPECT_EQ(first["min_isr"], 2);
}

TEST_F(ClusterJsonTest, PartitionsComeInPages) {
    std::vector<std::string> all;
    Query query{{"limit", "4"}};
    for (;;) {
        const auto page = partitions(query);
        for (const auto& name : names(query)) all.push_back(name);
        if (page["next"].is_null()) break;
        query["after"] = page["next"].get<std::string>();
    }
    EXPECT_THAT(all, ElementsAre("t1:0", "t1:1", "t1:2", "t2:0", "t2:1", "t2:2"));
    EXPECT_TRUE(partitions({{"limit", "6"}})["next"].is_null());
    EXPECT_THAT(names({{"after", "t1:1"}, {"topic", "t1"}}), ElementsAre("t1:2"));
}

TEST_F(ClusterJsonTest, WhatIsAskedWronglyIsSaid) {
    for (const auto& [key, value] :
         Query{{"state", "fine"}, {"limit", "0"}, {"limits", "5"}, {"after", "t1"}}) {
        const auto found = partitions_json(*image, {}, {{key, value}});
        EXPECT_TRUE(absl::IsInvalidArgument(found.status())) << key;
        EXPECT_THAT(base::message(found.status()), HasSubstr(key));
    }
}

TEST_F(ClusterJsonTest, ARestartIsBlockedByPartitions) {
    const auto found = restart_json(*image, {}, b1);
    EXPECT_FALSE(found.can_restart);
    const auto told = Json::parse(found.json);
    EXPECT_EQ(told["can_restart"], false);
    EXPECT_EQ(told["blocking"], 2);
    EXPECT_EQ(told["blocked_by"][0],
              Json({{"topic", "t1"}, {"partition", 0}, {"isr", {0, 1}}, {"min_isr", 2}}));
    EXPECT_TRUE(restart_json(*image, {}, b2).can_restart);
}

}  // namespace
}  // namespace broker::monitor
