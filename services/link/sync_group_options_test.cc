#include "services/link/sync_group_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/metadata/records.h"
#include "services/link/sync_fixture.h"

namespace links {
namespace {

class GroupOptionSyncTest : public testing::Test, protected SyncFixture {
  protected:
    void describe(const std::string& name, const std::string& value,
                  config::ConfigSource origin = config::ConfigSource::dynamic_group) {
        source.push_back(
            {.name = name, .value = value, .config_source = static_cast<int8_t>(origin)});
    }
    std::vector<std::string> changes() {
        std::vector<std::string> out;
        const controller::State state = cluster.state();
        for (const auto& change : group_option_changes(state.configs(), "g", source, left_out))
            out.push_back(change.name + "=" + change.value.value_or(""));
        return out;
    }

    SourceConfigs source;
    Notes left_out;
};

TEST_F(GroupOptionSyncTest, SetsTheGroupsOwnOptionsOnce) {
    describe("share.isolation.level", "read_committed");
    describe("share.auto.offset.reset", "latest");
    describe("share.delivery.count.limit", "7", config::ConfigSource::static_broker);
    EXPECT_THAT(changes(), testing::ElementsAre("share.isolation.level=read_committed",
                                                "share.auto.offset.reset=latest"));
    cluster.replay({metadata::group_config_record("g", "share.isolation.level", "read_committed"),
                    metadata::group_config_record("g", "share.auto.offset.reset", "earliest"),
                    metadata::group_config_record("g", "share.delivery.count.limit", "3")});
    EXPECT_THAT(changes(), testing::ElementsAre("share.auto.offset.reset=latest"));
}

TEST_F(GroupOptionSyncTest, AnOptionThatIsRejectedHereDoesNotDropTheOthers) {
    describe("vendor.option", "1");
    describe("consumer.session.timeout.ms", "900000");
    describe("share.auto.offset.reset", "earliest");
    EXPECT_THAT(changes(), testing::ElementsAre("share.auto.offset.reset=earliest"));
    EXPECT_THAT(left_out.text(), testing::HasSubstr("vendor.option"));
    EXPECT_THAT(left_out.text(), testing::HasSubstr("group.consumer.max.session.timeout.ms"));
}

}  // namespace
}  // namespace links
