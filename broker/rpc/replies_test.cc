#include "broker/rpc/replies.h"

#include <gmock/gmock.h>

#include "broker/rpc/reply_memory.h"
#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// Batches in a file, as a fetch finds them.
class StoredBatches {
  public:
    void add(const std::string& value, int64_t producer, bool transactional = true) {
        kafka::BatchBuilder builder({.producer_id = {producer},
                                     .producer_epoch = 0,
                                     .base_sequence = 0,
                                     .transactional = transactional});
        builder.add(1, "", value);
        add(std::move(builder).build());
    }
    void end(int64_t producer, bool committed) {
        add(kafka::build_marker({{producer}, 0, 0, committed}, 1));
    }
    std::vector<storage::FileSlice> slices() const {
        return {{file_, 0, static_cast<uint32_t>(file_->size())}};
    }

  private:
    void add(base::Bytes batch) {
        kafka::BatchEditor(batch).set_base_offset(next_++);
        const base::View bytes = batch;
        EXPECT_TRUE(file_->append({&bytes, 1}).ok());
    }

    io::MemoryDisk disk_;
    const std::shared_ptr<io::File> file_ = *disk_.open("batches", io::Open::create);
    base::Offset next_ = 0;
};

moldau::broker::v1::FetchReply reply_of(const StoredBatches& stored, const FetchAsk& request,
                                        const FetchHead& head) {
    const auto slices = stored.slices();
    const auto out = render(request, head, slices, RenderRoom::first(request, slices));
    moldau::broker::v1::FetchReply reply;
    EXPECT_TRUE(out.has_value());
    if (!out) return reply;
    base::Bytes bytes = out->head;
    const base::View payload = out->payload.bytes();
    bytes.insert(bytes.end(), payload.begin(), payload.end());
    EXPECT_TRUE(reply.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())));
    return reply;
}

std::vector<std::string> values(const moldau::broker::v1::FetchReply& reply) {
    std::vector<std::string> out;
    for (const auto& record : reply.records()) out.push_back(record.value());
    return out;
}

TEST(Replies, RecordsOfAbortedTransactionsAreLeftOut) {
    StoredBatches stored;
    stored.add("a0", 7);
    stored.add("b1", 8);
    stored.end(7, false);
    stored.add("c3", 7, false);
    stored.add("d4", 7);
    stored.end(8, true);
    stored.end(7, true);
    const FetchHead head{.aborted = {{7, 0}}};
    const auto reply = reply_of(stored, {.isolation = 1}, head);
    EXPECT_THAT(values(reply), ElementsAre("b1", "c3", "d4"));
    EXPECT_EQ(reply.next_offset(), 7);
    EXPECT_THAT(reply.aborted_transactions(), IsEmpty()) << "none of theirs is there";
    EXPECT_THAT(values(reply_of(stored, {}, {})), ElementsAre("a0", "b1", "c3", "d4"));
}

TEST(Replies, BatchesIncludeAbortedTransactions) {
    StoredBatches stored;
    stored.add("a0", 7);
    stored.end(7, false);
    const auto reply =
        reply_of(stored, {.isolation = 1, .form = Form::batches}, {.aborted = {{7, 0}}});
    EXPECT_FALSE(reply.batches().empty());
    ASSERT_EQ(reply.aborted_transactions_size(), 1);
    EXPECT_EQ(reply.aborted_transactions(0).producer_id(), 7);
    EXPECT_EQ(reply.aborted_transactions(0).first_offset(), 0);
}

TEST(ReplyReservationTest, RepliesWaitForEachOtherUpToABound) {
    constexpr size_t large = 30 << 10;
    io::FakeShards shards;
    Memory memory(64 << 10);  // half for replies, half for replies that wait
    ReplyReservation first(memory, shards.at(0)), second(memory, shards.at(0)),
        third(memory, shards.at(0));
    io::MemoryHold held;
    first.reserve_or_reject(large,
                            [&](base::Result<io::MemoryHold> hold) { held = *std::move(hold); });
    EXPECT_TRUE(held);
    bool granted = false;
    second.reserve_or_reject(
        large, [&](const base::Result<io::MemoryHold>& hold) { granted = hold.ok(); });
    base::Status rejected;
    third.reserve_or_reject(
        large, [&](const base::Result<io::MemoryHold>& hold) { rejected = hold.status(); });
    EXPECT_TRUE(absl::IsResourceExhausted(rejected)) << rejected;
    shards.run_posted();
    EXPECT_FALSE(granted);
    held = {};
    shards.run_posted();
    EXPECT_TRUE(granted);
}

TEST(ReplyReservationTest, CancelledReservationIsNotGranted) {
    io::FakeShards shards;
    Memory memory(64 << 10);
    ReplyReservation first(memory, shards.at(0)), second(memory, shards.at(0));
    io::MemoryHold held;
    first.reserve(30 << 10, [&](io::MemoryHold hold) { held = std::move(hold); });
    bool granted = false;
    second.reserve(30 << 10, [&](const io::MemoryHold&) { granted = true; });
    second.cancel();
    held = {};
    shards.run_posted();
    EXPECT_FALSE(granted);
    EXPECT_EQ(memory.responses.used(), 0u);
}

}  // namespace
}  // namespace broker::rpc
