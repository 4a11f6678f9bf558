#include "lab/cluster/cleanup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cli/client/fake_broker.h"
#include "kafka/messages/delete_groups.h"
#include "kafka/messages/delete_topics.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/find_coordinator.h"
#include "kafka/messages/metadata.h"

namespace cli::trial {
namespace {

using kafka::ApiKey;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// A broker whose group has a member in the first two DescribeGroups responses.
class TracesTest : public testing::Test {
  protected:
    kafka::Encoded answer(const kafka::Request& request) {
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
                if (++looks_ < 3) group.members.emplace_back();
                return FakeBroker::respond(request, out);
            }
            case ApiKey::delete_groups: {
                looks_at_deletion_ = looks_;
                kafka::DeleteGroupsResponse out;
                out.results.push_back({.group_id = "g", .error_code = refusal_});
                return FakeBroker::respond(request, out);
            }
            default:
                return FakeBroker::respond(request, kafka::MetadataResponse{});
        }
    }
    void remove() {
        remove_traces({.topic = "t", .group = "g"}, {.bootstrap = broker_.endpoint().text()},
                      [this](const std::string& line) { told_.push_back(line); });
    }

    int looks_ = 0, looks_at_deletion_ = 0;
    kafka::ErrorCode refusal_ = kafka::ErrorCode::none;
    std::vector<std::string> told_;
    FakeBroker broker_{{ApiKey::metadata, ApiKey::find_coordinator, ApiKey::describe_groups,
                        ApiKey::delete_groups, ApiKey::delete_topics},
                       [this](const kafka::Request& request) { return answer(request); }};
};

TEST_F(TracesTest, AGroupIsDeletedOnceItsLastMemberIsGone) {
    remove();
    EXPECT_EQ(looks_at_deletion_, 3);
    EXPECT_THAT(told_, IsEmpty());
}

TEST_F(TracesTest, WhatStaysThereIsTold) {
    refusal_ = kafka::ErrorCode::group_authorization_failed;
    remove();
    EXPECT_THAT(told_, ElementsAre(HasSubstr("the group g stays there: ")));
}

}  // namespace
}  // namespace cli::trial
