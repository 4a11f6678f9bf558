#include "common/config/group_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/view.h"

namespace config {
namespace {

/// The group "g" has `own`.
class GroupSettingsTest : public testing::Test, public DynamicConfigs {
  public:
    const Configs& topic_configs(std::string_view) const override { return none; }
    const Configs& group_configs(std::string_view id) const override {
        return id == "g" ? own : none;
    }
    const Configs& broker_configs(base::BrokerId) const override { return none; }
    const Configs& cluster_configs() const override { return none; }
    const SharedConfigs* shared_configs() const override { return nullptr; }
    size_t broker_count() const override { return 1; }
    bool balances_by_default() const override { return true; }
    bool keeps_deleted_topics_by_default() const override { return true; }

    Configs none, own, of_broker;
    ConfigView view{*this, base::BrokerId{0}, of_broker};
};

TEST_F(GroupSettingsTest, TheDefaultsAreThoseOfTheTables) {
    EXPECT_EQ(consumer_group_settings(view, "g"), ConsumerGroupSettings{});
    EXPECT_EQ(share_group_settings(view, "g"), ShareGroupSettings{});
}

TEST_F(GroupSettingsTest, AGroupOverridesTheBrokerWithinItsLimits) {
    of_broker = {{"group.consumer.session.timeout.ms", "9000"},
                 {"group.share.max.delivery.count.limit", "7"}};
    own = {{"consumer.session.timeout.ms", "50000"}, {"share.delivery.count.limit", "10"}};
    EXPECT_EQ(consumer_group_settings(view, "g").membership.session_timeout_ms, 50'000);
    EXPECT_EQ(consumer_group_settings(view, "other").membership.session_timeout_ms, 9000);
    EXPECT_EQ(share_group_settings(view, "g").delivery_count_limit, 7);
}

TEST_F(GroupSettingsTest, HeartbeatsComeWithinTheSession) {
    of_broker = {{"group.consumer.session.timeout.ms", "3000"}};
    EXPECT_EQ(consumer_group_settings(view, "g").membership.heartbeat_interval_ms, 1000);
}

TEST_F(GroupSettingsTest, ReadsAssignorsAndThePolicyAsKafkaSpellsThem) {
    of_broker = {{"group.consumer.migration.policy", "UPGRADE"},
                 {"group.consumer.assignors",
                  "com.example.Own,org.apache.kafka.coordinator.group.assignor.RangeAssignor"}};
    const auto settings = consumer_group_settings(view, "g");
    EXPECT_THAT(settings.assignors, testing::ElementsAre("range"));
    EXPECT_TRUE(settings.may_upgrade);
    EXPECT_FALSE(settings.may_downgrade);
}

TEST_F(GroupSettingsTest, ReadsDurations) {
    const std::string option = "share.auto.offset.reset";
    own = {{option, "by_duration:P1DT2H3M4.5S"}};
    EXPECT_EQ(share_group_settings(view, "g").offset_reset,
              (OffsetReset{OffsetReset::Kind::by_duration, 93'784'500}));
    for (const char* bad : {"none", "by_duration:", "by_duration:P", "by_duration:P1DT",
                            "by_duration:-PT1H", "by_duration:1h"})
        EXPECT_FALSE(check_group_config(view, option, bad).ok()) << bad;
}

TEST_F(GroupSettingsTest, AValueOutsideTheLimitsNamesTheLimit) {
    const std::string option = "share.record.lock.duration.ms";
    EXPECT_EQ(base::message(check_group_config(view, option, "2000")),
              option + "=2000: must be at least 15000 (group.share.min.record.lock.duration.ms)");
    EXPECT_FALSE(check_group_config(view, option, "60001").ok());
    of_broker = {{"group.share.min.record.lock.duration.ms", "1000"}};
    EXPECT_TRUE(check_group_config(view, option, "2000").ok());
}

}  // namespace
}  // namespace config
