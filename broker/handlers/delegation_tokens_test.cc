// Access to delegation tokens. The controller's tests cover their life cycle.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "common/kafka/messages/create_delegation_token.h"
#include "common/kafka/messages/describe_delegation_token.h"
#include "common/kafka/messages/expire_delegation_token.h"
#include "common/kafka/messages/renew_delegation_token.h"
#include "common/metadata/delegation_token.h"

namespace broker::handlers {
namespace {

using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;
using testing::ElementsAre;
using testing::IsEmpty;

class DelegationTokens : public testing::Test {
  protected:
    DelegationTokens() {
        broker.client.authenticated = true;
        const auto token = [](const std::string& id, std::string owner,
                              std::vector<std::string> renewers,
                              const std::string& requester = "User:ops") {
            return metadata::token_record(
                id, metadata::DelegationToken{.owner = std::move(owner),
                                              .requester = requester,
                                              .renewers = std::move(renewers)});
        };
        broker.commit({token("1", "User:ann", {}), token("2", "User:ben", {"User:ann"}),
                       token("3", "User:ben", {}), token("4", "User:cleo", {}),
                       token("5", "User:dora", {}, "User:ann")});
        allow({});
    }

    struct Resource {
        Operation operation;
        ResourceType type;
        std::string name;
    };
    void allow(const std::vector<Resource>& resources) {
        std::vector<rights::Acl> acls;
        for (const auto& [operation, type, name] : resources)
            acls.push_back({{type, name}, "User:ann", "*", operation, rights::Permission::allow});
        broker.local().authorizer->use(
            std::make_shared<const rights::Acls>(rights::Acls{}.with(std::move(acls))));
        broker.local().decisions.clear();
    }
    std::vector<std::string> visible_ids(const kafka::DescribeDelegationTokenRequest& request) {
        const auto response = broker.send(describe_delegation_token, request);
        EXPECT_EQ(response.error_code, ErrorCode::none);
        std::vector<std::string> ids;
        for (const auto& token : response.tokens) ids.push_back(token.token_id);
        return ids;
    }
    static kafka::DescribeDelegationTokenRequest by_owners(const std::vector<std::string>& users) {
        kafka::DescribeDelegationTokenRequest request;
        for (const auto& user : users) request.owners->push_back({"User", user});
        return request;
    }
    /// The error code of each of the four APIs.
    std::vector<ErrorCode> error_codes() {
        return {
            broker.send(create_delegation_token, kafka::CreateDelegationTokenRequest{}).error_code,
            broker.send(renew_delegation_token, kafka::RenewDelegationTokenRequest{}).error_code,
            broker.send(expire_delegation_token, kafka::ExpireDelegationTokenRequest{}).error_code,
            broker.send(describe_delegation_token, kafka::DescribeDelegationTokenRequest{})
                .error_code};
    }

    TestBroker broker{rights::Authorizer::Settings{}, {{"delegation.token.secret.key", "key"}}};
    const kafka::DescribeDelegationTokenRequest all{.owners = std::nullopt};
};

TEST_F(DelegationTokens, AreDeniedToAnonymousClientsAndTokenHolders) {
    const std::vector refused(4, ErrorCode::delegation_token_request_not_allowed);
    broker.client.authenticated = false;
    EXPECT_EQ(error_codes(), refused);
    broker.client = {.name = "User:ann", .by_token = true, .authenticated = true};
    EXPECT_EQ(error_codes(), refused);
    broker.client.by_token = false;
    const auto forwarded = ErrorCode::request_timed_out;  // forwarded to the absent controller
    EXPECT_EQ(error_codes(), (std::vector{forwarded, forwarded, forwarded, ErrorCode::none}));
}

TEST_F(DelegationTokens, CannotBeUsedToShedGroups) {
    broker.client.groups = {"Group:interns"};
    EXPECT_EQ(error_codes().front(), ErrorCode::delegation_token_request_not_allowed);
}

TEST_F(DelegationTokens, AreVisibleToTheirPrincipalsAndByAcl) {
    EXPECT_THAT(visible_ids(all), ElementsAre("1", "2", "5")) << "as owner, renewer and requester";
    allow({{Operation::describe, ResourceType::delegation_token, "4"}});
    EXPECT_THAT(visible_ids(all), ElementsAre("1", "2", "4", "5"));
    allow({{Operation::describe_tokens, ResourceType::user, "User:ben"}});
    EXPECT_THAT(visible_ids(all), ElementsAre("1", "2", "3", "5"));
}

TEST_F(DelegationTokens, CanBeFilteredByOwner) {
    allow({{Operation::describe, ResourceType::delegation_token, "*"}});
    EXPECT_THAT(visible_ids(by_owners({"ben"})), ElementsAre("2", "3"));
    EXPECT_THAT(visible_ids(by_owners({"ann", "cleo"})), ElementsAre("1", "2", "4", "5"));
    EXPECT_THAT(visible_ids(by_owners({"nobody"})), IsEmpty());
    EXPECT_THAT(visible_ids(by_owners({})), IsEmpty()) << "as with Kafka, those of nobody";
}

TEST_F(DelegationTokens, AreDescribedWithAllFields) {
    const auto token = broker.send(describe_delegation_token, all).tokens.at(1);
    EXPECT_EQ(token.principal_type + " " + token.principal_name, "User ben");
    EXPECT_EQ(token.token_requester_principal_name, "ops");
    EXPECT_EQ(base::as_text(token.hmac), metadata::token_hmac("key", "2"));
    ASSERT_EQ(token.renewers.size(), 1u);
    EXPECT_EQ(token.renewers[0].principal_name, "ann");
}

TEST_F(DelegationTokens, CreatingOneForAnotherUserNeedsAnAcl) {
    kafka::CreateDelegationTokenRequest request;
    request.owner_principal_type = "User";
    request.owner_principal_name = "ben";
    const auto create_error = [&] {
        return broker.send(create_delegation_token, request).error_code;
    };
    EXPECT_EQ(create_error(), ErrorCode::delegation_token_authorization_failed);
    allow({{Operation::create_tokens, ResourceType::user, "User:ben"}});
    EXPECT_EQ(create_error(), ErrorCode::request_timed_out) << "the controller was asked";
    allow({});
    request.owner_principal_name = "ann";
    EXPECT_EQ(create_error(), ErrorCode::request_timed_out) << "one's own need none";
}

TEST(WithoutATokenKey, ThereAreNoTokens) {
    TestBroker broker{std::nullopt};
    broker.client.authenticated = true;
    EXPECT_EQ(
        broker.send(describe_delegation_token, kafka::DescribeDelegationTokenRequest{}).error_code,
        ErrorCode::delegation_token_auth_disabled);
}

}  // namespace
}  // namespace broker::handlers
