#include "controller/decisions/tokens.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/base/bytes.h"
#include "common/metadata/delegation_token.h"
#include "common/metadata/features.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

using kafka::ErrorCode;
using Created = kafka::CreateDelegationTokenResponse;

constexpr int64_t hour_ms = 3'600'000, day_ms = 24 * hour_ms;

class TokenChanges : public testing::Test {
  protected:
    TokenChanges() {
        set_level(5);
        cluster.static_configs["delegation.token.secret.key"] = "a secret";
    }
    void set_level(int16_t level) {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, level)});
    }

    Created create(const kafka::CreateDelegationTokenRequest& request = {}) {
        return cluster.commit(
            create_token(cluster.state(), request, {caller, now}, cluster.next_id()));
    }
    kafka::RenewDelegationTokenResponse renew(const Created& token, int64_t period_ms = -1) {
        return cluster.commit(renew_token(cluster.state(), {token.hmac, period_ms}, {caller, now}));
    }
    kafka::ExpireDelegationTokenResponse expire(const Created& token, int64_t period_ms) {
        return cluster.commit(
            expire_token(cluster.state(), {token.hmac, period_ms}, {caller, now}));
    }
    /// The token in the cluster's metadata; null if it has been deleted.
    const metadata::DelegationToken* find(const Created& token) const {
        const auto* found = cluster.image()->delegation_tokens().find(token.token_id);
        return found == nullptr ? nullptr : found->get();
    }

    TestCluster cluster{0};
    std::string caller = "User:ann";
    base::TimestampMs now = 1'800'000'000'000;
};

TEST_F(TokenChanges, CreateATokenForTheCaller) {
    kafka::CreateDelegationTokenRequest request;
    request.renewers = {{"User", "ben"}};
    const auto token = create(request);
    ASSERT_EQ(token.error_code, ErrorCode::none);
    EXPECT_EQ(token.principal_name, "ann");
    EXPECT_EQ(token.token_requester_principal_name, "ann");
    EXPECT_EQ(token.issue_timestamp_ms, now);
    EXPECT_EQ(token.expiry_timestamp_ms, now + day_ms);
    EXPECT_EQ(token.max_timestamp_ms, now + 7 * day_ms);
    EXPECT_EQ(base::as_text(token.hmac), metadata::token_hmac("a secret", token.token_id));
    ASSERT_NE(find(token), nullptr);
    EXPECT_EQ(*find(token), (metadata::DelegationToken{
                                .owner = "User:ann",
                                .requester = "User:ann",
                                .digest = metadata::token_digest(base::as_text(token.hmac)),
                                .renewers = {"User:ben"},
                                .issue_time = now,
                                .expiry_time = now + day_ms,
                                .max_time = now + 7 * day_ms}));
}

// The HMAC of the id "a-token" with the key "a secret", computed with Python's hmac.
TEST_F(TokenChanges, TheHmacMatchesKafkas) {
    EXPECT_EQ(absl::BytesToHexString(metadata::token_hmac("a secret", "a-token")),
              "3c452692ec182d7c837b9257e4e7fe27285220a6a75f4297f9259c504897f3b6"
              "f5b2d65989dfe2b52b3ae11a6c5ca37fcc992cd9770e374d38900ac02b8e4f5f");
}

TEST_F(TokenChanges, CreateATokenForAnotherOwner) {
    kafka::CreateDelegationTokenRequest request;
    request.owner_principal_type = "User";
    request.owner_principal_name = "ben";
    const auto token = create(request);
    EXPECT_EQ(token.principal_name, "ben");
    EXPECT_EQ(find(token)->owner, "User:ben");
    EXPECT_EQ(find(token)->requester, "User:ann");
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_owner_mismatch);
}

TEST_F(TokenChanges, LastNoLongerThanAllowed) {
    kafka::CreateDelegationTokenRequest request;
    request.max_lifetime_ms = hour_ms;
    const auto brief = create(request);
    EXPECT_EQ(brief.expiry_timestamp_ms, now + hour_ms);
    EXPECT_EQ(brief.max_timestamp_ms, now + hour_ms);
    EXPECT_EQ(renew(brief, day_ms).expiry_timestamp_ms, now + hour_ms);
    request.max_lifetime_ms = 100 * day_ms;
    EXPECT_EQ(create(request).max_timestamp_ms, now + 7 * day_ms);

    cluster.static_configs["delegation.token.max.lifetime.ms"] = std::to_string(INT64_MAX);
    const auto endless = create();
    EXPECT_EQ(endless.max_timestamp_ms, INT64_MAX);
    EXPECT_EQ(expire(endless, INT64_MAX).expiry_timestamp_ms, INT64_MAX);
}

TEST_F(TokenChanges, RenewATokenUntilItsMaxLifetime) {
    const auto token = create();
    now += 20 * hour_ms;
    EXPECT_EQ(renew(token, hour_ms).expiry_timestamp_ms, now + hour_ms);
    EXPECT_EQ(renew(token).expiry_timestamp_ms, now + day_ms);
    for (int i = 0; i < 6; ++i) {
        now += 23 * hour_ms;
        EXPECT_EQ(renew(token).error_code, ErrorCode::none) << i;
    }
    EXPECT_EQ(find(token)->expiry_time, token.max_timestamp_ms);
    now = token.max_timestamp_ms;
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_expired);
    EXPECT_EQ(expire(token, hour_ms).error_code, ErrorCode::delegation_token_expired);
}

TEST_F(TokenChanges, ExpireATokenLaterOrImmediately) {
    const auto token = create();
    EXPECT_EQ(expire(token, hour_ms).expiry_timestamp_ms, now + hour_ms);
    EXPECT_EQ(find(token)->expiry_time, now + hour_ms);
    EXPECT_EQ(expire(token, 0).expiry_timestamp_ms, now);
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_expired);
    EXPECT_EQ(expire(token, -1).expiry_timestamp_ms, now);
    EXPECT_EQ(find(token), nullptr);
    EXPECT_EQ(expire(token, -1).error_code, ErrorCode::delegation_token_not_found);
}

TEST_F(TokenChanges, AreForOwnersAndRenewers) {
    kafka::CreateDelegationTokenRequest request;
    request.renewers = {{"User", "ben"}};
    const auto token = create(request);
    caller = "User:ben";
    EXPECT_EQ(renew(token).error_code, ErrorCode::none);
    caller = "User:cleo";
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_owner_mismatch);
    EXPECT_EQ(expire(token, -1).error_code, ErrorCode::delegation_token_owner_mismatch);
    EXPECT_NE(find(token), nullptr);
}

TEST_F(TokenChanges, RejectAnUnknownHmac) {
    auto token = create();
    token.hmac.back() ^= std::byte{1};
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_not_found);
    token.hmac.clear();
    EXPECT_EQ(expire(token, -1).error_code, ErrorCode::delegation_token_not_found);
}

TEST_F(TokenChanges, AreForUsersOnly) {
    kafka::CreateDelegationTokenRequest request;
    request.renewers = {{"User", "ben"}, {"Group", "admins"}};
    EXPECT_EQ(create(request).error_code, ErrorCode::invalid_principal_type);
    request.renewers.clear();
    request.owner_principal_name = "admins";
    for (const char* type : {"Group", ""}) {
        request.owner_principal_type = type;
        EXPECT_EQ(create(request).error_code, ErrorCode::invalid_principal_type) << type;
    }
    request.owner_principal_type.reset();
    EXPECT_EQ(create(request).error_code, ErrorCode::invalid_principal_type);
    EXPECT_TRUE(cluster.image()->delegation_tokens().empty());
}

TEST_F(TokenChanges, NeedTheirKeyAndTheirLevel) {
    const auto token = create();
    const auto expect = [&](ErrorCode code) {
        EXPECT_EQ(create().error_code, code);
        EXPECT_EQ(renew(token).error_code, code);
        EXPECT_EQ(expire(token, -1).error_code, code);
    };
    cluster.static_configs["delegation.token.secret.key"] = "another";
    EXPECT_EQ(renew(token).error_code, ErrorCode::delegation_token_not_found);
    set_level(4);
    expect(ErrorCode::unsupported_version);
    cluster.static_configs.clear();
    expect(ErrorCode::delegation_token_auth_disabled);
}

TEST_F(TokenChanges, HaveABoundForEachOwner) {
    Records records;
    for (size_t i = 0; i < max_tokens_per_owner; ++i)
        records.push_back(
            metadata::token_record(std::to_string(i), metadata::DelegationToken{.owner = caller}));
    cluster.replay(std::move(records));
    EXPECT_EQ(create().error_code, ErrorCode::policy_violation);
    caller = "User:ben";
    EXPECT_EQ(create().error_code, ErrorCode::none);
}

TEST_F(TokenChanges, HaveABoundForTheirNames) {
    kafka::CreateDelegationTokenRequest request;
    for (int i = 0; i < 1000; ++i) request.renewers.push_back({"User", std::to_string(i)});
    EXPECT_EQ(create(request).error_code, ErrorCode::policy_violation);
    request.renewers.resize(100);
    EXPECT_EQ(create(request).error_code, ErrorCode::none);
}

TEST_F(TokenChanges, RemoveWhatHasExpired) {
    const auto brief = create(), other = create(), longer = create();
    expire(brief, hour_ms);
    expire(other, hour_ms);
    EXPECT_TRUE(remove_expired_tokens(cluster.state(), now, 10).empty());
    EXPECT_EQ(remove_expired_tokens(cluster.state(), now + hour_ms, 1).size(), 1u);
    cluster.replay(remove_expired_tokens(cluster.state(), now + hour_ms, 10));
    EXPECT_EQ(find(brief), nullptr);
    EXPECT_EQ(find(other), nullptr);
    EXPECT_NE(find(longer), nullptr);
}

}  // namespace
}  // namespace controller
