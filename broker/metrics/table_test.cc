#include "broker/metrics/table.h"

#include <gmock/gmock.h>

#include <fstream>
#include <set>
#include <sstream>

#include "common/base/source_tree.h"
#include "common/config/balancer_options.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker::metrics {
namespace {

using testing::HasSubstr;
using testing::Not;

/// What a node tells that has nothing yet.
class TableTest : public testing::Test {
  protected:
    std::string text() {
        observed.settings = &settings;
        observed.changes = &changes;
        observed.recent_requests_us = requests_of(observed.shards);
        return text_of(Scrape(observed));
    }

    Settings settings;
    Changes changes{base::BrokerId{0}};
    Observed observed;
};

TEST(MetricsDoc, IsWhatTheTableSays) {
    std::ifstream file(base::source_tree("docs/metrics.md"));
    std::stringstream kept;
    kept << file.rdbuf();
    EXPECT_EQ(kept.str(), metrics_markdown())
        << "renew it: build/release/moldau metrics docs > docs/metrics.md";
}

TEST(Metrics, EachIsDeclaredOnceAndInFull) {
    std::set<std::string_view> names;
    for (const auto& section : table())
        for (const auto& metric : section.metrics) {
            EXPECT_TRUE(names.insert(metric.name).second) << metric.name;
            EXPECT_TRUE(metric.help.ends_with('.')) << metric.name;
            EXPECT_EQ(metric.help.find('|'), std::string::npos) << metric.name;
            EXPECT_EQ(metric.name.ends_with("_total"), metric.kind == Kind::counter) << metric.name;
        }
}

TEST_F(TableTest, ANodeWithoutAnythingTellsOfItself) {
    observed.state = "starting";
    const auto told = text();
    EXPECT_THAT(told, HasSubstr("moldau_broker_state{state=\"starting\"} 1"));
    EXPECT_THAT(told, HasSubstr("moldau_broker_state{state=\"serving\"} 0"));
    EXPECT_THAT(told, HasSubstr("# TYPE kafka_server_brokertopicmetrics_bytesin_total counter\n"
                                "kafka_server_brokertopicmetrics_bytesin_total 0"));
    EXPECT_THAT(told, Not(HasSubstr("kafka_consumergroup_lag")));
}

TEST_F(TableTest, CountsRequestsAndTheirTime) {
    auto shard = std::make_shared<ShardFigures>();
    const auto& produce = kafka::api_of(kafka::ApiKey::produce);
    for (int i = 0; i < 99; ++i) shard->counters.answered(produce, std::chrono::microseconds(200));
    shard->counters.answered(produce, std::chrono::milliseconds(70));
    shard->counters.answered(kafka::api_of(kafka::ApiKey::fetch), std::chrono::seconds(1));
    observed.shards = {shard, shard};
    const auto told = text();
    EXPECT_THAT(told, HasSubstr("requests_total{request=\"Produce\"} 200"));
    EXPECT_THAT(told, HasSubstr("requests_total{request=\"FetchConsumer\"} 2"));
    EXPECT_THAT(told,
                HasSubstr("moldau_request_seconds_bucket{request=\"Produce\",le=\"0.000128\"} 0"));
    EXPECT_THAT(
        told, HasSubstr("moldau_request_seconds_bucket{request=\"Produce\",le=\"0.000256\"} 198"));
    EXPECT_THAT(told, HasSubstr("moldau_request_seconds_count{request=\"Produce\"} 200"));
    EXPECT_THAT(told, HasSubstr("totaltimems{request=\"Produce\",quantile=\"0.5\"} 0.2"));
    EXPECT_THAT(told, HasSubstr("totaltimems{request=\"Produce\",quantile=\"0.999\"} 70"));
}

TEST_F(TableTest, AProduceCountsInTheStagesThatItPassed) {
    const auto at = [](int seconds) { return ProduceTimes::Time(std::chrono::seconds(seconds)); };
    auto shard = std::make_shared<ShardFigures>();
    shard->counters.produce_stages.add(
        ProduceTimes{at(1), at(2), at(4), at(7), at(11), at(16), true});
    shard->counters.produce_stages.add(ProduceTimes{at(1), at(1), at(1), {}, at(1), at(1), false});
    observed.shards = {shard, shard};
    const auto scraped = text();
    for (const auto* sample : {"sum{stage=\"queue\"} 2\n", "sum{stage=\"append\"} 4\n",
                               "sum{stage=\"sync\"} 6\n", "sum{stage=\"followers\"} 8\n",
                               "sum{stage=\"response\"} 10\n", "count{stage=\"append\"} 4\n",
                               "count{stage=\"sync\"} 2\n", "count{stage=\"followers\"} 2\n"})
        EXPECT_THAT(scraped, HasSubstr(std::string("moldau_produce_stage_seconds_") + sample));
}

TEST_F(TableTest, CountsLogInsAndSessionsThatHaveExpired) {
    auto shard = std::make_shared<ShardFigures>();
    shard->counters.logins = {.succeeded = 3, .failed = 2, .expired = 1};
    observed.shards = {shard, shard};
    const auto told = text();
    EXPECT_THAT(told, HasSubstr("moldau_logins_total{result=\"succeeded\"} 6"));
    EXPECT_THAT(told, HasSubstr("moldau_logins_total{result=\"failed\"} 4"));
    EXPECT_THAT(told, HasSubstr("moldau_expired_sessions_total 2"));
}

TEST_F(TableTest, CountsWhatWasAllowedAndDenied) {
    auto shard = std::make_shared<ShardFigures>();
    shard->counters.authorized(true);
    shard->counters.authorized(true);
    shard->counters.authorized(false);
    observed.shards = {shard, shard};
    const auto told = text();
    EXPECT_THAT(told, HasSubstr("moldau_authorizations_total{result=\"allowed\"} 4"));
    EXPECT_THAT(told, HasSubstr("moldau_authorizations_total{result=\"denied\"} 2"));
    EXPECT_THAT(told, HasSubstr("moldau_acls 0"));
}

TEST_F(TableTest, TransactionsAreLateThatShouldHaveTimedOutBefore) {
    constexpr base::TopicId topic{1, 2};
    metadata::Delta delta(metadata::Image::empty());
    ASSERT_TRUE(delta.replay(metadata::topic_record("orders", topic)).ok());
    for (const int32_t leader : {0, 0, 0, 1}) {
        const auto index = static_cast<int32_t>(observed.open_transactions.size());
        const metadata::Partition partition{
            .index = index, .replicas = {{0}, {1}}, .isr = {{0}, {1}}, .leader = {leader}};
        ASSERT_TRUE(delta.replay(metadata::partition_record(topic, partition)).ok());
        observed.open_transactions[{topic, index}] = {.start = 5, .since = 1'000 * index};
    }
    observed.image = delta.apply();
    observed.now = 900'000 + 300'000;
    EXPECT_THAT(text(), HasSubstr("partitionswithlatetransactionscount 0"));
    EXPECT_THAT(text(), HasSubstr("moldau_late_transaction_seconds 0\n"));
    observed.now += 1'500;
    EXPECT_THAT(text(), HasSubstr("partitionswithlatetransactionscount 2"));
    EXPECT_THAT(text(), HasSubstr("moldau_late_transaction_seconds 1.5\n"));
    settings.transactions.max_timeout_ms = 60'000;
    EXPECT_THAT(text(), HasSubstr("partitionswithlatetransactionscount 3")) << "of those led here";
}

TEST_F(TableTest, OnlyTheActiveControllerHasTheBalancersMetrics) {
    observed.quorum.emplace();
    EXPECT_THAT(text(), Not(HasSubstr("\nmoldau_balancer_")));
    auto& status = observed.quorum->balance.emplace();
    status.state = kafka::BalanceStatus::stalled;
    status.moves.assign(2, {.reason = "disk-full"});
    status.stall_count = 300;
    const auto metrics = text();
    EXPECT_THAT(metrics, HasSubstr("moldau_balancer_enabled 1\n"));
    EXPECT_THAT(metrics, HasSubstr("moves_in_progress{reason=\"disk-full\"} 2\n"));
    EXPECT_THAT(metrics, HasSubstr("moves_in_progress{reason=\"rack\"} 0\n"));
    EXPECT_THAT(metrics, HasSubstr("moldau_balancer_stalled_replicas 300\n"));
    EXPECT_THAT(metrics, HasSubstr("moldau_balancer_remaining_bytes Nan\n"));
}

TEST_F(TableTest, ABrokerThatHasLeftIsNotOutOfService) {
    constexpr base::TopicId topic{1, 2};
    metadata::Delta delta(metadata::Image::empty());
    for (const int32_t id : {0, 1}) {
        metadata::Broker broker;
        broker.id = {id};
        broker.fenced = true;
        ASSERT_TRUE(delta.replay(metadata::broker_record(broker)).ok());
        ASSERT_TRUE(
            delta.replay(metadata::broker_config_record({id}, config::broker_leaving, "true"))
                .ok());
    }
    ASSERT_TRUE(delta.replay(metadata::topic_record("orders", topic)).ok());
    const metadata::Partition partition{.replicas = {{1}}, .isr = {{1}}, .leader = {1}};
    ASSERT_TRUE(delta.replay(metadata::partition_record(topic, partition)).ok());
    observed.image = delta.apply();
    observed.active = true;
    const auto metrics = text();
    EXPECT_THAT(metrics, HasSubstr("fencedbrokercount 1\n"));
    EXPECT_THAT(metrics, HasSubstr("moldau_balancer_leaving_replicas 1\n"));
    EXPECT_THAT(metrics, HasSubstr("moldau_broker_leaving 1\n"));
}

TEST_F(TableTest, SendingAClientOnIsNoFailure) {
    const base::TopicId topic{1, 1};
    Counters counters;
    counters.produced(topic, 3, 100);
    counters.produce_failed(topic, kafka::ErrorCode::not_leader_or_follower);
    counters.produce_failed({}, kafka::ErrorCode::unknown_topic_or_partition);
    counters.produce_failed(topic, kafka::ErrorCode::not_enough_replicas);
    counters.fetched(topic, 50, kafka::ErrorCode::none);
    counters.fetched(topic, 0, kafka::ErrorCode::kafka_storage_error);
    EXPECT_EQ(counters.all().produces, 4u);
    EXPECT_EQ(counters.all().failed_produces, 1u);
    EXPECT_EQ(counters.all().failed_fetches, 1u);
    EXPECT_EQ(counters.by_topic().at(topic).produces, 3u);
    EXPECT_EQ(counters.by_topic().at(topic).bytes_out, 50u);
    counters.forget_topics(*metadata::Image::empty());
    EXPECT_TRUE(counters.by_topic().empty());
    EXPECT_EQ(counters.all().bytes_in, 100u);
}

}  // namespace
}  // namespace broker::metrics
