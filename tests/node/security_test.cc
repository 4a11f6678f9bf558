// Users, ACLs and quotas, set and described by a client.
#include <algorithm>

#include "common/kafka/messages/alter_client_quotas.h"
#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/describe_client_quotas.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "tests/node/node_fixture.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class SecurityTest : public NodeTest {
  protected:
    ErrorCode set_quota(std::optional<std::string> user, const std::string& key, double value) {
        kafka::AlterClientQuotasRequest request;
        request.entries = {{{{"user", std::move(user)}}, {{key, value, false}}}};
        return client().call<kafka::AlterClientQuotasResponse>(request, 1).entries.at(0).error_code;
    }
    kafka::DescribeClientQuotasResponse quotas(int8_t match_type, std::optional<std::string> match,
                                               const std::string& type = "user") {
        kafka::DescribeClientQuotasRequest request;
        request.components = {{type, match_type, std::move(match)}};
        return client().call<kafka::DescribeClientQuotasResponse>(request, 1);
    }
    size_t acls() {
        kafka::DescribeAclsRequest all{1, std::nullopt, 1, std::nullopt, std::nullopt, 1, 1};
        const auto response = client().call<kafka::DescribeAclsResponse>(all, 3);
        EXPECT_EQ(response.error_code, ErrorCode::none);
        size_t out = 0;
        for (const auto& resource : response.resources) out += resource.acls.size();
        return out;
    }
};

TEST_F(SecurityTest, UsersAreDescribedWithoutTheirKeys) {
    kafka::AlterUserScramCredentialsRequest alter;
    alter.upsertions = {{"ann", 2, 5000, base::Bytes(9, std::byte{1}), base::Bytes(64)}};
    const auto altered = client().call<kafka::AlterUserScramCredentialsResponse>(alter, 0);
    ASSERT_EQ(altered.results.at(0).error_code, ErrorCode::none);

    kafka::DescribeUserScramCredentialsRequest request;
    using Response = kafka::DescribeUserScramCredentialsResponse;
    const auto all = client().call<Response>(request, 0).results;
    ASSERT_EQ(all.size(), 1u);
    EXPECT_EQ(all[0].user, "ann");
    ASSERT_EQ(all[0].credential_infos.size(), 1u);
    EXPECT_EQ(all[0].credential_infos[0].mechanism, 2);
    EXPECT_EQ(all[0].credential_infos[0].iterations, 5000);
    request.users = {{"ann"}};
    EXPECT_EQ(client().call<Response>(request, 0).results, all);
}

TEST_F(SecurityTest, QuotasAreFoundByTheirEntities) {
    ASSERT_EQ(set_quota("ann", "producer_byte_rate", 1000), ErrorCode::none);
    ASSERT_EQ(set_quota("ann", "request_percentage", 50), ErrorCode::none);
    ASSERT_EQ(set_quota(std::nullopt, "producer_byte_rate", 10), ErrorCode::none);
    constexpr int8_t exact = 0, by_default = 1, any = 2;
    const auto ann = quotas(exact, "ann");
    ASSERT_EQ(ann.entries->size(), 1u);
    EXPECT_EQ(ann.entries->at(0).entity.at(0).entity_name, "ann");
    EXPECT_EQ(ann.entries->at(0).values.size(), 2u);
    EXPECT_EQ(quotas(exact, "ben").entries->size(), 0u);
    const auto others = quotas(by_default, std::nullopt);
    ASSERT_EQ(others.entries->size(), 1u);
    EXPECT_EQ(others.entries->at(0).entity.at(0).entity_name, std::nullopt);
    EXPECT_EQ(quotas(any, std::nullopt).entries->size(), 2u);
    EXPECT_EQ(quotas(any, std::nullopt, "client-id").entries->size(), 0u);
    EXPECT_EQ(quotas(any, std::nullopt, "group").error_code, ErrorCode::unsupported_version);
    EXPECT_EQ(quotas(exact, std::nullopt).error_code, ErrorCode::invalid_request);
}

TEST_F(SecurityTest, AclsAreCreatedDescribedAndDeleted) {
    stop();
    settings_.authorizer.emplace().super_users = {"User:ANONYMOUS"};
    start();
    kafka::CreateAclsRequest create;
    create.creations = {{2, "orders", 3, "User:ann", "*", 3, 3},
                        {2, "o", 4, "User:ann", "*", 4, 3}};
    for (const auto& result : client().call<kafka::CreateAclsResponse>(create, 3).results)
        EXPECT_EQ(result.error_code, ErrorCode::none);
    EXPECT_EQ(acls(), 2u);
    kafka::DeleteAclsRequest remove;
    // all ACLs that apply to it
    remove.filters = {{2, "orders", 2, std::nullopt, std::nullopt, 1, 1}};
    const auto removed = client().call<kafka::DeleteAclsResponse>(remove, 3);
    EXPECT_EQ(removed.filter_results.at(0).matching_acls.size(), 2u);
    EXPECT_EQ(acls(), 0u);
}

// KIP-525: the response contains the configs of the new topic.
TEST_F(SecurityTest, ConfigsOfANewTopicNeedDescribeConfigs) {
    stop();
    settings_.authorizer.emplace().allow_if_no_acl = true;
    start();
    kafka::CreateAclsRequest for_another;
    for_another.creations = {{2, "orders", 3, "User:ann", "*", 3, 3}};
    client().call<kafka::CreateAclsResponse>(for_another, 3);
    kafka::CreateTopicsRequest create;
    for (const char* name : {"orders", "audit"}) {
        auto& topic = create.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = 2;
        topic.replication_factor = 1;
    }
    const auto made = client().call<kafka::CreateTopicsResponse>(create, 7).topics;
    ASSERT_EQ(made.size(), 2u);
    for (const auto& topic : made) {
        const bool open = topic.name == "audit";
        EXPECT_EQ(topic.error_code, ErrorCode::none) << topic.name;
        EXPECT_EQ(topic.topic_config_error_code,
                  open ? ErrorCode::none : ErrorCode::topic_authorization_failed);
        EXPECT_EQ(topic.num_partitions, open ? 2 : -1);
        EXPECT_EQ(topic.configs.has_value(), open);
    }
}

}  // namespace
}  // namespace tests
