#include "services/backup/writer.h"

#include <gmock/gmock.h>

#include "services/backup/sim/model_cluster.h"
#include "services/backup/verify.h"
#include "storage/tiering/testing.h"

namespace backup {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class WriterTest : public ::testing::Test {
  protected:
    WriterTest() {
        cluster.has_faults = false;
        EXPECT_TRUE(objects.claim("cluster", 1).ok());
        for (const int32_t id : {0, 1}) cluster.report({id}, {1, keys.ids()});
    }

    Manifest back_up(const Writer::Request& request = {}) {
        for (int step = 0; step < 100; ++step) cluster.advance();
        const auto manifest = writer.create(request);
        EXPECT_EQ(manifest.status(), base::ok());
        return manifest.value_or(Manifest());
    }
    Partition partition_of(const Manifest& manifest, const char* topic) {
        return read_index(objects, *find_topic(manifest, topic))->partitions(0);
    }
    std::vector<std::string> problems_of(const Manifest& manifest) {
        return verify(objects, manifest, 1, [](uint64_t) {})->problems;
    }

    base::sim::World world{1, false};
    sim::ModelCluster cluster{world, sim::Planted::none};
    io::object::MemoryStore store;
    tiering::KeyRing keys = tiering::testing::ring_of("a");
    Objects objects{store, keys, nullptr};
    Writer writer{cluster, objects, {.limits = {.chunk_bytes = 500}, .threads = 1}};
};

TEST_F(WriterTest, AnOfflinePartitionKeepsItsEarlierRecordsAndIsNamed) {
    const Manifest first = back_up();
    cluster.take_offline(sim::ModelCluster::credits, INT64_MAX);
    cluster.commit_holds = 0;
    const Manifest second = back_up();
    ASSERT_THAT(second.incomplete_partitions(), ElementsAre("credits-0"));
    EXPECT_THAT(gap_text(second, 0),
                HasSubstr("credits-0: it has no leader; its records from offset"));
    EXPECT_EQ(partition_of(second, "credits").end(), partition_of(first, "credits").end());
    EXPECT_GT(partition_of(second, "debits").end(), partition_of(first, "debits").end());
    EXPECT_EQ(cluster.commit_holds, 1);
}

TEST_F(WriterTest, AnExcludedTopicHasNoRecordsAndMayBeOffline) {
    back_up();
    cluster.take_offline(sim::ModelCluster::credits, INT64_MAX);
    const Manifest manifest = back_up({.topics = {{"*"}, {"cred*", "debits", "__*"}}});
    EXPECT_THAT(manifest.incomplete_partitions(), IsEmpty());
    EXPECT_TRUE(find_topic(manifest, "credits")->is_excluded());
    EXPECT_THAT(partition_of(manifest, "debits").chunks(), IsEmpty());
    EXPECT_GT(partition_of(manifest, "debits").start(), 0);
    EXPECT_GT(find_topic(manifest, "__consumer_offsets")->bytes(), 0);
}

TEST_F(WriterTest, TheLastCompleteBackupOutlivesIncompleteOnes) {
    back_up();
    const Manifest complete = back_up();
    cluster.take_offline(sim::ModelCluster::credits, INT64_MAX);
    EXPECT_THAT(gap_text(back_up({.full = true}), 0), HasSubstr("none of its records"));
    back_up();
    EXPECT_EQ(writer.apply_retention(0).value_or(0), 2);
    EXPECT_THAT(*list_backups(objects), ElementsAre(2, 4));
    EXPECT_THAT(problems_of(complete), IsEmpty());
}

TEST_F(WriterTest, ABackupThatNeedsAnotherKeyDoesNotExpire) {
    const Manifest first = back_up();
    keys = tiering::testing::ring_of("ba");
    for (const int32_t id : {0, 1}) cluster.report({id}, {1, keys.ids()});
    back_up();
    keys = tiering::testing::ring_of("b");
    back_up();
    EXPECT_EQ(writer.apply_retention(0).value_or(0), 1);
    keys = tiering::testing::ring_of("a");
    EXPECT_THAT(problems_of(*read_manifest(objects, first.id())), IsEmpty());
}

TEST_F(WriterTest, ADamagedChunkIsCopiedAgain) {
    const Manifest first = back_up();
    const std::string name = partition_of(first, "debits").chunks(0).object().name();
    store.objects[data_folder + name][9] ^= std::byte{1};
    EXPECT_THAT(problems_of(back_up()), IsEmpty());
    EXPECT_EQ(writer.progress().damaged_partitions, 1);
    EXPECT_THAT(problems_of(first), ElementsAre(HasSubstr(name)));
}

TEST_F(WriterTest, ALostChunkKeepsTheOutcomesOfEarlierRecords) {
    const Partition partition = partition_of(back_up(), "debits");
    const auto committed_before = [&](base::Offset end) {
        std::vector<base::Offset> offsets;
        const PartitionReader reader(
            objects, partition, [](uint64_t) {}, [](auto&, auto&) { return base::ok(); }, 0);
        const base::Status read = reader.read_committed([&](const kafka::Record& record) {
            if (record.offset < end) offsets.push_back(record.offset);
            return base::ok();
        });
        EXPECT_EQ(read, base::ok());
        return offsets;
    };
    ASSERT_GT(partition.chunks_size(), 2);
    for (const Chunk& chunk : partition.chunks()) {
        const auto intact = committed_before(chunk.first());
        auto lost = store.objects.extract(data_folder + chunk.object().name());
        EXPECT_EQ(committed_before(chunk.first()), intact);
        store.objects.insert(std::move(lost));
    }
}

TEST_F(WriterTest, ListingsDoNotGrowWithTheStoredObjects) {
    back_up();
    for (uint64_t i = 0; i < 20'000; ++i)
        store.objects[data_folder + data_name(9999, i, "records")];
    std::vector<std::string> prefixes;
    store.on_call = [&](auto call) {
        if (call.method == "LIST" && call.key.starts_with(data_folder))
            prefixes.push_back(call.key);
        call.apply();
        call.respond(base::ok());
    };
    back_up();
    ASSERT_TRUE(writer.apply_retention(0).ok());
    const std::string own = data_folder + data_name_prefix(2);
    EXPECT_THAT(prefixes, ElementsAre(own, own, data_folder)) << "the last one is a single page";
}

TEST(CheckShare, TheBackupsOfOneIntervalCheckEachChunkOfALargeBackupOnce) {
    Manifest parent;
    parent.add_topics()->set_bytes(uint64_t{1} << 40U);
    std::map<std::string, int> checks;
    for (int run = 0; run < 8; ++run) {
        const CheckShare share(parent, 8000, 1000);
        for (uint64_t i = 0; i < 500; ++i) {
            const std::string name = data_name(1, i, "records");
            checks[name] += share.has(name) ? 1 : 0;
        }
        parent.set_next_check(share.next());
    }
    EXPECT_THAT(checks, ::testing::Each(::testing::Pair(::testing::_, 1)));
}

}  // namespace
}  // namespace backup
