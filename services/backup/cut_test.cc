#include "services/backup/cut.h"

#include <gmock/gmock.h>

#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "services/backup/partition_copy.h"

namespace backup {
namespace {

/// One broker. Each topic has one partition, which ends at offset 5.
class ChangingTopics : public ::testing::Test, public Cluster {
  public:
    base::Result<metadata::ImagePtr> newest_image() override {
        std::vector records{metadata::cluster_record("cluster"),
                            metadata::broker_record({.id = {0}, .epoch = 1, .fenced = false})};
        for (const auto& [name, topic] : topics) {
            records.push_back(metadata::topic_record(name, {0, topic.id}));
            records.push_back(metadata::partition_record(
                {0, topic.id},
                {.replicas = {{0}}, .isr = {{0}}, .leader = {0}, .leader_epoch = topic.epoch}));
        }
        return metadata::image_of(records, {});
    }
    base::Result<kafka::CutBackupResponse> call(base::BrokerId,
                                                kafka::CutBackupRequest request) override {
        kafka::CutBackupResponse response;
        for (const auto& topic : request.topics) {
            if (auto change = before_read.extract(topic.name)) change.mapped()();
            const bool is_open = topics.contains(topic.name) && now_ >= topics[topic.name].opens_at;
            response.ends.push_back(is_open ? Ends{.end = 5}
                                            : Ends{kafka::ErrorCode::unknown_topic_or_partition});
        }
        return response;
    }
    base::Result<Fetched> fetch(const metadata::Topic&, const metadata::Partition&, base::Offset,
                                Isolation) override {
        return absl::AbortedError("the fetch has failed");
    }
    base::Status sleep(std::chrono::milliseconds time) override {
        now_ += time.count();
        return base::ok();
    }
    base::InstantMs now() override { return now_; }
    base::TimestampMs trusted_time() override { return now_; }
    uint64_t random() override { return 1; }

  protected:
    struct Topic {
        uint64_t id = 0;
        base::LeaderEpoch epoch = 0;
        base::InstantMs opens_at = 0;
    };
    using EndsByName = std::map<std::string, base::Offset>;

    /// Empty if the cut fails.
    EndsByName cut_ends() {
        const auto cut = take_cut(*this, {std::chrono::milliseconds(500)});
        EndsByName out;
        if (cut.ok())
            for (const auto& [id, ends] : cut->ends)
                out[cut->image->topic(id)->name] = ends.at(0).end;
        return out;
    }

    const std::string offsets = "__consumer_offsets";
    std::map<std::string, Topic> topics{{offsets, {1}}, {"events", {2}}};
    std::map<std::string, std::function<void()>> before_read;

  private:
    base::InstantMs now_ = 0;
};

TEST_F(ChangingTopics, ANewTopicIsEmptyOnlyIfNoPositionCanReferToIt) {
    before_read[offsets] = [this] { topics["early"] = {.id = 3, .opens_at = 100}; };
    before_read["events"] = [this] { topics["late"] = {4}; };
    EXPECT_EQ(cut_ends(), (EndsByName{{offsets, 5}, {"events", 5}, {"early", 5}, {"late", 0}}));
}

TEST_F(ChangingTopics, ADeletedTopicIsLeftOut) {
    before_read["events"] = [this] { topics.erase("events"); };
    EXPECT_EQ(cut_ends(), (EndsByName{{offsets, 5}}));
}

TEST_F(ChangingTopics, OtherChangesFailTheCut) {
    const std::map<std::string, std::pair<std::string, Topic>> changes{
        {"elected", {"events", {.id = 2, .epoch = 1}}},
        {"created again", {"events", {.id = 3}}},
        {"never opened", {"events", {.id = 2, .opens_at = 60'000}}},
        {"undeleted", {"old", {.id = 3, .epoch = 1}}},
        {"coordinators are new", {"__transaction_state", {.id = 3}}}};
    const auto initial = topics;
    for (const auto& change : changes) {
        topics = initial;
        before_read["events"] = [&] { topics[change.second.first] = change.second.second; };
        EXPECT_EQ(cut_ends(), EndsByName()) << change.first;
    }
}

TEST_F(ChangingTopics, TheCopyOfADeletedTopicIsIncomplete) {
    const auto topic = (*newest_image())->topic("events");
    std::atomic<bool> has_stalled = false;
    Partition copy;
    const auto run = [&] {
        return copy_partition({*this, {}, nullptr, has_stalled}, *topic, *topic->partition(0),
                              {.end = 5}, copy);
    };
    EXPECT_TRUE(absl::IsAborted(run().status()));
    topics.erase("events");
    EXPECT_FALSE(run().value_or(true));
    EXPECT_EQ(copy.start(), 5);
    EXPECT_EQ(copy.end(), 5);
}

}  // namespace
}  // namespace backup
