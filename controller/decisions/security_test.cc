#include "controller/decisions/security.h"

#include <gtest/gtest.h>

#include <limits>

#include "common/base/bytes.h"
#include "common/metadata/features.h"
#include "common/security/identity/scram.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

using kafka::ErrorCode;

class Security : public testing::Test {
  protected:
    Security() { set_level(4); }
    void set_level(int16_t level) {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, level)});
    }
    const metadata::Image& image() const { return *cluster.image(); }

    TestCluster cluster{0};
};

// ------------------------------------------------------------------------------------------ users

constexpr int8_t sha256 = 1, sha512 = 2;

class ScramUsers : public Security {
  protected:
    using Results = std::map<std::string, ErrorCode>;
    using Upsertion = kafka::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

    static Upsertion credential(std::string name, int8_t mechanism = sha256) {
        const base::Bytes salted(mechanism == sha512 ? 64 : 32, std::byte{7});
        return {std::move(name), mechanism, 4096, base::Bytes(5, std::byte{1}), salted};
    }
    Results alter(const kafka::AlterUserScramCredentialsRequest& request) {
        const auto response = cluster.commit(alter_scram_credentials(cluster.state(), request));
        Results out;
        for (const auto& result : response.results) {
            EXPECT_TRUE(out.emplace(result.user, result.error_code).second) << result.user;
            EXPECT_EQ(result.error_message.has_value(), result.error_code != ErrorCode::none);
        }
        return out;
    }
    ErrorCode set(const Upsertion& upsertion) {
        return alter({{}, {upsertion}}).at(upsertion.name);
    }
    ErrorCode remove(const std::string& name, int8_t mechanism = sha256) {
        return alter({{{name, mechanism}}, {}}).at(name);
    }
    size_t credentials(const std::string& name) const {
        const auto* user = image().scram_users().find(name);
        return user == nullptr ? 0 : (*user)->credentials.size();
    }
};

TEST_F(ScramUsers, AreCreatedAndDeleted) {
    EXPECT_EQ(alter({{}, {credential("ann"), credential("ben")}}),
              (Results{{"ann", ErrorCode::none}, {"ben", ErrorCode::none}}));
    EXPECT_EQ(set(credential("ann", sha512)), ErrorCode::none);
    EXPECT_EQ(credentials("ann"), 2u);
    EXPECT_EQ(remove("ann"), ErrorCode::none);
    EXPECT_EQ(remove("ann"), ErrorCode::resource_not_found);
    EXPECT_EQ(remove("nobody"), ErrorCode::resource_not_found);
    EXPECT_EQ(remove("ann", sha512), ErrorCode::none);
    EXPECT_EQ(image().scram_users().size(), 1u);
}

TEST_F(ScramUsers, LogInWithTheirPassword) {
    const std::string salt = "a salt";
    const auto salted = identity::pbkdf2(identity::Hash::sha256, "secret", salt, 4096);
    const auto bytes = [](const std::string& text) {
        const auto view = base::as_bytes(text);
        return base::Bytes(view.begin(), view.end());
    };
    ASSERT_EQ(set({"ann", sha256, 4096, bytes(salt), bytes(salted)}), ErrorCode::none);
    EXPECT_EQ((*image().scram_users().find("ann"))->credentials.at(identity::Hash::sha256),
              identity::to_credential(identity::Hash::sha256, "secret", salt, 4096));
}

TEST_F(ScramUsers, RejectUnusableCredentials) {
    EXPECT_EQ(set(credential("")), ErrorCode::unacceptable_credential);
    EXPECT_EQ(set(credential("ann", 3)), ErrorCode::unsupported_sasl_mechanism);
    EXPECT_EQ(remove("ann", 0), ErrorCode::unsupported_sasl_mechanism);
    for (const int iterations : {0, 4095, 16385}) {
        auto upsertion = credential("ann");
        upsertion.iterations = iterations;
        EXPECT_EQ(set(upsertion), ErrorCode::unacceptable_credential) << iterations;
    }
    auto upsertion = credential("ann");
    upsertion.salt.clear();
    EXPECT_EQ(set(upsertion), ErrorCode::unacceptable_credential);
    upsertion = credential("ann");
    upsertion.salted_password.clear();
    EXPECT_EQ(set(upsertion), ErrorCode::unacceptable_credential);
    EXPECT_TRUE(image().scram_users().empty());
}

/// A client that manages users without logging in as them may send arbitrary bytes.
TEST_F(ScramUsers, MayHaveASaltedPasswordOfAnyLength) {
    for (const size_t size : {1u, 18u, 65u}) {
        auto upsertion = credential("ann");
        upsertion.salted_password.resize(size);
        EXPECT_EQ(set(upsertion), ErrorCode::none) << size;
    }
}

TEST_F(ScramUsers, AreNamedOnceInARequest) {
    EXPECT_EQ(alter({{{"ann", sha512}}, {credential("ann"), credential("ben")}}),
              (Results{{"ann", ErrorCode::duplicate_resource}, {"ben", ErrorCode::none}}));
    EXPECT_EQ(credentials("ann"), 0u);
}

TEST_F(ScramUsers, NeedTheirLevel) {
    set_level(3);
    EXPECT_EQ(set(credential("ann")), ErrorCode::unsupported_version);
    EXPECT_TRUE(first_users(cluster.state(), {{"ann", "secret"}}, [] { return "salt"; }).empty());
}

TEST_F(ScramUsers, FirstUsersAreCreatedOnlyInAClusterWithoutUsers) {
    const auto make = [&] {
        return first_users(cluster.state(), {{"ann", "secret"}}, [] { return "salt"; });
    };
    cluster.replay(make());
    EXPECT_EQ(credentials("ann"), 2u);
    EXPECT_EQ((*image().scram_users().find("ann"))->credentials.at(identity::Hash::sha512),
              identity::to_credential(identity::Hash::sha512, "secret", "salt", 4096));
    EXPECT_TRUE(make().empty());
}

bool gets_first_users(const metadata::Image& image) {
    const config::Configs none;
    return !first_users({image, none, k0}, {{"ann", "secret"}}, [] { return "salt"; }).empty();
}

TEST_F(ScramUsers, FirstUsersDoNotReturnOnceDeleted) {
    EXPECT_TRUE(gets_first_users(*through_a_snapshot(image())));
    EXPECT_EQ(set(credential("ann")), ErrorCode::none);
    EXPECT_EQ(alter({{{"ann", sha256}}, {}}), (Results{{"ann", ErrorCode::none}}));
    EXPECT_FALSE(gets_first_users(image()));
    EXPECT_FALSE(gets_first_users(*through_a_snapshot(*through_a_snapshot(image()))));
}

TEST_F(ScramUsers, AStoredSnapshotRemembersDeletedUsers) {
    v1::Record stored;
    ASSERT_TRUE(stored.ParseFromString("\x5a\x08\x0a\x04test\x10\x01"));
    const auto loaded = metadata::image_of({stored}, {});
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    EXPECT_TRUE(is_past_first_users(**loaded));
}

// As after a snapshot by 0.2.0, which leaves no trace of deleted users.
TEST_F(ScramUsers, AClusterWithAclsGetsNoFirstUsers) {
    cluster.replay({metadata::acl_record({{rights::ResourceType::topic, "t"},
                                          "User:CN=app",
                                          "*",
                                          rights::Operation::read,
                                          rights::Permission::allow})});
    EXPECT_FALSE(gets_first_users(image()));
}

// ------------------------------------------------------------------------------------------- ACLs

class AclChanges : public Security {
  protected:
    using Creation = kafka::CreateAclsRequest::AclCreation;
    using Filter = kafka::DeleteAclsRequest::DeleteAclsFilter;

    static constexpr int8_t topic = 2, literal = 3, prefixed = 4, read = 3, write = 4, allow = 3;

    static Creation on(std::string name, int8_t operation = read) {
        return {topic, std::move(name), literal, "User:ann", "*", operation, allow};
    }
    static Filter matching(std::optional<std::string> name) {
        return {topic, std::move(name), 1, std::nullopt, std::nullopt, 1, 1};
    }
    std::vector<ErrorCode> create(const std::vector<Creation>& creations) {
        const auto response = cluster.commit(create_acls(cluster.state(), {creations}));
        std::vector<ErrorCode> out;
        for (const auto& result : response.results) out.push_back(result.error_code);
        return out;
    }
    size_t count() const { return image().acls()->size(); }
};

TEST_F(AclChanges, CreateEachOnce) {
    EXPECT_EQ(create({on("a"), on("a"), on("b")}), std::vector(3, ErrorCode::none));
    EXPECT_EQ(count(), 2u);
    EXPECT_TRUE(create_acls(cluster.state(), {{on("a")}}).records.empty()) << "it is there";
}

TEST_F(AclChanges, RangesAndGroupsNeedLevelEight) {
    auto range = on("a"), group = on("a"), malformed = on("a");
    range.host = "10.0.0.0/8";
    group.principal = "Group:sales";
    malformed.host = "10.0.0.0/33";
    set_level(7);
    EXPECT_EQ(create({range}), std::vector{ErrorCode::unsupported_version});
    EXPECT_EQ(create({group}), std::vector{ErrorCode::unsupported_version});
    EXPECT_EQ(count(), 0u);
    set_level(8);
    EXPECT_EQ(create({range, group, malformed}),
              (std::vector{ErrorCode::none, ErrorCode::none, ErrorCode::invalid_request}));
    EXPECT_EQ(count(), 2u);
}

TEST_F(AclChanges, RejectOnlyTheInvalidAcls) {
    auto without_colon = on("a");
    without_colon.principal = "ann";
    auto cluster_name = on("a");
    cluster_name.resource_type = 4;
    auto pattern = on("a");
    pattern.resource_pattern_type = 2;
    const auto invalid = ErrorCode::invalid_request;
    EXPECT_EQ(create({on(""), without_colon, cluster_name, pattern, on("a", 99), on("b")}),
              (std::vector{invalid, invalid, invalid, invalid, invalid, ErrorCode::none}));
    EXPECT_EQ(count(), 1u);
}

TEST_F(AclChanges, DeleteWhatFiltersMatch) {
    create({on("a"), on("a", write), on("b")});
    auto unknown = matching("a");
    unknown.operation = 0;
    const auto response = cluster.commit(
        delete_acls(cluster.state(), {{matching("a"), matching(std::nullopt), unknown}}));
    ASSERT_EQ(response.filter_results.size(), 3u);
    EXPECT_EQ(response.filter_results[0].matching_acls.size(), 2u);
    // KAFKA-13892: ACLs that match both filters are removed once.
    EXPECT_EQ(response.filter_results[1].matching_acls.size(), 3u);
    EXPECT_EQ(response.filter_results[2].error_code, ErrorCode::invalid_request);
    EXPECT_EQ(count(), 0u);
}

TEST_F(AclChanges, HaveABound) {
    std::vector<Creation> many;
    for (size_t i = 0; i < max_changes; ++i) many.push_back(on("t" + std::to_string(i)));
    many.push_back(on("one more"));
    EXPECT_EQ(create(many), std::vector(many.size(), ErrorCode::policy_violation));
    EXPECT_EQ(count(), 0u);
    many.pop_back();
    EXPECT_EQ(create(many), std::vector(many.size(), ErrorCode::none));
    create({on("one more")});
    EXPECT_EQ(count(), max_changes + 1);
    const auto refused = delete_acls(cluster.state(), {{matching("t1"), matching(std::nullopt)}});
    EXPECT_TRUE(refused.records.empty());
    for (const auto& result : refused.response.filter_results) {
        EXPECT_EQ(result.error_code, ErrorCode::invalid_request);
        EXPECT_TRUE(result.matching_acls.empty());
    }
}

TEST_F(AclChanges, NeedTheirLevel) {
    set_level(3);
    EXPECT_EQ(create({on("a")}), std::vector{ErrorCode::unsupported_version});
    const auto refused = delete_acls(cluster.state(), {{matching("a")}}).response;
    EXPECT_EQ(refused.filter_results.at(0).error_code, ErrorCode::unsupported_version);
    EXPECT_NE(refused.filter_results.at(0).error_message->find("moldau cluster features upgrade"),
              std::string::npos);
}

// ----------------------------------------------------------------------------------------- quotas

class QuotaChanges : public Security {
  protected:
    using Entry = kafka::AlterClientQuotasRequest::EntryData;
    using Entity = std::vector<Entry::EntityData>;
    using Op = Entry::OpData;

    ErrorCode alter(const Entity& entity, const std::vector<Op>& ops, bool validate_only = false) {
        const auto response =
            cluster.commit(alter_client_quotas(cluster.state(), {{{entity, ops}}, validate_only}));
        EXPECT_EQ(response.entries.at(0).entity, entity);
        return response.entries.at(0).error_code;
    }
    std::optional<double> limit(const rights::QuotaEntity& entity,
                                rights::Quota quota = rights::Quota::producer_byte_rate) const {
        return image().quotas()->of(quota, entity);
    }

    const Entity ann{{"user", "ann"}};
    const Op rate{"producer_byte_rate", 1000, false};
};

TEST_F(QuotaChanges, SetAndRemove) {
    EXPECT_EQ(alter(ann, {rate, {"request_percentage", 12.5, false}}), ErrorCode::none);
    EXPECT_EQ(limit({"ann", {}, {}}), 1000);
    EXPECT_EQ(limit({"ann", {}, {}}, rights::Quota::request_percentage), 12.5);
    EXPECT_TRUE(alter_client_quotas(cluster.state(), {{{ann, {rate}}}, false}).records.empty())
        << "it is so already";
    EXPECT_EQ(alter(ann, {{"producer_byte_rate", 0, true}, {"consumer_byte_rate", 0, true}}),
              ErrorCode::none);
    EXPECT_EQ(limit({"ann", {}, {}}), std::nullopt);
    EXPECT_EQ(alter({{"client-id", std::nullopt}, {"user", "ben"}}, {rate}), ErrorCode::none);
    EXPECT_EQ(limit({"ben", "", {}}), 1000);
    EXPECT_EQ(alter(ann, {rate}, true), ErrorCode::none);
    EXPECT_EQ(limit({"ann", {}, {}}), std::nullopt) << "only asked whether it could";
}

TEST_F(QuotaChanges, KeepIpQuotasSeparateFromOthers) {
    const Op connections{"connection_creation_rate", 10, false};
    EXPECT_EQ(alter({{"ip", "2001:DB8:0::1"}}, {connections}), ErrorCode::none);
    EXPECT_EQ(image().quotas()->of_address("2001:db8::1"), 10);
    EXPECT_EQ(alter({{"ip", std::nullopt}}, {connections}), ErrorCode::none);
    const auto invalid = ErrorCode::invalid_request;
    EXPECT_EQ(alter({{"ip", "10.0.0.1"}, {"user", "ann"}}, {connections}), invalid);
    EXPECT_EQ(alter({{"ip", "db.example"}}, {connections}), invalid);
    EXPECT_EQ(alter({{"ip", "10.0.0.1"}}, {rate}), invalid);
    EXPECT_EQ(alter(ann, {connections}), invalid);
}

TEST_F(QuotaChanges, RejectAnEntityAsAWhole) {
    const auto invalid = ErrorCode::invalid_request;
    const auto infinite = std::numeric_limits<double>::infinity();
    for (const Op& bad : {Op{"consumer_byte_rate", 0, false}, Op{"consumer_byte_rate", 1.5, false},
                          Op{"consumer_byte_rate", 1e30, false},
                          Op{"request_percentage", infinite, false}, Op{"unknown", 1, false}, rate})
        EXPECT_EQ(alter(ann, {rate, bad}), invalid) << bad.key << " " << bad.value;
    for (const Entity& bad : {Entity{}, Entity{{"user", ""}}, Entity{{"group", "a"}},
                              Entity{{"user", "ann"}, {"user", "ben"}}})
        EXPECT_EQ(alter(bad, {rate}), invalid);
    EXPECT_TRUE(image().quotas()->empty());
    const auto twice =
        alter_client_quotas(cluster.state(), {{{ann, {rate}}, {ann, {rate}}}, false}).response;
    EXPECT_EQ(twice.entries[0].error_code, ErrorCode::none);
    EXPECT_EQ(twice.entries[1].error_code, invalid);
}

TEST_F(QuotaChanges, NeedTheirLevel) {
    set_level(3);
    EXPECT_EQ(alter(ann, {rate}), ErrorCode::unsupported_version);
}

}  // namespace
}  // namespace controller
