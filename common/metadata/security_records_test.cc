// Users, tokens, ACLs and quotas as records.
#include <gtest/gtest.h>

#include <limits>

#include "absl/strings/escaping.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "common/security/rights/acls.h"

namespace metadata {
namespace {

using identity::Hash;
using identity::ScramCredential;
using rights::Quota;
using rights::QuotaEntity;

const ScramCredential credential{"salt", std::string("\0key", 4), "server key", 4096};
const QuotaEntity ann{.user = "ann", .client_id = {}, .ip = {}};
const DelegationToken token{.owner = "User:ann",
                            .requester = "User:\xff",
                            .digest = "d",
                            .renewers = {"User:ben"},
                            .issue_time = 1,
                            .expiry_time = 2,
                            .max_time = 300};
const QuotaEntity default_user{.user = "", .client_id = "app", .ip = {}};

rights::Acl acl(std::string topic, rights::Operation operation = rights::Operation::read) {
    return {{rights::ResourceType::topic, std::move(topic)},
            "User:ann",
            "*",
            operation,
            rights::Permission::allow};
}

ImagePtr replayed(const ImagePtr& base, const std::vector<v1::Record>& records) {
    Delta delta{base};
    for (const auto& r : records) EXPECT_TRUE(delta.replay(r).ok()) << r.ShortDebugString();
    return delta.apply();
}

ImagePtr image_with_security() {
    return replayed(Image::empty(),
                    {scram_record("ann", Hash::sha256, credential),
                     scram_record("ann", Hash::sha512, credential), token_record("id", token),
                     acl_record(acl("orders")), acl_record(acl("audit")),
                     quota_record(Quota::producer_byte_rate, ann, 1000),
                     quota_record(Quota::request_percentage, default_user, 2.5)});
}

TEST(SecurityRecords, SetAndRemove) {
    const auto image = image_with_security();
    ASSERT_NE(image->scram_users().find("ann"), nullptr);
    EXPECT_EQ((*image->scram_users().find("ann"))->credentials.at(Hash::sha256), credential);
    ASSERT_NE(image->delegation_tokens().find("id"), nullptr);
    EXPECT_EQ(**image->delegation_tokens().find("id"), token);
    EXPECT_EQ(*image->token_ids().find("d"), "id");
    EXPECT_EQ(image->acls()->size(), 2u);
    EXPECT_EQ(image->quotas()->of(Quota::producer_byte_rate, ann), 1000);
    EXPECT_EQ(image->quotas()->of(Quota::request_percentage, default_user), 2.5);

    const auto next = replayed(
        image, {scram_record("ann", Hash::sha256, std::nullopt), acl_record(acl("orders"), true),
                quota_record(Quota::producer_byte_rate, ann, std::nullopt),
                token_record("id", std::nullopt)});
    EXPECT_TRUE(next->delegation_tokens().empty());
    EXPECT_TRUE(next->token_ids().empty());
    EXPECT_EQ((*next->scram_users().find("ann"))->credentials.size(), 1u);
    EXPECT_EQ(next->acls()->matching({}), std::vector{acl("audit")});
    EXPECT_EQ(next->quotas()->of(Quota::producer_byte_rate, ann), std::nullopt);
    EXPECT_EQ(image->acls()->size(), 2u) << "the image before has not changed";
    EXPECT_TRUE(
        replayed(next, {scram_record("ann", Hash::sha512, std::nullopt)})->scram_users().empty());
}

TEST(SecurityRecords, TheLastChangeOfAnAclWins) {
    Delta delta{Image::empty()};
    for (const bool removed : {false, true, false})
        ASSERT_TRUE(delta.replay(acl_record(acl("a"), removed)).ok());
    for (const bool removed : {false, true})
        ASSERT_TRUE(delta.replay(acl_record(acl("b"), removed)).ok());
    EXPECT_EQ(delta.apply()->acls()->matching({}), std::vector{acl("a")});
    ASSERT_TRUE(delta.replay(acl_record(acl("a"), true)).ok());
    EXPECT_EQ(delta.apply()->acls()->size(), 0u);
}

TEST(SecurityRecords, ASnapshotHasThemAll) {
    const auto image = image_with_security();
    std::vector<v1::Record> records;
    for_each_record(*image, [&](const v1::Record& r) { records.push_back(r); });
    EXPECT_EQ(records.size(), 7u);
    const auto again = *image_of(records, image->position());
    EXPECT_EQ(hash(*again), hash(*image));
    EXPECT_EQ(*again->acls(), *image->acls());
    EXPECT_EQ(*again->quotas(), *image->quotas());
    EXPECT_EQ(again->had_users(), image->had_users());
    ASSERT_EQ(again->scram_users().size(), image->scram_users().size());
    for (const auto& [name, user] : image->scram_users())
        EXPECT_EQ(**again->scram_users().find(name), *user);
    ASSERT_EQ(again->delegation_tokens().size(), image->delegation_tokens().size());
    for (const auto& [id, token] : image->delegation_tokens())
        EXPECT_EQ(**again->delegation_tokens().find(id), *token);
}

TEST(SecurityRecords, ADifferenceIsNoticed) {
    const auto image = image_with_security();
    for (const auto& change :
         {scram_record("ann", Hash::sha256, std::nullopt), token_record("id", std::nullopt),
          acl_record(acl("orders", rights::Operation::write)),
          quota_record(Quota::producer_byte_rate, ann, 1)}) {
        const auto next = replayed(image, {change});
        EXPECT_EQ(hash(*Delta::between(image, next)->apply()), hash(*next))
            << change.ShortDebugString();
        EXPECT_NE(hash(*next), hash(*image)) << change.ShortDebugString();
    }
}

TEST(SecurityRecords, InvalidRecordsAreRejected) {
    const auto nan = std::numeric_limits<double>::quiet_NaN();
    for (const auto& r : {scram_record("", Hash::sha256, credential), token_record("", token),
                          acl_record(acl("")), quota_record(Quota::producer_byte_rate, {}, 1),
                          quota_record(Quota::producer_byte_rate, ann, nan),
                          quota_record(Quota::producer_byte_rate, ann, 0)})
        EXPECT_TRUE(absl::IsInvalidArgument(Delta{Image::empty()}.replay(r)))
            << r.ShortDebugString();
}

TEST(SecurityRecords, RecordsOfANewerVersionAreNotTreatedAsCorrupt) {
    auto credential_record = scram_record("ann", Hash::sha256, credential);
    credential_record.mutable_scram_credential()->set_mechanism(3);
    auto operation = acl_record(acl("a"));
    operation.mutable_acl()->set_operation(256 + 3);
    auto quota = quota_record(Quota::producer_byte_rate, ann, 1);
    quota.mutable_client_quota()->set_name("new_rate");
    for (const auto& r : {credential_record, operation, quota})
        EXPECT_TRUE(absl::IsFailedPrecondition(Delta{Image::empty()}.replay(r)))
            << r.ShortDebugString();
}

// The bytes are those written by the first version that had these records.
TEST(SecurityRecords, StoredRecordsKeepTheirMeaning) {
    const std::pair<std::string, v1::Record> stored[] = {
        {"62240a03616e6e10011a1b0a0473616c741204006b65791a0a736572766572206b6579208020",
         scram_record("ann", Hash::sha256, credential)},
        {"62070a03616e6e1002", scram_record("ann", Hash::sha512, std::nullopt)},
        {"6a1d080212066f726465727318032208557365723a616e6e2a012a30033803",
         acl_record(acl("orders"))},
        {"6a1f080212066f726465727318032208557365723a616e6e2a012a300338034001",
         acl_record(acl("orders"), true)},
        {"72240a0012036170702212726571756573745f70657263656e74616765290000000000000440",
         quota_record(Quota::request_percentage, default_user, 2.5)},
        {"7a2c0a02696412260a08557365723a616e6e1206557365723aff1a08557365723a62656e2001280230ac023a0"
         "164",
         token_record("id", token)},
        {"7a040a026964", token_record("id", std::nullopt)}};
    for (const auto& [hex, record] : stored) {
        v1::Record read;
        ASSERT_TRUE(read.ParseFromString(absl::HexStringToBytes(hex)));
        EXPECT_EQ(read.DebugString(), record.DebugString());
    }
}

}  // namespace
}  // namespace metadata
