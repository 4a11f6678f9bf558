#include "broker/audit/event.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/utf8.h"

namespace broker::audit {
namespace {

/// Records stay in the topic and in the systems that import them: a field may be added, but none
/// of these may change.
TEST(AuditEvent, IsStoredAsInVersion1) {
    const Event event{.time = 1'772'375'400'123,
                      .client = {"User:ann", "10.0.0.7", "SASL_SSL", "app"},
                      .operation = "CreateTopics",
                      .resource_type = "topic",
                      .resource = "orders",
                      .outcome = Outcome::denied,
                      .error = kafka::ErrorCode::topic_authorization_failed,
                      .details = {{"partitions", "3"}}};
    EXPECT_EQ(to_json(event, 2, "2-1772000000000-3-17"),
              R"({"version":1,"id":"2-1772000000000-3-17","time":"2026-03-01T14:30:00.123Z",)"
              R"("broker":2,"principal":"User:ann","address":"10.0.0.7","listener":"SASL_SSL",)"
              R"("client_id":"app","operation":"CreateTopics","resource_type":"topic",)"
              R"("resource":"orders","outcome":"denied","error":"TOPIC_AUTHORIZATION_FAILED",)"
              R"("count":1,"details":{"partitions":"3"}})");
}

TEST(AuditEvent, ClientTextIsEscaped) {
    const auto json = to_json({.resource = "a\"}\n\xff"}, 0, "id");
    EXPECT_THAT(json, testing::HasSubstr(R"("resource":"a\"}\n)"));
    EXPECT_TRUE(base::valid_utf8(json));
}

TEST(AuditEvent, HasABoundedSize) {
    const std::string text(30'000, '\x01');
    Event event{.client = {text, text, text, text},
                .resource = text,
                .details = Details(100, {text, text})};
    clip(event);
    EXPECT_LT(size_bytes(event), 40'000U);
    EXPECT_EQ(event.details.back(), (Details::value_type{"omitted", "85"}));
}

TEST(AuditEvent, ALinksStartOffsetsDoNotEvictChanges) {
    const auto category = [](const char* principal) {
        return category_of({.client = {principal}, .operation = "AlterShareGroupOffsets"});
    };
    EXPECT_EQ(category("User:ann"), Category::changes);
    EXPECT_EQ(category("Link:old"), Category::offsets);
}

TEST(AuditEvent, OnlyWhatMayHaveChangedSomethingIsAChange) {
    const auto category = [](const char* operation, Outcome outcome) {
        return category_of({.operation = operation, .outcome = outcome});
    };
    EXPECT_EQ(category("DeleteTopics", Outcome::succeeded), Category::changes);
    EXPECT_EQ(category("DeleteTopics", Outcome::unknown), Category::changes);
    EXPECT_EQ(category("DeleteTopics", Outcome::denied), Category::refusals);
    EXPECT_EQ(category("DeleteTopics", Outcome::failed), Category::refusals);
    EXPECT_EQ(category("OffsetCommit", Outcome::succeeded), Category::offsets);
    EXPECT_EQ(category("Login", Outcome::succeeded), Category::logins);
    EXPECT_EQ(category("Login", Outcome::failed), Category::refusals);
}

}  // namespace
}  // namespace broker::audit
