#include "common/metadata/internal_topics.h"

#include <gtest/gtest.h>

#include "common/config/view.h"

namespace metadata {
namespace {

TEST(InternalTopics, OtherNamesAreOrdinary) {
    for (const char* name : {"orders", "", "__orders", "__consumer_offsets2"}) {
        EXPECT_EQ(&topic_policy(name), &ordinary_topic) << name;
        EXPECT_TRUE(clients_may_write(name)) << name;
    }
}

TEST(InternalTopics, AreProtectedFromClients) {
    for (const char* name :
         {"__consumer_offsets", "__transaction_state", "__moldau_audit", "__share_group_state"}) {
        const auto& policy = topic_policy(name);
        EXPECT_FALSE(clients_may_write(name)) << name;
        EXPECT_FALSE(policy.clients_may_trim) << name;
        EXPECT_FALSE(policy.clients_may_manage) << name;
        EXPECT_TRUE(policy.listed_as_internal) << name;
        EXPECT_EQ(written_by_audit_trail(name), name == audit_topic) << name;
    }
}

TEST(InternalTopics, NameOnlyOptionsThatExist) {
    const config::Configs defaults;
    const config::ConfigView view(defaults);
    const auto expect_positive = [&view](std::string_view option) {
        if (option.empty()) return;
        EXPECT_GT(view.broker_int(option), 0) << option;
    };
    for (const auto& topic : internal_topics) {
        expect_positive(topic.partitions_option);
        expect_positive(topic.replication_factor_option);
        for (const auto& entry : topic.configs) expect_positive(entry.option);
    }
}

}  // namespace
}  // namespace metadata
