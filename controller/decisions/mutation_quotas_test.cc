#include "controller/decisions/mutation_quotas.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace controller {
namespace {

using kafka::ErrorCode;
using testing::ElementsAre;

/// User:ann may create and delete 1 partition per second, with a burst of 11.
class MutationQuotaTest : public testing::Test {
  protected:
    MutationQuotaTest() { set(1); }

    void set(std::optional<double> rate) {
        cluster.replay({metadata::quota_record(
            rights::Quota::controller_mutation_rate,
            {.user = "ann", .client_id = std::nullopt, .ip = std::nullopt}, rate)});
    }
    /// Decides the request and commits the records.
    template <class Request, class Decide>
    auto submit(const Request& request, kafka::Version version, Decide decide) {
        auto* const quota = quotas.of(*cluster.image()->quotas(), client, now);
        return cluster.commit(quota == nullptr
                                  ? decide(AdmitMutations())
                                  : decide_within_quota(*quota, request, version, now, decide));
    }
    kafka::CreateTopicsResponse create(const std::vector<std::string>& names, int32_t partitions,
                                       kafka::Version version = 7, bool validate_only = false) {
        kafka::CreateTopicsRequest request;
        request.validate_only = validate_only;
        for (const auto& name : names)
            request.topics.push_back(
                {.name = name, .num_partitions = partitions, .replication_factor = 1});
        return submit(request, version, [&](const AdmitMutations& admit) {
            return create_topics(cluster.state(), request, cluster.next_ids(request.topics.size()),
                                 0, admit);
        });
    }
    template <class Rows>
    static std::vector<ErrorCode> errors(const Rows& rows) {
        std::vector<ErrorCode> out;
        for (const auto& row : rows) out.push_back(row.error_code);
        return out;
    }

    TestCluster cluster{1};
    MutationQuotas quotas;
    Requester client{.principal = "User:ann", .client_id = "app", .host = "10.0.0.1"};
    base::InstantMs now = 1'000'000;
};

constexpr auto exceeded = ErrorCode::throttling_quota_exceeded;

TEST_F(MutationQuotaTest, RejectsTopicsOverTheQuota) {
    const auto response = create({"a", "b", "c"}, 8);
    EXPECT_THAT(errors(response.topics), ElementsAre(ErrorCode::none, ErrorCode::none, exceeded));
    EXPECT_EQ(response.topics[2].name, "c");
    EXPECT_NEAR(response.throttle_time_ms, 5'000, 10);
    EXPECT_TRUE(cluster.image()->topic("b"));
    EXPECT_FALSE(cluster.image()->topic("c"));
    now += response.throttle_time_ms;
    EXPECT_THAT(errors(create({"c"}, 8).topics), ElementsAre(ErrorCode::none));
}

TEST_F(MutationQuotaTest, RejectedTopicsCountTowardsTheLimitOfARequest) {
    create({"a"}, 100);
    EXPECT_THAT(errors(create({"b", "c"}, kMostPartitionsInOneRequest).topics),
                ElementsAre(exceeded, ErrorCode::policy_violation));
}

TEST_F(MutationQuotaTest, ThrottlesOlderVersionsInsteadOfRejecting) {
    const auto response = create({"a", "b", "c"}, 8, 5);
    EXPECT_THAT(errors(response.topics),
                ElementsAre(ErrorCode::none, ErrorCode::none, ErrorCode::none));
    EXPECT_NEAR(response.throttle_time_ms, 13'000, 10);
}

TEST_F(MutationQuotaTest, IgnoresValidateOnlyAndFailedRequests) {
    create({"a"}, 100, 7, true);
    create({"a", "a"}, 100);  // refused
    EXPECT_EQ(create({"a"}, 100).throttle_time_ms, 0);
}

TEST_F(MutationQuotaTest, CountsGrowthAndDeletion) {
    create({"a"}, 3);
    const auto grow = [this](int32_t count) {
        kafka::CreatePartitionsRequest request;
        request.topics.push_back({.name = "a", .count = count, .assignments = std::nullopt});
        return submit(request, 3, [&](const AdmitMutations& admit) {
            return create_partitions(cluster.state(), request, 0, false, admit);
        });
    };
    EXPECT_THAT(errors(grow(9).results), ElementsAre(ErrorCode::none));  // 2 are left
    const auto remove = [this] {
        kafka::DeleteTopicsRequest request;
        request.topics.push_back({.name = "a", .topic_id = {}});
        return submit(request, 6, [&](const AdmitMutations& admit) {
            return delete_topics(cluster.state(), request, 0, admit);
        });
    };
    EXPECT_THAT(errors(grow(12).results), ElementsAre(ErrorCode::none));  // 1 too many
    EXPECT_THAT(errors(grow(13).results), ElementsAre(exceeded));
    const auto response = remove();
    EXPECT_THAT(errors(response.responses), ElementsAre(exceeded));
    now += response.throttle_time_ms;
    EXPECT_THAT(errors(remove().responses), ElementsAre(ErrorCode::none));
    EXPECT_NEAR(create({"b"}, 1).throttle_time_ms, 12'000, 10);
}

// KAFKA-9658, KAFKA-9980.
TEST_F(MutationQuotaTest, ChangesAndRemovalApplyImmediately) {
    create({"a"}, 31);
    EXPECT_NEAR(create({"b"}, 1).throttle_time_ms, 20'000, 10);
    set(100);
    EXPECT_NEAR(create({"b"}, 1).throttle_time_ms, 200, 10);
    set(std::nullopt);
    EXPECT_EQ(create({"b"}, 1).throttle_time_ms, 0);
}

TEST_F(MutationQuotaTest, DoesNotApplyToOtherPrincipals) {
    create({"a"}, 31);
    client.principal = "User:bob";
    EXPECT_EQ(create({"b"}, 31).throttle_time_ms, 0);
    client = {};  // a node's own request
    EXPECT_EQ(create({"c"}, 31).throttle_time_ms, 0);
    EXPECT_EQ(quotas.size(), 1u);
}

}  // namespace
}  // namespace controller
