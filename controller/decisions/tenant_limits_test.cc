#include "controller/decisions/tenant_limits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/tenant_options.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace controller {
namespace {

class TenantLimitsTest : public testing::Test {
  protected:
    using Code = kafka::ErrorCode;
    using Codes = std::vector<Code>;
    using Topic = kafka::CreateTopicsRequest::CreatableTopic;

    static Topic topic(const std::string& name, int32_t partitions, int16_t replicas = 3) {
        Topic out;
        out.name = name;
        out.num_partitions = partitions;
        out.replication_factor = replicas;
        return out;
    }
    static Topic configured(const std::string& name, const std::string& retention) {
        Topic out = topic(name, 1);
        out.configs.push_back({"retention.ms", retention});
        return out;
    }
    /// Each user manages the topics that begin with its name.
    void log_in(const std::string& user) {
        tenant = {"User:" + user, [user](std::string_view name) { return name.starts_with(user); }};
    }
    Codes create(std::vector<Topic> topics, const AdmitMutations& admit = nullptr) {
        kafka::CreateTopicsRequest request;
        request.topics = std::move(topics);
        CreationLimits limits(cluster.state(), tenant, memory_limits);
        const auto response = cluster.commit(create_topics(
            cluster.state(), request, cluster.next_ids(request.topics.size()), 0, admit, &limits));
        Codes out;
        for (const auto& row : response.topics) out.push_back(row.error_code);
        message = response.topics.back().error_message.value_or("");
        return out;
    }
    Code create(Topic one) { return create(std::vector{std::move(one)}).at(0); }
    Code grow(const std::string& name, int32_t count) {
        kafka::CreatePartitionsRequest request;
        request.topics.push_back({.name = name, .count = count, .assignments = std::nullopt});
        CreationLimits limits(cluster.state(), tenant, memory_limits);
        return cluster
            .commit(create_partitions(cluster.state(), request, 0, false, nullptr, &limits))
            .results.at(0)
            .error_code;
    }

    TestCluster cluster{4};
    std::optional<Tenant> tenant;
    CreationLimits::MemoryLimits memory_limits;
    std::string message;
};

TEST_F(TenantLimitsTest, AreOffByDefault) {
    tenant = {"User:ann", [](std::string_view) -> bool {
                  ADD_FAILURE() << "the partitions are counted";
                  return true;
              }};
    EXPECT_EQ(create(topic("a", 5000, 1)), Code::none);
    EXPECT_EQ(create(configured("b", "-1")), Code::none);
}

TEST_F(TenantLimitsTest, BoundTheReplicasAlsoOfAnAssignment) {
    cluster.static_configs = {{config::topic_min_replicas, "2"}, {config::topic_max_replicas, "3"}};
    EXPECT_EQ(create({topic("a", 1, 2), topic("b", 1, 3), topic("c", 1, 4), topic("d", 1, 1)}),
              (Codes{Code::none, Code::none, Code::policy_violation, Code::policy_violation}));
    EXPECT_EQ(message,
              "the replication factor is 1, and must be at least 2 (topic.min.replication.factor)");
    Topic assigned = topic("e", -1, -1);
    assigned.assignments.push_back({.partition_index = 0, .broker_ids = {0}});
    EXPECT_EQ(create(assigned), Code::policy_violation);
}

TEST_F(TenantLimitsTest, ABrokerGetsNoMoreReplicasThanItsMemoryHolds) {
    memory_limits = {{k0, 0}, {k1, 1 << 20}};
    EXPECT_EQ(create({topic("a", 100, 4), topic("b", 32, 4), topic("c", 30, 4)}),
              (Codes{Code::none, Code::policy_violation, Code::none}));
    EXPECT_EQ(grow("c", 32), Code::policy_violation);
    EXPECT_EQ(grow("c", 31), Code::none);
    EXPECT_EQ(create(topic("d", 1, 4)), Code::policy_violation);
    EXPECT_EQ(message,
              "broker 1 would have 132 replicas, and its memory limit of 1 MiB holds at most 131. "
              "Raise that limit, add brokers, or delete topics");
    Topic elsewhere = topic("e", -1, -1);
    elsewhere.assignments.push_back({.partition_index = 0, .broker_ids = {0, 2}});
    EXPECT_EQ(create(elsewhere), Code::none);
}

TEST_F(TenantLimitsTest, BoundThePartitionsOfATopic) {
    cluster.static_configs = {{config::topic_max_partitions, "10"}};
    EXPECT_EQ(create(topic("a", 11)), Code::policy_violation);
    EXPECT_EQ(create(topic("a", 9)), Code::none);
    EXPECT_EQ(grow("a", 11), Code::policy_violation);
    EXPECT_EQ(grow("a", 10), Code::none);
}

TEST_F(TenantLimitsTest, BoundOnlyTheOptionsThatChange) {
    ASSERT_EQ(create(configured("old", "-1")), Code::none);
    cluster.static_configs = {{config::topic_config_limits, "retention.ms=..1000"}};
    EXPECT_EQ(create(configured("a", "1000")), Code::none);
    EXPECT_EQ(create(configured("b", "1001")), Code::policy_violation);
    EXPECT_EQ(message,
              "retention.ms=1001 is not allowed: topic.config.limits has retention.ms=..1000");
    EXPECT_EQ(cluster.set_topic_config("a", "retention.ms", "-1"), Code::policy_violation);
    EXPECT_EQ(cluster.set_topic_config("old", "segment.ms", "5000"), Code::none);
    EXPECT_EQ(cluster.set_topic_config("old", "retention.ms", "2000"), Code::policy_violation);
}

TEST_F(TenantLimitsTest, TheBrokersOwnTopicsAreExempt) {
    cluster.static_configs = {{config::topic_max_partitions, "10"},
                              {config::topic_min_replicas, "3"},
                              {config::user_max_partitions, "10"}};
    log_in("");
    EXPECT_EQ(create(topic("__consumer_offsets", 50, 1)), Code::none);
    EXPECT_EQ(create(topic("a", 10)), Code::none);
}

TEST_F(TenantLimitsTest, AUsersTopicsShareOneLimit) {
    cluster.static_configs = {{config::user_max_partitions, "10"},
                              {config::user_partition_overrides, "User:bob:20"}};
    log_in("bob");
    EXPECT_EQ(create(topic("bob.a", 20)), Code::none);
    log_in("ann");
    EXPECT_EQ(create({topic("ann.a", 6), topic("ann.b", 5), topic("ann.c", 3)}),
              (Codes{Code::none, Code::policy_violation, Code::none}));
    EXPECT_EQ(grow("ann.a", 8), Code::policy_violation);
    EXPECT_EQ(grow("ann.a", 7), Code::none);
    EXPECT_EQ(create(topic("ann.d", 1)), Code::policy_violation);
    EXPECT_THAT(message, testing::HasSubstr("User:ann may create or alter would have 11"));
}

TEST_F(TenantLimitsTest, AUserAtItsLimitLearnsThatATopicExists) {
    cluster.static_configs = {{config::user_max_partitions, "1"}};
    log_in("ann");
    ASSERT_EQ(create(topic("ann.a", 1)), Code::none);
    EXPECT_EQ(create(topic("ann.a", 1)), Code::topic_already_exists);
}

TEST_F(TenantLimitsTest, AThrottledTopicIsNotCounted) {
    cluster.static_configs = {{config::user_max_partitions, "1"}};
    log_in("ann");
    EXPECT_EQ(create({topic("ann.a", 1), topic("ann.b", 1)}, [](size_t) { return false; }),
              Codes(2, Code::throttling_quota_exceeded));
}

}  // namespace
}  // namespace controller
