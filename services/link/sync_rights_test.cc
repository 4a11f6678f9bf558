#include "services/link/sync_rights.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "services/link/sync_fixture.h"

namespace links {
namespace {

class RightsSyncTest : public testing::Test, protected SyncFixture {
  protected:
    static constexpr auto rate = rights::Quota::producer_byte_rate;

    static rights::Acl acl(const std::string& user,
                           rights::Permission permission = rights::Permission::allow) {
        return {{rights::ResourceType::topic, "orders"},
                "User:" + user,
                "*",
                rights::Operation::read,
                permission};
    }
    void store(const rights::Acl& acl, bool by_link) {
        cluster.replay({metadata::acl_record(acl)});
        if (by_link) cluster.replay({metadata::link_acl_record("old", acl, true)});
    }
    void store(const rights::QuotaEntity& entity, double value, bool by_link) {
        cluster.replay({metadata::quota_record(rate, entity, value)});
        if (by_link) cluster.replay({metadata::link_quota_record("old", rate, entity, true)});
    }
    std::vector<std::string> changes(const std::set<rights::Acl>& source) {
        std::vector<std::string> out;
        for (const auto& request : acl_changes(image(), link(), source, errors)) {
            for (const auto& row : request.added_acls) out.push_back("+" + row.principal);
            for (const auto& row : request.removed_acls) out.push_back("-" + row.principal);
        }
        return out;
    }

    Notes errors;
};

TEST_F(RightsSyncTest, RemovesOnlyTheAclsThatTheLinkCreated) {
    store(acl("ours"), false);
    store(acl("both"), false);
    store(acl("copied"), true);
    store(acl("revoked"), true);
    EXPECT_THAT(changes({acl("both"), acl("copied"), acl("new")}),
                testing::ElementsAre("+User:new", "-User:revoked"));
}

TEST_F(RightsSyncTest, NoStepBetweenTwoSetsOfAclsAllowsMoreThanEither) {
    constexpr auto deny = rights::Permission::deny;
    store(acl("old-allow"), true);
    store(acl("old-deny", deny), true);
    EXPECT_THAT(changes({acl("new-allow"), acl("new-deny", deny)}),
                testing::ElementsAre("+User:new-deny", "+User:new-allow", "-User:old-allow",
                                     "-User:old-deny"));
}

TEST_F(RightsSyncTest, LeavesAnAclOfAnUnknownTypeForTheControllerToReject) {
    rights::Acl foreign = acl("ann");
    foreign.pattern.type = static_cast<rights::ResourceType>(77);
    EXPECT_THAT(changes({foreign}), testing::ElementsAre("+User:ann"));
}

TEST_F(RightsSyncTest, WithholdsTheAllowsThatAnInvalidDenyCouldHaveLimited) {
    rights::Acl denial = acl("denied", rights::Permission::deny);
    denial.host = "10.0.0.0/255.0.0.0";
    rights::Acl for_group = acl("member");
    for_group.pattern.type = rights::ResourceType::group;
    store(acl("revoked"), true);
    EXPECT_THAT(changes({denial, acl("reader"), for_group}),
                testing::ElementsAre("+User:denied", "+User:member", "-User:revoked"));
    EXPECT_THAT(errors.text(), testing::HasSubstr("User:denied"));
}

TEST_F(RightsSyncTest, ADenyOfAnUnknownOperationWithholdsNothing) {
    rights::Acl denial = acl("denied", rights::Permission::deny);
    denial.operation = static_cast<rights::Operation>(77);
    EXPECT_THAT(changes({denial, acl("reader")}), testing::Contains("+User:reader"));
    EXPECT_TRUE(errors.empty());
}

TEST_F(RightsSyncTest, OnlyChangesThatTheMetadataHasCountAsApplied) {
    store(acl("revoked"), true);
    const auto requests = acl_changes(image(), link(), {acl("stored"), acl("rejected")}, errors);
    ASSERT_EQ(requests.size(), 2U);
    store(acl("stored"), true);
    const auto added = applied_rights(image(), link(), requests.front()).added_acls;
    ASSERT_EQ(added.size(), 1U);
    EXPECT_EQ(added.front().principal, "User:stored");
    EXPECT_TRUE(applied_rights(image(), link(), requests.back()).removed_acls.empty());

    store({.user = "ann"}, 1, true);
    using Quota = kafka::SyncLinkRequest::Quota;
    const Quota stored{{{"user", "ann"}}, "producer_byte_rate", 1, false};
    const Quota raised{stored.entity, stored.key, 2, false};
    const Quota removed{stored.entity, stored.key, 0, true};
    EXPECT_EQ(applied_rights(image(), link(), {.quotas = {raised, stored, removed}}).quotas,
              std::vector{stored});
}

TEST_F(RightsSyncTest, AfterAReversalNamesTheAclsThatOnlyThisClusterHas) {
    store(acl("both"), false);
    store(acl("revoked"), false);
    const base::TopicId topic = add_copy("orders", 1);
    Notes notes;
    note_leftover_acls(image(), link(), {acl("both")}, notes);
    EXPECT_TRUE(notes.empty());
    cluster.replay(
        {metadata::copied_partition_record(topic, 0, {.reversal_epoch = 1, .reversal_offset = 0})});
    note_leftover_acls(image(), link(), {acl("both")}, notes);
    EXPECT_THAT(notes.text(), testing::EndsWith(": User:revoked on orders"));
}

TEST_F(RightsSyncTest, ChangesAndRemovesOnlyTheQuotasThatTheLinkCreated) {
    store({.user = "ours"}, 1, false);
    store({.user = "changed"}, 1, true);
    store({.user = "same"}, 2, true);
    store({.user = "", .client_id = "gone"}, 1, true);
    std::vector<kafka::DescribeClientQuotasResponse::EntryData> source;
    for (const char* user : {"ours", "changed", "same"})
        source.push_back({{{"user", user}}, {{"producer_byte_rate", 2}}});
    source.push_back({{{"user", "ann"}}, {{"vendor_rate", 2}}});
    Notes left_out;
    const auto requests = quota_changes(image(), link(), source, left_out);
    using Quota = kafka::SyncLinkRequest::Quota;
    ASSERT_EQ(requests.size(), 1U);
    EXPECT_EQ(
        requests.front().quotas,
        (std::vector<Quota>{
            {{{"user", "changed"}}, "producer_byte_rate", 2, false},
            {{{"user", std::nullopt}, {"client-id", "gone"}}, "producer_byte_rate", 0, true}}));
    EXPECT_THAT(left_out.text(), testing::HasSubstr("kept: producer_byte_rate of user=ours"));
    EXPECT_THAT(left_out.text(), testing::HasSubstr("left out: vendor_rate of user=ann"));
}

TEST_F(RightsSyncTest, TheAclsOfAPromotedTopicNoLongerFollow) {
    add_copy("orders", 1, {.state = base::CopyState::writable});
    add_copy("later", 1);
    store(acl("revoked"), true);
    const auto on_all = [](rights::Acl one, rights::Operation operation) {
        one.pattern.name = "*";
        one.operation = operation;
        return one;
    };
    constexpr auto deny = rights::Permission::deny;
    const rights::Acl reader = on_all(acl("reader"), rights::Operation::read);
    Notes left_out;
    EXPECT_THAT(changes(followed_acls(image(), link(), {reader}, left_out)),
                testing::ElementsAre("+User:reader"));
    EXPECT_THAT(left_out.text(), testing::HasSubstr("User:revoked"));
    const std::set source{reader, acl("reader", deny),
                          on_all(acl("fenced", deny), rights::Operation::write),
                          on_all(acl("banned", deny), rights::Operation::read)};
    EXPECT_THAT(changes(followed_acls(image(), link(), source, left_out)),
                testing::ElementsAre("+User:banned"));
}

}  // namespace
}  // namespace links
