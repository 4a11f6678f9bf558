#include "controller/quorum/known_topics.h"

#include <gtest/gtest.h>

#include "common/metadata/features.h"
#include "controller/quorum/testing.h"

namespace quorum {
namespace {

/// A log whose only entry, possibly uncommitted, holds these records.
LogStore::Opened log_with(storage::Store& store, const std::vector<metadata::v1::Record>& records) {
    metadata::v1::Entry entry;
    for (const auto& r : records) *entry.add_records() = r;
    auto opened = open_log(store);
    CHECK(opened.ok()) << opened.status();
    raft::Write write;
    write.state = {.term = 1};
    write.from = 1;
    write.entries = {{1, raft::EntryKind::data, entry.SerializeAsString()}};
    CHECK(opened->log->write(write, {}).ok());
    opened = open_log(store);
    CHECK(opened.ok()) << opened.status();
    return *std::move(opened);
}

TEST(KnownTopics, IncludeTopicsInTheLog) {
    storage::MemoryStore store;
    const auto topics = known_topics(log_with(store, {metadata::topic_record("a", {1, 5})}));
    ASSERT_TRUE(topics.ok()) << topics.status();
    EXPECT_TRUE(topics->contains({1, 5}));
}

TEST(KnownTopics, ALogOfANewerVersionIsRefusedBeforeTheNodeCampaigns) {
    storage::MemoryStore store;
    const auto level = static_cast<int16_t>(
        metadata::supported_features().at(metadata::kMetadataVersion).most + 1);
    const auto topics = known_topics(
        log_with(store, {metadata::feature_record(metadata::kMetadataVersion, level)}));
    EXPECT_TRUE(absl::IsFailedPrecondition(topics.status())) << topics.status();
    EXPECT_NE(base::message(topics.status())
                  .find("the cluster has metadata.version " + std::to_string(level)),
              std::string::npos);
}

}  // namespace
}  // namespace quorum
