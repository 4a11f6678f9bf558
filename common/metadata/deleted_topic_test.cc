#include "common/metadata/deleted_topic.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/metadata/delta.h"
#include "common/metadata/link.h"
#include "common/metadata/link_records.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"

namespace metadata {
namespace {

class DeletedTopicTest : public testing::Test {
  protected:
    static constexpr base::TopicId old_id{1, 1}, new_id{1, 2};

    DeletedTopicTest() { replay(creation(old_id)); }

    static std::vector<v1::Record> creation(const base::TopicId& id) {
        return {topic_record("t", id), partition_record(id, {.replicas = {{0}}, .leader = {0}}),
                topic_config_record("t", "retention.ms", std::to_string(id.lo))};
    }
    v1::Record deletion(const base::TopicId& id, base::TimestampMs at = 5) const {
        return deleted_topic_record({image->topic(id), at, {{7}}});
    }
    Delta replay(const std::vector<v1::Record>& records) {
        Delta delta(image);
        for (const auto& record : records) EXPECT_EQ(delta.replay(record), base::ok());
        image = delta.apply();
        return delta;
    }

    ImagePtr image = Image::empty();
};

TEST_F(DeletedTopicTest, IsHiddenButStored) {
    const Delta delta = replay({deletion(old_id)});
    EXPECT_TRUE(delta.removed_topics().contains(old_id));
    EXPECT_EQ(image->topic("t"), nullptr);
    EXPECT_EQ(image->partition({old_id, 0}), nullptr);
    EXPECT_EQ(image->partition_count(), 0u);
    EXPECT_NE(image->stored_partition({old_id, 0}), nullptr);
    EXPECT_FALSE(Delta(image).replay(topic_record("other", old_id)).ok()) << "its id is taken";
}

TEST_F(DeletedTopicTest, ComesBackWithItsConfigsUnderAFreeName) {
    replay({deletion(old_id)});
    replay(creation(new_id));
    EXPECT_FALSE(Delta(image).replay(undelete_topic_record(old_id, "t")).ok());
    const Delta delta = replay({undelete_topic_record(old_id, "u")});
    EXPECT_TRUE(delta.topics().at(old_id).created);
    EXPECT_TRUE(delta.erased_topics().empty());
    EXPECT_EQ(image->topic_configs("u").at("retention.ms"), "1");
    EXPECT_EQ(image->topic_configs("t").at("retention.ms"), "2");
    EXPECT_EQ(image->partition_count(), 2u);
    EXPECT_TRUE(image->deleted_topics().empty());
}

TEST_F(DeletedTopicTest, SubscribersNeverCloseATopicThatIsBackWithinTheDelta) {
    const Delta delta = replay({deletion(old_id), undelete_topic_record(old_id, "u")});
    EXPECT_TRUE(delta.removed_topics().empty());
    EXPECT_FALSE(delta.topics().at(old_id).created);
    EXPECT_EQ(image->topic("t"), nullptr);
    EXPECT_EQ(image->topic("u")->id, old_id);
}

TEST_F(DeletedTopicTest, ErasureShowsInAReplayAndBetweenSnapshots) {
    replay({deletion(old_id)});
    const ImagePtr deleted = image;
    EXPECT_TRUE(replay({remove_topic_record(old_id)}).erased_topics().contains(old_id));
    EXPECT_EQ(image->stored_partition({old_id, 0}), nullptr);
    EXPECT_TRUE(Delta::between(deleted, image)->erased_topics().contains(old_id));

    image = deleted;
    replay({undelete_topic_record(old_id, "t")});
    EXPECT_TRUE(Delta::between(deleted, image)->erased_topics().empty());
}

TEST_F(DeletedTopicTest, ASnapshotKeepsSeveralTopicsOfOneName) {
    replay({copy_record(old_id, {.link = "dr", .state = base::CopyState::writable})});
    replay({deletion(old_id, 9)});
    replay(creation(new_id));
    replay({deletion(new_id, 8)});
    replay(creation({1, 3}));
    replay({partition_record({1, 3}, {.replicas = {{0}}, .undelete_epoch = 4})});
    std::vector<v1::Record> records;
    for_each_record(*image, [&](const v1::Record& r) { records.push_back(r); });
    const ImagePtr loaded = *image_of(records, image->position());

    EXPECT_EQ(hash(*loaded), hash(*image));
    EXPECT_EQ(loaded->topic("t")->partition(0)->undelete_epoch, 4);
    const auto deleted = deleted_topics_by_age(*loaded);
    ASSERT_EQ(deleted.size(), 2u);
    EXPECT_EQ(deleted[0]->topic->id, new_id);
    EXPECT_EQ(deleted[1]->topic->configs->at("retention.ms"), "1");
    EXPECT_EQ(deleted[1]->topic->copy->link, "dr");
    EXPECT_EQ(deleted[1]->lost_brokers, std::vector<base::BrokerId>{{7}});
}

TEST(StoredDeletedTopicTest, OpensAndIsUndeleted) {
    Delta delta(Image::empty());
    const auto replay = [&](const char* hex) {
        v1::Record record;
        ASSERT_TRUE(record.ParseFromString(absl::HexStringToBytes(hex))) << hex;
        EXPECT_EQ(delta.replay(record), base::ok()) << hex;
    };
    replay("5a050a01632001");                          // cluster "c" keeps deleted topics
    replay("220e0a01741209110100000000000000");        // topic "t"
    replay("2a110a091101000000000000001a0101800103");  // last undeleted in epoch 3
    replay("aa01100a0911010000000000000010051a0107");  // deleted at 5; broker 7 is lost
    const ImagePtr image = delta.apply();
    EXPECT_TRUE(image->keeps_deleted_topics_by_default());
    const DeletedTopic* deleted = image->deleted_topic({0, 1});
    ASSERT_NE(deleted, nullptr);
    EXPECT_EQ(deleted->deleted_ms, 5);
    EXPECT_EQ(deleted->lost_brokers, std::vector<base::BrokerId>{{7}});
    replay("b2010e0a09110100000000000000120175");  // undeleted as "u"
    EXPECT_EQ(delta.apply()->topic("u")->partition(0)->undelete_epoch, 3);
}

}  // namespace
}  // namespace metadata
