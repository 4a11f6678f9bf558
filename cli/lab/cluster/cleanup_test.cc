#include "cli/lab/cluster/cleanup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka_client/fake_broker.h"

namespace lab {
namespace {

using kafka::ApiKey;
using kafka_client::FakeBroker;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// A broker whose group has a member in the first two DescribeGroups responses.
class CleanupTest : public testing::Test {
  protected:
    kafka::Encoded handle(const kafka::Request& request) {
        switch (request.api->key) {
            case ApiKey::delete_topics:
                return FakeBroker::respond(request, kafka::DeleteTopicsResponse{});
            case ApiKey::find_coordinator: {
                kafka::FindCoordinatorResponse out;
                out.host = broker_.endpoint().host;
                out.port = broker_.endpoint().port;
                return FakeBroker::respond(request, out);
            }
            case ApiKey::describe_groups: {
                kafka::DescribeGroupsResponse out;
                auto& group = out.groups.emplace_back();
                if (++describes_ < 3) group.members.emplace_back();
                return FakeBroker::respond(request, out);
            }
            case ApiKey::delete_groups: {
                describes_at_deletion_ = describes_;
                kafka::DeleteGroupsResponse out;
                out.results.push_back({.group_id = "g", .error_code = delete_error_});
                return FakeBroker::respond(request, out);
            }
            default:
                return FakeBroker::respond(request, kafka::MetadataResponse{});
        }
    }
    void remove() {
        clean_up({.topic = "t", .group = "g"}, {.bootstrap = broker_.endpoint().text()},
                 [this](const std::string& line) { warnings_.push_back(line); });
    }

    int describes_ = 0, describes_at_deletion_ = 0;
    kafka::ErrorCode delete_error_ = kafka::ErrorCode::none;
    std::vector<std::string> warnings_;
    FakeBroker broker_{{ApiKey::metadata, ApiKey::find_coordinator, ApiKey::describe_groups,
                        ApiKey::delete_groups, ApiKey::delete_topics},
                       [this](const kafka::Request& request) { return handle(request); }};
};

TEST_F(CleanupTest, AGroupIsDeletedOnceItsLastMemberIsGone) {
    remove();
    EXPECT_EQ(describes_at_deletion_, 3);
    EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(CleanupTest, WarnsOfAGroupThatRemains) {
    delete_error_ = kafka::ErrorCode::group_authorization_failed;
    remove();
    EXPECT_THAT(warnings_, ElementsAre(HasSubstr("the group g stays there: ")));
}

}  // namespace
}  // namespace lab
