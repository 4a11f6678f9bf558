#include "common/config/options_doc.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "common/base/source_tree.h"
#include "common/config/broker_options.h"
#include "common/config/group_options.h"
#include "common/config/topic_options.h"

namespace config {
namespace {

TEST(OptionsDoc, IsWhatTheTablesSay) {
    std::ifstream file(base::source_tree("docs/options.md"));
    std::stringstream kept;
    kept << file.rdbuf();
    EXPECT_EQ(kept.str(), options_markdown())
        << "renew it: build/release/moldau config docs > docs/options.md";
}

TEST(OptionsDoc, EverySynonymIsABrokerOption) {
    for (const auto* table : {&topic_options(), &broker_options(), &group_options()})
        for (const auto& o : table->all()) {
            EXPECT_FALSE(o.doc.empty()) << o.name;
            for (const auto& s : o.synonyms) {
                const auto* other = broker_options().find(s.name);
                ASSERT_NE(other, nullptr) << o.name << " ← " << s.name;
                EXPECT_EQ(other->choices, o.choices) << o.name;
            }
        }
}

TEST(OptionsDoc, NoOptionIsForeignToo) {
    for (const auto& row : {"ssl.engine.factory.class", "security.providers", "ssl.client.auht"})
        EXPECT_EQ(foreign_key(row).answer, Foreign::Answer::refused) << row;
    for (const auto& row : {"zookeeper.connect", "metric.reporters", "replica.fetch.max.bytes",
                            "producer.purgatory.purge.interval.requests", "group.share.assignors"})
        EXPECT_EQ(foreign_key(row).answer, Foreign::Answer::ignored) << row;
    EXPECT_EQ(foreign_key("num.partition").answer, Foreign::Answer::unknown);
    EXPECT_EQ(foreign_key("log.cleaner.thread").answer, Foreign::Answer::refused);
    EXPECT_EQ(foreign_key("log.cleaner.thread").meant, "log.cleaner.threads");
    for (const auto& o : idle_options().all()) {
        EXPECT_NE(foreign_key(o.name).answer, Foreign::Answer::unknown) << o.name;
        EXPECT_EQ(broker_options().find(o.name), nullptr) << o.name;
    }
}

}  // namespace
}  // namespace config
