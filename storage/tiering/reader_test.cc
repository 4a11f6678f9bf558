#include "storage/tiering/reader.h"

#include <gmock/gmock.h>

#include "storage/tiering/testing.h"

namespace tiering {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class ReaderTest : public ::testing::Test, public testing::TieredPartition {
  protected:
    static constexpr uint64_t cache_bytes = 1000;  // five blocks

    ReaderTest() : TieredPartition(cache_bytes) {}

    /// Blocks have four offsets, and objects eight.
    void upload() {
        log.add_segment(40);
        run();
        store.on_call = [this](auto call) {
            downloads += call.key.find(".records") != std::string::npos ? 1 : 0;
            call.apply();
            call.respond(store_status);
        };
    }
    /// -1 if there is none.
    base::Offset offset_at(base::TimestampMs timestamp) {
        const auto found =
            loaded([&] { return reader.find(view(), timestamp); })->value_or(Reader::Search{});
        for (const auto& batch : found.batches)
            if (const auto hit = *batch.run()) return hit->offset;
        return -1;
    }

    int downloads = 0;
    base::Status store_status;
};

TEST_F(ReaderTest, ASequentialReaderDownloadsEachBlockOnceAndAhead) {
    upload();
    ASSERT_EQ(read(0)->next, 2);
    shards.settle();
    EXPECT_EQ(downloads, 1);
    for (base::Offset offset = 2; offset < 80; offset += 2) {
        const auto manifest = archiver->manifest();
        EXPECT_EQ(reader.read({tier, manifest}, offset, 80, 0, true)->next, offset + 2);
        shards.settle();
        EXPECT_LE(broker.cache.used_bytes(), cache_bytes);
    }
    EXPECT_EQ(downloads, 20);
}

TEST_F(ReaderTest, AReadCommittedReaderDoesNotWaitForRoomInTheCache) {
    upload();
    ASSERT_EQ(read(0)->next, 2);
    for (base::Offset offset = 2; offset < 80; offset += 2) {
        const TierView current{tier, archiver->manifest()};
        base::Offset next = reader.read(current, offset, 80, 0, true)->next;
        reader.aborted(current, offset, next);
        ASSERT_EQ(next, offset + 2);
        shards.settle();
    }
}

TEST_F(ReaderTest, AReadStopsAtItsLimits) {
    upload();
    EXPECT_EQ(read(1, 1000)->next, 4);
    EXPECT_EQ(reader.read(view(), 0, 2, 1000, false)->next, 2);
    EXPECT_EQ(reader.read(view(), 0, 80, 10, false)->bytes, 0);
}

TEST_F(ReaderTest, BlocksThatClientsStillHoldCountAgainstTheLimit) {
    upload();
    std::vector<storage::LogRead> held;
    for (base::Offset offset = 0; offset < 80; offset += 8) held.push_back(*read(offset, 1000));
    shards.pass(std::chrono::hours(1));
    EXPECT_EQ(read(72)->bytes, 0);
    held.clear();
    EXPECT_GT(read(72)->bytes, 0);
    shards.pass(std::chrono::minutes(1));
    EXPECT_EQ(broker.cache.used_bytes(), 0);
}

TEST_F(ReaderTest, EachBlockHasTheAbortedTransactionsThatOverlapIt) {
    const storage::AbortedTransaction wide{{5}, 3, 30};
    log.aborted_transactions = {wide, {{6}, 40, 41}};
    upload();
    const auto block = *loaded([&] { return reader.block_at(view(), 17); });
    EXPECT_THAT(*block->aborted(16, 20).run(), ElementsAre(wide));
}

TEST_F(ReaderTest, AnUnavailableStoreIsNoError) {
    upload();
    store_status = base::unavailable("503");
    EXPECT_EQ(read(0)->bytes, 0);
    EXPECT_FALSE(reader.is_failing());
    store_status = base::ok();
    shards.pass(milliseconds(100));
    EXPECT_EQ(read(0)->next, 2);
}

TEST_F(ReaderTest, ARefusalThatLastsMakesThePartitionFail) {
    upload();
    store_status = base::unavailable("403");
    for (int second = 0; second < 12; ++second) {
        EXPECT_EQ(read(0)->bytes, 0);
        shards.pass(std::chrono::seconds(1));
    }
    EXPECT_TRUE(reader.is_failing());
}

TEST_F(ReaderTest, ADownloadContinuesAfterItsWaiterHasGivenUp) {
    upload();
    const auto is_loaded = [&] {
        return *reader.block_at({tier, archiver->manifest()}, 0) != nullptr;
    };
    std::vector<io::object::MemoryStore::Call> calls;
    store.on_call = [&](auto call) { calls.push_back(std::move(call)); };
    std::vector<std::string> done;
    broker.cache.wait(is_loaded, milliseconds(500), [&] { done.emplace_back("timed out"); });
    shards.pass(milliseconds(500));
    broker.cache.wait(is_loaded, milliseconds(500), [&] { done.emplace_back("loaded"); });
    shards.settle();
    EXPECT_THAT(done, ElementsAre("timed out"));
    ASSERT_EQ(calls.size(), 1);
    calls.front().apply();
    calls.front().respond(base::ok());
    shards.settle();
    EXPECT_THAT(done, ElementsAre("timed out", "loaded"));
}

TEST_F(ReaderTest, AnObjectThatIsMissingOrWrongIsAnErrorUntilItIsBack) {
    upload();
    const auto objects = store.objects;
    const auto names = keys(".records");
    store.objects.erase(names[0]);
    store.objects[names[1]].resize(10);
    store.objects[names[2]][5] ^= std::byte{1};
    store.objects[names[3]] = objects.at(names[4]);
    for (size_t i = 0; i < 4; ++i) {
        const auto offset = static_cast<base::Offset>(8 * i);
        EXPECT_THAT(base::message(read(offset).status()), HasSubstr(names[i]));
    }
    EXPECT_TRUE(reader.is_failing());
    store.objects = objects;
    shards.pass(std::chrono::minutes(1));
    EXPECT_EQ(read(0)->next, 2);
    EXPECT_FALSE(reader.is_failing());
}

TEST_F(ReaderTest, ATimestampIsFoundAmongTheRecordsThatAreNotDeleted) {
    upload();
    EXPECT_EQ(offset_at(0), 0);
    EXPECT_EQ(offset_at(421), 43);
    EXPECT_EQ(offset_at(791), -1);
    EXPECT_EQ(offset_at(Reader::max_timestamp), 79);
    shards.pass(std::chrono::minutes(1));
    tier.start = 3;
    EXPECT_EQ(offset_at(0), 3);
    EXPECT_EQ(offset_at(Reader::max_timestamp), 79);
}

TEST_F(ReaderTest, TheLargestTimestampIsNotThatOfADeletedRecord) {
    log.newest = 2;
    upload();
    // The start moves through its batch, block, object and page.
    for (tier.start = 0; tier.start < 20; ++tier.start) {
        shards.pass(std::chrono::minutes(1));
        EXPECT_EQ(offset_at(Reader::max_timestamp), tier.start <= 2 ? 2 : 79) << tier.start;
    }
}

}  // namespace
}  // namespace tiering
