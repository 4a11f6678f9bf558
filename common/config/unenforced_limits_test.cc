#include "common/config/unenforced_limits.h"

#include <gmock/gmock.h>

#include "common/config/broker_options.h"
#include "common/config/server_properties.h"
#include "common/config/topic_options.h"

namespace config {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> start_warnings(std::string file,
                                        std::vector<std::pair<std::string, std::string>> set = {}) {
    const auto properties = read_server_properties({"file", std::move(file), {}, std::move(set)});
    if (!properties.ok()) return {base::message(properties.status())};
    std::vector<std::string> out;
    for (const auto& limit : properties->unenforced) out.push_back(limit.key + ": " + limit.why);
    return out;
}

TEST(UnenforcedLimits, TheStartNamesEachWithItsReason) {
    EXPECT_THAT(
        start_warnings("queued.max.requests=10\nquota.producer.default=1000\nssl.provider=FIPS\n"
                       "group.share.max.siz=5\nzookeeper.connect=x\nsocket.send.buffer.bytes=1"),
        ElementsAre("queued.max.requests: a connection may have 128 requests in flight",
                    "quota.producer.default: quotas are set at run time, by kafka-configs or "
                    "moldau quota set",
                    "ssl.provider: OpenSSL speaks TLS here",
                    "group.share.max.siz: there is no such option; did you mean "
                    "group.share.max.size?"));
}

TEST(UnenforcedLimits, OnlyTheValueThatAppliesCounts) {
    EXPECT_THAT(start_warnings("queued.max.requests=10", {{"queued.max.requests", "500"}}),
                IsEmpty());
}

TEST(UnenforcedLimits, DefaultsRestrictNothing) {
    for (const auto* table : {&broker_options(), &idle_options(), &topic_options()})
        for (const auto& option : table->all())
            EXPECT_EQ(why_unenforced(option.name, option.fallback.value_or("")), std::nullopt)
                << option.name;
}

TEST(UnenforcedLimits, SomeOptionsAreEnforcedWithMostValues) {
    struct Case {
        const char *option, *enforced, *unenforced;
    };
    for (const auto& [option, enforced, unenforced] : {
             Case{"group.coordinator.rebalance.protocols", "CLASSIC, share", "consumer"},
             Case{"group.consumer.assignors", "org.example.Own,range", "org.example.Own"},
             Case{"max.connections.per.ip.overrides", "10.0.0.7:5,[::1]:9", "10.0.0.7:5,web:9"},
             Case{"log.cleaner.threads", "2", "0"},
         }) {
        EXPECT_EQ(why_unenforced(option, enforced), std::nullopt) << option;
        EXPECT_NE(why_unenforced(option, unenforced), std::nullopt) << option;
    }
}

TEST(UnenforcedLimits, TlsIsRestrictedOnlyAtTheStart) {
    EXPECT_EQ(why_unenforced("ssl.enabled.protocols", "TLSv1.3"), std::nullopt);
    EXPECT_NE(why_unenforced_at_run_time("ssl.enabled.protocols", "TLSv1.3"), std::nullopt);
}

// 0.1.0 and 0.2.0 accept any value.
TEST(UnenforcedLimits, AShareGroupMayBeLargerThanInKafka) {
    EXPECT_THAT(start_warnings("group.share.max.size=5000"), IsEmpty());
}

}  // namespace
}  // namespace config
