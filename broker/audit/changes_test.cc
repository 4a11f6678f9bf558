#include "broker/audit/changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker::audit {
namespace {

using kafka::ErrorCode;
using testing::ElementsAre;

constexpr base::TopicId kOrders{0, 7};

/// Formats each change as "topic:orders NONE key=value". The cluster has that topic.
template <class Request, class Response>
std::vector<std::string> described(const Request& request, const Response& response) {
    metadata::Delta delta(metadata::Image::empty());
    CHECK(delta.replay(metadata::topic_record("orders", kOrders)).ok());
    const auto image = delta.apply();
    std::vector<std::string> out;
    const auto add = [&](const Change& change) {
        std::string line = change.resource_type + ":" + change.resource + " ";
        line += change.error ? kafka::name(*change.error) : "no result";
        for (const auto& [key, value] : change.details)
            line.append(" ").append(key).append("=").append(value);
        out.push_back(line);
    };
    describe(request, response, {*image, add});
    return out;
}

TEST(AuditedChanges, OnlyValuesKnownNotToBeSecretAreShown) {
    kafka::IncrementalAlterConfigsRequest request;
    request.resources = {{4,
                          "1",
                          {{"log.retention.ms", 0, "5"},
                           {"ssl.key.password", 0, "secret"},
                           {"listener.name.a.plain.sasl.jaas.config", 0, "secret"},
                           {"sasl.oauthbearer.jwks.endpoint.url", 0, "https://a:secret@b"},
                           {"num.partitions", 1, "secret"}}}};
    EXPECT_THAT(described(request, kafka::IncrementalAlterConfigsResponse()),
                ElementsAre("broker:1 no result set.log.retention.ms=5 "
                            "set.ssl.key.password=[hidden] "
                            "set.listener.name.a.plain.sasl.jaas.config=[hidden] "
                            "set.sasl.oauthbearer.jwks.endpoint.url=[hidden] "
                            "delete.num.partitions="));
}

TEST(AuditedChanges, ATopicDeletedByIdHasItsNameAndAMadeUpIdIsNoChange) {
    constexpr base::TopicId unknown_id{0, 8};
    kafka::DeleteTopicsRequest request;
    request.topics = {{std::nullopt, kOrders}, {std::nullopt, unknown_id}};
    kafka::DeleteTopicsResponse response;
    response.responses = {{std::nullopt, unknown_id, ErrorCode::request_timed_out, {}},
                          {std::nullopt, kOrders, ErrorCode::request_timed_out, {}}};
    EXPECT_THAT(described(request, response),
                ElementsAre("topic:orders REQUEST_TIMED_OUT topic_id=" + kOrders.to_string(),
                            "topic: UNKNOWN_TOPIC_ID topic_id=" + unknown_id.to_string()));
}

TEST(AuditedChanges, AFailingPartitionDoesNotHideOneThatChanged) {
    kafka::DeleteRecordsRequest request;
    request.topics = {{"orders", {{9, 5}, {0, 5}}}};
    kafka::DeleteRecordsResponse response;
    response.topics = {
        {"orders", {{9, -1, ErrorCode::unknown_topic_or_partition}, {0, 5, ErrorCode::none}}}};
    EXPECT_THAT(
        described(request, response),
        ElementsAre("topic:orders NONE offset.9=5 offset.0=5 error.9=UNKNOWN_TOPIC_OR_PARTITION"));
}

TEST(AuditedChanges, OffsetsOfAShareGroupAreListedByTopic) {
    const kafka::AlterShareGroupOffsetsRequest alter{"workers", {{"orders", {{0, 5}}}}};
    const kafka::AlterShareGroupOffsetsResponse altered{.responses = {{"orders", kOrders, {{0}}}}};
    EXPECT_THAT(described(alter, altered),
                ElementsAre("group:workers NONE topic=orders offset.0=5"));
    const kafka::DeleteShareGroupOffsetsRequest deletion{"workers", {{"orders"}}};
    const kafka::DeleteShareGroupOffsetsResponse rejected{.error_code = ErrorCode::non_empty_group};
    EXPECT_THAT(described(deletion, rejected),
                ElementsAre("group:workers NON_EMPTY_GROUP topic=orders"));
}

TEST(AuditedChanges, ATopLevelErrorAppliesToEachResource) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.topics = {{"orders", {{0, std::vector<int32_t>{1, 2}}, {1, std::nullopt}}}};
    kafka::AlterPartitionReassignmentsResponse response;
    response.error_code = ErrorCode::cluster_authorization_failed;
    EXPECT_THAT(
        described(request, response),
        ElementsAre("topic:orders CLUSTER_AUTHORIZATION_FAILED replicas.0=1,2 replicas.1=cancel"));
}

}  // namespace
}  // namespace broker::audit
