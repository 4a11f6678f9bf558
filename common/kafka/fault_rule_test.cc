#include "common/kafka/fault_rule.h"

#include <gmock/gmock.h>

namespace kafka {
namespace {

using testing::HasSubstr;

std::string rejection_of(std::string_view text) {
    return base::message(parse_fault_rule(text).status());
}

TEST(FaultRuleTest, HitsOnlyTheFirstMatchByDefault) {
    const auto rule = parse_fault_rule("close after produce");
    ASSERT_TRUE(rule.ok()) << rule.status();
    EXPECT_EQ(rule->moment, FaultRule::Moment::after);
    EXPECT_TRUE(rule->matches(ApiKey::produce, 2, "billing"));
    EXPECT_FALSE(rule->matches(ApiKey::fetch, 2, "billing"));
    EXPECT_TRUE(rule->hits(1));
    EXPECT_FALSE(rule->hits(2));
}

TEST(FaultRuleTest, FailsTheSchemaRegistryAndNoKafkaRequest) {
    const auto rule = parse_fault_rule("fail 503 before SchemaRegistry times=all");
    ASSERT_TRUE(rule.ok()) << rule.status();
    EXPECT_EQ(rule->registry_status, 503);
    EXPECT_FALSE(rule->matches(ApiKey::produce, 0, "billing"));
    for (const char* text :
         {"fail 404 before SchemaRegistry", "fail 500 after SchemaRegistry",
          "hold before SchemaRegistry", "fail 500 before SchemaRegistry topic=t"})
        EXPECT_THAT(rejection_of(text), HasSubstr("the schema registry can only"));
}

TEST(FaultRuleTest, CountsFromTheNthMatch) {
    const auto twice = parse_fault_rule("delay 1.5s before any nth=3 times=2");
    EXPECT_EQ(twice->delay_ms, 1500);
    EXPECT_FALSE(twice->hits(2));
    EXPECT_TRUE(twice->hits(3));
    EXPECT_TRUE(twice->hits(4));
    EXPECT_TRUE(twice->is_spent(5));
    EXPECT_TRUE(parse_fault_rule("hold before any times=all")->hits(1'000'000));
}

TEST(FaultRuleTest, SparesMoldausCommandsUnlessItNamesThem) {
    EXPECT_FALSE(parse_fault_rule("close before any")->matches(ApiKey::metadata, 0, "moldau-cli"));
    const auto named = parse_fault_rule("close before any client=moldau-cli broker=1");
    EXPECT_TRUE(named->matches(ApiKey::metadata, 1, "moldau-cli"));
    EXPECT_FALSE(named->matches(ApiKey::metadata, 0, "moldau-cli"));
    EXPECT_FALSE(named->matches(ApiKey::metadata, 1, "billing"));
}

TEST(FaultRuleTest, NeedsAllItsConditions) {
    const auto rule = parse_fault_rule("hold after any topic=a group=g transactional-id=t=1");
    EXPECT_TRUE(rule->matches({{"b", "a"}, "g", "t=1"}));
    EXPECT_FALSE(rule->matches({{"b"}, "g", "t=1"}));
    EXPECT_FALSE(rule->matches({{"a"}, "h", "t=1"}));
    EXPECT_FALSE(rule->matches({{"a"}, "g", std::nullopt}));
}

TEST(FaultRuleTest, AnErrorMustBeTrueAtItsMoment) {
    EXPECT_EQ(parse_fault_rule("fail not_enough_replicas before Produce")->error,
              ErrorCode::not_enough_replicas);
    EXPECT_THAT(rejection_of("fail NOT_ENOUGH_REPLICAS after Produce"),
                HasSubstr("these errors are: NOT_ENOUGH_REPLICAS_AFTER_APPEND, "));
    EXPECT_THAT(rejection_of("fail NOT_ENOUGH_REPLICAS_AFTER_APPEND before Produce"),
                HasSubstr("is not possible before Produce"));
    EXPECT_THAT(rejection_of("fail NOT_COORDINATOR after EndTxn,Produce"),
                HasSubstr("is not possible after Produce"));
    EXPECT_THAT(rejection_of("fail NOT_COORDINATOR before Fetch"), HasSubstr("use close, delay"));
    EXPECT_THAT(rejection_of("fail NOT_COORDINATOR before any"), HasSubstr("needs an API"));
}

TEST(FaultRuleTest, NamesWhatIsWrong) {
    EXPECT_THAT(rejection_of(""), HasSubstr("expected `close`"));
    EXPECT_THAT(rejection_of("delay before Produce"),
                HasSubstr("such as `delay 2s`, not `before`"));
    EXPECT_THAT(rejection_of("close Produce"), HasSubstr("`before` or `after`"));
    EXPECT_THAT(rejection_of("close before Prodcue"), HasSubstr("not `Prodcue`"));
    EXPECT_THAT(rejection_of("close before Fetch topic=a"), HasSubstr("topic= can't match Fetch"));
    EXPECT_THAT(rejection_of("close before any times=0"), HasSubstr("a number from 1 on"));
    EXPECT_THAT(rejection_of("close before any times=all times=2"), HasSubstr("given twice"));
    EXPECT_THAT(rejection_of("close before any topic"), HasSubstr("with a value"));
    EXPECT_THAT(rejection_of("close before any topic=a\n1"), HasSubstr("one line"));
}

}  // namespace
}  // namespace kafka
