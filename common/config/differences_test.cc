#include "common/config/differences.h"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "common/base/source_tree.h"
#include "common/config/broker_options.h"

namespace config {
namespace {

std::string source_text(std::string_view path) {
    const std::ifstream file(base::source_tree(std::string(path)));
    std::stringstream text;
    text << file.rdbuf();
    return text.str();
}

ClientFamily default_family(std::string_view name, std::string_view version) {
    const auto* option = broker_options().find("librdkafka.software.names");
    return client_family(name, version, base::split_list(*option->fallback));
}

TEST(Differences, TheDocumentHasTheTable) {
    EXPECT_NE(source_text("docs/compatibility.md").find(differences_markdown()), std::string::npos)
        << "renew it from: build/release/moldau config differences";
}

TEST(Differences, EachRowNamesATestThatExists) {
    for (const auto& row : difference_rows()) {
        const auto split = row.test.find("::");
        ASSERT_NE(split, std::string_view::npos) << row.name;
        EXPECT_NE(source_text(row.test.substr(0, split)).find(row.test.substr(split + 2)),
                  std::string::npos)
            << row.test;
    }
}

TEST(Differences, LibrdkafkaIsRecognizedUnderItsWrappers) {
    EXPECT_EQ(default_family("librdkafka", "2.0.2"), ClientFamily::librdkafka);
    EXPECT_EQ(default_family("confluent-kafka-go", "2.3.0"), ClientFamily::librdkafka);
    EXPECT_EQ(default_family("my-app", "1.0-librdkafka-2.3"), ClientFamily::librdkafka);
    EXPECT_EQ(default_family("ClickHouse", "v24.1"), ClientFamily::librdkafka);
    for (const auto* name : {"apache-kafka-java", "kgo", "sarama", "kafka-python", "aiokafka", ""})
        EXPECT_EQ(default_family(name, "1.0"), ClientFamily::other) << name;
}

TEST(Differences, TheCommandLineOfTheFirstTwoReleasesIsRecognized) {
    EXPECT_EQ(default_family("moldau-cli", "0.1.0"), ClientFamily::early_cli);
    EXPECT_EQ(default_family("moldau-cli", "0.3.0"), ClientFamily::other);
    EXPECT_EQ(default_family("sarama", "0.1.0"), ClientFamily::other);
    for (const auto& row : difference_rows()) {
        if (!row.id) continue;
        EXPECT_EQ(Differences().applies(*row.id, ClientFamily::early_cli),
                  Differences().applies(*row.id, ClientFamily::other))
            << row.name;
    }
}

TEST(Differences, ApplyOnlyToTheirClients) {
    const Differences all;
    EXPECT_TRUE(all.applies(Difference::refresh_on_lost_leader, ClientFamily::librdkafka));
    EXPECT_FALSE(all.applies(Difference::refresh_on_lost_leader, ClientFamily::moldau));
    EXPECT_FALSE(all.applies(Difference::refresh_on_lost_leader, ClientFamily::other));
    EXPECT_TRUE(all.applies(Difference::order_at_new_leader, ClientFamily::moldau));
    EXPECT_FALSE(all.applies(Difference::order_at_new_leader, ClientFamily::other));
    EXPECT_TRUE(all.applies(Difference::wait_for_election, ClientFamily::other));
    EXPECT_TRUE(all.applies(Difference::forward_after_move, ClientFamily::other));
    EXPECT_FALSE(all.applies(Difference::forward_after_move, ClientFamily::librdkafka));
    EXPECT_FALSE(all.applies(Difference::forward_after_move, ClientFamily::moldau));
}

TEST(Differences, EachNameDisablesOnlyItsDifference) {
    for (const auto& name : switchable_differences()) {
        const Differences remaining(std::vector{name});
        for (const auto& row : difference_rows()) {
            if (!row.id) continue;
            const auto family = row.clients == DifferenceRow::Clients::others
                                    ? ClientFamily::other
                                    : ClientFamily::librdkafka;
            EXPECT_EQ(remaining.applies(*row.id, family), row.name != name) << name;
        }
    }
}

TEST(Differences, OnlySwitchableNamesAreAccepted) {
    const auto& option = *broker_options().find("disabled.differences");
    EXPECT_TRUE(base::parse(option, "wait-for-election, isolated-leader").ok());
    EXPECT_FALSE(base::parse(option, "tombstones-wait").ok());
}

}  // namespace
}  // namespace config
