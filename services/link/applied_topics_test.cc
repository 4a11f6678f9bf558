#include "services/link/applied_topics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/decisions/links.h"
#include "services/link/sync_fixture.h"

namespace links {
namespace {

using testing::ElementsAre;

class AppliedTopicsTest : public testing::Test, protected SyncFixture {
  protected:
    AppliedTopicsTest() {
        metadata::Link valid = link();
        valid.options = {{"bootstrap.servers", "kafka:9092"}, {"replication.factor", "1"}};
        cluster.replay({metadata::link_record(valid)});
    }

    /// Has the controller decide the request. Returns a line for each change that is found.
    std::vector<std::string> sync(const kafka::SyncLinkRequest::Topic& topic) {
        const metadata::ImagePtr before = cluster.image();
        const kafka::SyncLinkRequest request{
            .broker_epoch = 1, .name = "old", .link_id = link().id, .topics = {topic}};
        const auto ids = cluster.next_ids(1);
        const auto response =
            cluster.commit(controller::sync_link(cluster.state(), request, ids, 0));
        EXPECT_EQ(response.error_code, kafka::ErrorCode::none);
        return lines_of(applied_topics(*before, image(), link(), request.topics));
    }

  private:
    static std::vector<std::string> lines_of(const AppliedTopics& applied) {
        std::vector<std::string> out;
        for (const auto& topic : applied.created.topics) {
            out.push_back("create " + topic.name + " " + std::to_string(topic.num_partitions));
            for (const auto& config : topic.configs)
                out.push_back(config.name + "=" + config.value.value_or(""));
        }
        for (const auto& topic : applied.grown.topics)
            out.push_back("grow " + topic.name + " " + std::to_string(topic.count));
        for (const auto& resource : applied.altered.resources)
            for (const auto& config : resource.configs)
                out.push_back(config.config_operation == 0
                                  ? "set " + config.name + "=" + config.value.value_or("")
                                  : "delete " + config.name);
        return out;
    }
};

TEST_F(AppliedTopicsTest, ACreationHasOnlyTheAcceptedConfigs) {
    const kafka::SyncLinkRequest::Topic orders{
        "orders", {9, 1}, 2, {{"retention.ms", "-1"}, {"segment.ms", "soon"}}};
    EXPECT_THAT(sync(orders), ElementsAre("create orders 2", "retention.ms=-1"));
    EXPECT_THAT(sync(orders), ElementsAre()) << "a repeated request changes nothing";
}

TEST_F(AppliedTopicsTest, FindsNewPartitionsAndChangedConfigs) {
    add_copy("orders", 1, {}, {{"retention.ms", "-1"}, {"retention.bytes", "5000"}});
    EXPECT_THAT(sync({"orders", {9, 1}, 3, {{"retention.ms", "1000"}, {"retention.bytes", {}}}}),
                ElementsAre("grow orders 3", "set retention.ms=1000", "delete retention.bytes"));
}

TEST_F(AppliedTopicsTest, ATopicThatAClientCreatedMeanwhileIsNotTheLinks) {
    const metadata::ImagePtr before = cluster.image();
    add_topic("orders", 1);
    EXPECT_THAT(
        applied_topics(*before, image(), link(), {{"orders", {9, 1}, 1, {}}}).created.topics,
        ElementsAre());
}

}  // namespace
}  // namespace links
