#include "services/link/copy_rules.h"

#include <gtest/gtest.h>

#include "services/link/sync_fixture.h"

namespace links {
namespace {

class CopyRulesTest : public testing::Test, protected SyncFixture {
  protected:
    CopyRules rules_of(const std::string& topic, base::PartitionIndex index = 0) const {
        const config::Configs file;
        return copy_rules(settings, *image().topic(topic), index,
                          config::ConfigView(image(), base::BrokerId{0}, file));
    }

    config::LinkSettings settings;
};

TEST_F(CopyRulesTest, TablesAndLaterPartitionsAreCopiedWhole) {
    settings.start_timestamp = 5000;
    add_copy("clicks", 2, {.first_later_partition = 1});
    add_copy("table", 1, {}, {{"cleanup.policy", "compact"}});
    EXPECT_EQ(rules_of("clicks", 0).start_timestamp, 5000);
    EXPECT_EQ(rules_of("clicks", 1).start_timestamp, config::LinkSettings::earliest);
    EXPECT_EQ(rules_of("table").start_timestamp, config::LinkSettings::earliest);
    settings.skip_missed_records = true;
    EXPECT_EQ(rules_of("table").start_timestamp, 5000);
}

TEST_F(CopyRulesTest, AReversedTopicFollowsTheSourcesStartOnlyOnRequest) {
    for (const char* name : {"ledger", "app-repartition"})
        cluster.replay({metadata::copied_partition_record(
            add_copy(name, 1), 0, {.reversal_epoch = 1, .reversal_offset = 5})});
    add_copy("new", 1);
    EXPECT_FALSE(rules_of("ledger").follow_start);
    EXPECT_TRUE(rules_of("app-repartition").follow_start);
    EXPECT_TRUE(rules_of("new").follow_start);
    settings.follow_log_start = true;
    EXPECT_TRUE(rules_of("ledger").follow_start);
}

}  // namespace
}  // namespace links
