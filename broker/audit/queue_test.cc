#include "broker/audit/queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace broker::audit {
namespace {

using testing::AllOf;
using testing::HasSubstr;

Event denial(const std::string& principal, const std::string& topic) {
    return {.client = {principal, "10.0.0.7"},
            .operation = "Produce",
            .resource = topic,
            .outcome = Outcome::denied};
}

auto dropped_record(uint64_t count) {
    return AllOf(HasSubstr(R"("outcome":"dropped")"),
                 HasSubstr(R"("count":)" + std::to_string(count) + ","));
}

TEST(AuditQueue, RepeatsShareOneRecordAtTheEndOfTheWindow) {
    Queue queue(Category::refusals, 0, 0, {});
    for (int i = 0; i < 100; ++i) {
        Event event = denial("User:ann", "orders");
        event.details = {{"attempt", std::to_string(i)}};
        queue.add(event, i);
    }
    queue.tick(Queue::kWindowMs - 1);
    ASSERT_EQ(queue.records().size(), 1U);
    queue.tick(Queue::kWindowMs);
    ASSERT_EQ(queue.records().size(), 2U);
    EXPECT_THAT(queue.records().back().value,
                HasSubstr(R"("count":99,"details":{"attempt":"99"})"));
    EXPECT_EQ(queue.counts().folded, 99U);
    queue.add(denial("User:ann", "orders"), Queue::kWindowMs);
    EXPECT_EQ(queue.records().size(), 3U);
}

TEST(AuditQueue, ChangesAreNeverFolded) {
    Queue queue(Category::changes, 0, 0, {.window_bytes = 0, .source_bytes = 0});
    for (int i = 0; i < 3; ++i) queue.add({.operation = "DeleteTopics"}, 0);
    EXPECT_EQ(queue.records().size(), 3U);
}

TEST(AuditQueue, AFloodOfOneClientDoesNotHideAnother) {
    Queue queue(Category::refusals, 0, 0, {.window_bytes = 10'000, .source_bytes = 2'000});
    for (int i = 0; i < 1000; ++i) queue.add(denial("User:eve", std::to_string(i)), 0);
    queue.add(denial("User:ann", "orders"), 0);
    EXPECT_THAT(queue.records().back().value, HasSubstr("User:ann"));
    ASSERT_LT(queue.records().size(), 10U);
    const uint64_t dropped = 1001 - queue.records().size();
    queue.end_window();
    EXPECT_THAT(queue.records().back().value, dropped_record(dropped));
    EXPECT_EQ(queue.counts().dropped, dropped);
}

TEST(AuditQueue, AFloodOfManyClientsIsBounded) {
    Queue queue(Category::refusals, 0, 0, {.window_bytes = 10'000});
    for (int i = 0; i < 1000; ++i) queue.add(denial("User:" + std::to_string(i), "orders"), 0);
    EXPECT_LT(queue.counts().queued_bytes, 10'000U);
    EXPECT_EQ(queue.counts().recorded + queue.counts().dropped, 1000U);
}

TEST(AuditQueue, AFullQueueKeepsItsOldestRecordsAndReportsDropsLater) {
    Queue queue(Category::changes, 0, 0, {.queued_bytes = 1});
    for (int i = 0; i < 5; ++i) queue.add({.resource = std::to_string(i)}, i * Queue::kWindowMs);
    ASSERT_EQ(queue.records().size(), 1U);
    EXPECT_THAT(queue.records().front().value, HasSubstr(R"("resource":"0")"));
    queue.pop(1);
    queue.tick(4 * Queue::kWindowMs);
    ASSERT_EQ(queue.records().size(), 1U);
    EXPECT_THAT(queue.records().front().value,
                AllOf(dropped_record(4), HasSubstr(R"("id":"0-0-0-1")")));
}

}  // namespace
}  // namespace broker::audit
