#include "controller/service/access_events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string> texts(const Events& events) {
    std::vector<std::string> out;
    for (const auto& event : events) out.push_back(event.text);
    return out;
}

TEST(AccessEvents, DescribeCredentialsWithoutTheirSecrets) {
    TestCluster cluster{1};
    const identity::ScramCredential credential{
        .salt = "salt", .stored_key = "stored", .server_key = "server", .iterations = 4096};
    const auto set = metadata::scram_record("ann", identity::Hash::sha256, credential);
    EXPECT_THAT(texts(access_events({set}, *cluster.image(), "requested by User:admin from ::1")),
                ElementsAre("[user ann] SCRAM-SHA-256 credential created: requested by User:admin "
                            "from ::1"));
    cluster.replay({set});
    const auto other = metadata::scram_record("ann", identity::Hash::sha512, credential);
    const auto deleted = metadata::scram_record("ann", identity::Hash::sha256, std::nullopt);
    EXPECT_THAT(texts(access_events({set, other, deleted}, *cluster.image(), {})),
                ElementsAre("[user ann] SCRAM-SHA-256 credential changed",
                            "[user ann] SCRAM-SHA-512 credential created",
                            "[user ann] SCRAM-SHA-256 credential deleted"));
}

TEST(AccessEvents, DescribeDelegationTokens) {
    TestCluster cluster{1};
    const auto set = metadata::token_record("id", metadata::DelegationToken{.owner = "User:ann"});
    EXPECT_THAT(
        texts(access_events({set}, *cluster.image(), "requested by User:ann from ::1")),
        ElementsAre("[delegation token id] created for User:ann: requested by User:ann from "
                    "::1"));
    cluster.replay({set});
    EXPECT_THAT(texts(access_events({set, metadata::token_record("id", std::nullopt)},
                                    *cluster.image(), "expired")),
                ElementsAre("[delegation token id] changed for User:ann: expired",
                            "[delegation token id] deleted: expired"));
}

TEST(AccessEvents, DescribeAclsInKafkasFormat) {
    const rights::Acl acl{{rights::ResourceType::topic, "orders", rights::PatternType::literal},
                          "User:ann",
                          "*",
                          rights::Operation::write,
                          rights::Permission::allow};
    const std::string description =
        "(principal=User:ann, host=*, operation=WRITE, permissionType=ALLOW) for "
        "ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)";
    EXPECT_THAT(texts(access_events({metadata::acl_record(acl), metadata::acl_record(acl, true)},
                                    *metadata::Image::empty(), {})),
                ElementsAre("ACL created: " + description, "ACL deleted: " + description));
}

TEST(AccessEvents, NameTheQuotasEntity) {
    using rights::Quota;
    const auto text_for = [](const rights::QuotaEntity& entity, std::optional<double> limit) {
        return texts(
                   access_events({metadata::quota_record(Quota::producer_byte_rate, entity, limit)},
                                 *metadata::Image::empty(), {}))
            .at(0);
    };
    EXPECT_EQ(text_for({.user = "ann", .client_id = "app", .ip = std::nullopt}, 1'000'000),
              "[user ann, client-id app] quota producer_byte_rate set to 1000000");
    EXPECT_EQ(text_for({.user = "", .client_id = std::nullopt, .ip = std::nullopt}, std::nullopt),
              "[user <default>] quota producer_byte_rate removed");
}

TEST(AccessEvents, KeepToOneLine) {
    const auto record = metadata::scram_record("a\nb", identity::Hash::sha256, std::nullopt);
    EXPECT_THAT(texts(access_events({record}, *metadata::Image::empty(), {})).at(0),
                Not(HasSubstr("\n")));
    EXPECT_THAT(requested_by({.principal = "User:a\nb", .client_id = {}, .host = "::1"}),
                Not(HasSubstr("\n")));
    EXPECT_EQ(requested_by({}), "");
}

}  // namespace
}  // namespace controller
