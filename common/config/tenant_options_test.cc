#include "common/config/tenant_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/broker_options.h"
#include "common/config/option_rules.h"

namespace config {
namespace {

bool limit_allows(std::string_view limit, const std::string& value) {
    const auto parsed = parse_config_limits(limit);
    EXPECT_TRUE(parsed.ok()) << parsed.status();
    return parsed.ok() && parsed->at(0).allows(value);
}

std::string tenant_option_error(const char* name, std::string_view value) {
    return base::message(check_value(*broker_options().find(name), value));
}

TEST(ConfigLimit, ARangeIncludesItsEnds) {
    EXPECT_FALSE(limit_allows("segment.ms=1000..2000", "999"));
    EXPECT_TRUE(limit_allows("segment.ms=1000..2000", "1000"));
    EXPECT_TRUE(limit_allows("segment.ms = 1000 .. 2000", "2000"));
    EXPECT_FALSE(limit_allows("segment.ms=1000..2000", "2001"));
    EXPECT_TRUE(limit_allows("segment.ms=1000..", "9223372036854775807"));
    EXPECT_TRUE(limit_allows("min.cleanable.dirty.ratio=0.1..0.9", "0.5"));
    EXPECT_FALSE(limit_allows("min.cleanable.dirty.ratio=0.1..0.9", "0.01"));
}

TEST(ConfigLimit, AnUnlimitedRetentionIsTheLongest) {
    EXPECT_FALSE(limit_allows("retention.ms=..1000", "-1"));
    EXPECT_FALSE(limit_allows("retention.bytes=..1000", "-2"));
    EXPECT_TRUE(limit_allows("retention.ms=1000..", "-1"));
    EXPECT_TRUE(limit_allows("retention.ms=1000..-1", "5000"));
}

TEST(ConfigLimit, EachItemOfAListMustBeAChoice) {
    EXPECT_TRUE(limit_allows("cleanup.policy=delete|compact", "compact,delete"));
    EXPECT_FALSE(limit_allows("cleanup.policy=delete", "compact,delete"));
    EXPECT_FALSE(limit_allows("cleanup.policy=delete", "")) << "that would keep records forever";
    EXPECT_TRUE(limit_allows("write.caching=FALSE", "false"));
    EXPECT_FALSE(limit_allows("write.caching=false", "true"));
    EXPECT_TRUE(limit_allows("min.insync.replicas=2|3", "3"));
}

TEST(TenantOptions, MistakesInLimitsAreNamed) {
    using testing::HasSubstr;
    const auto error = [](const char* text) {
        return tenant_option_error(topic_config_limits, text);
    };
    EXPECT_EQ(error(""), "");
    EXPECT_THAT(error("retension.ms=..5"), HasSubstr("did you mean retention.ms?"));
    EXPECT_THAT(error("retention.ms=..7d"), HasSubstr("7d"));
    EXPECT_THAT(error("retention.ms=9..5"), HasSubstr("allows no value"));
    EXPECT_THAT(error("cleanup.policy=delete,compact"), HasSubstr("compact is neither"));
    EXPECT_THAT(error("retention.ms=..5,retention.ms=7.."), HasSubstr("has two entries"));
    EXPECT_THAT(error("write.caching=a..b"), HasSubstr("a..b"));
}

TEST(TenantOptions, OverridesTakeTheNamesOfCertificates) {
    const auto overrides = parse_partition_overrides("User:CN=ann,O=shop:500; User:bob:0;");
    ASSERT_TRUE(overrides.ok()) << overrides.status();
    EXPECT_EQ(*overrides,
              (std::map<std::string, int64_t>{{"User:CN=ann,O=shop", 500}, {"User:bob", 0}}));
    for (const char* wrong :
         {"ann:5", "User:ann", "User:5", "User:ann:-1", "User:a:1,User:b:2", "User:*:5"})
        EXPECT_NE(tenant_option_error(user_partition_overrides, wrong), "") << wrong;
}

}  // namespace
}  // namespace config
