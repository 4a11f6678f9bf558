#include "broker/rpc/share_messages.h"

#include <gmock/gmock.h>

#include "broker/peers/proto_messages.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class TakeRecordsTest : public testing::Test {
  protected:
    void add(base::Offset first, base::Bytes batch) {
        kafka::BatchEditor(batch).set_base_offset(first);
        batches_.insert(batches_.end(), batch.begin(), batch.end());
    }
    void add(base::Offset first, int count, kafka::Codec codec = kafka::Codec::none) {
        kafka::BatchBuilder builder({.compression = {codec}});
        for (int i = 0; i < count; ++i) builder.add(1, "", std::string(100, 'x'));
        add(first, std::move(builder).build());
    }
    void acquire(std::deque<Acquired::Range> ranges) {
        acquired_.partitions.push_back({"jobs", 2, batches_, std::move(ranges)});
    }
    /// Each record as "offset:delivery count".
    std::vector<std::string> take(int32_t max_records = 100) {
        const auto bytes = take_records(acquired_, max_records, room_);
        const auto reply = parse_proto<moldau::broker::v1::ShareConsumeReply>(bytes.value());
        std::vector<std::string> out;
        for (const auto& run : reply->acquired()) {
            EXPECT_EQ(run.topic() + std::to_string(run.partition()), "jobs2");
            for (const auto& record : run.records())
                out.push_back(std::to_string(record.offset()) + ":" +
                              std::to_string(run.delivery_count()));
        }
        return out;
    }
    static Acknowledgement gap(base::Offset first, base::Offset last) {
        return {"jobs", 2, first, last, Acknowledgement::Type::gap};
    }

    base::Bytes batches_;
    Acquired acquired_;
    RenderRoom room_ = RenderRoom::for_records(0, 1 << 20);
};

TEST_F(TakeRecordsTest, ReturnsOnlyAcquiredRecords) {
    add(0, 4);
    add(4, 4, kafka::Codec::zstd);
    acquire({{1, 1, 3}, {3, 5, 1}});
    EXPECT_THAT(take(), ElementsAre("1:3", "3:1", "4:1", "5:1"));
    EXPECT_THAT(acquired_.gaps, IsEmpty());
    EXPECT_THAT(acquired_.partitions, IsEmpty());
}

TEST_F(TakeRecordsTest, MarkersAndCompactedOffsetsAreGaps) {
    add(0, 1);
    add(1, kafka::build_marker({{7}, 0, 0, true}, 1));
    add(4, 1);
    acquire({{0, 6, 1}});
    EXPECT_THAT(take(), ElementsAre("0:1", "4:1"));
    EXPECT_THAT(acquired_.gaps, ElementsAre(gap(1, 3), gap(5, 6)));
}

TEST_F(TakeRecordsTest, KeepsWhatDoesNotFitForTheNextReply) {
    add(0, 5, kafka::Codec::gzip);
    acquire({{0, 4, 1}});
    EXPECT_THAT(take(2), ElementsAre("0:1", "1:1"));
    room_.reply = 1;
    EXPECT_THAT(take(), ElementsAre("2:1"));
    room_.batch = 200;
    EXPECT_TRUE(absl::IsResourceExhausted(take_records(acquired_, 1, room_).status()));
    room_ = RenderRoom::for_records(0, 1 << 20);
    EXPECT_THAT(take(), ElementsAre("3:1", "4:1"));
    EXPECT_THAT(acquired_.gaps, IsEmpty());
}

TEST_F(TakeRecordsTest, ReportsACorruptBatchAfterTheRecordsBeforeIt) {
    add(0, 1);
    add(1, 1);
    batches_[batches_.size() - 5] ^= std::byte{1};
    acquire({{0, 1, 1}});
    EXPECT_THAT(take(), ElementsAre("0:1"));
    EXPECT_TRUE(absl::IsDataLoss(take_records(acquired_, 1, room_).status()));
    EXPECT_THAT(acquired_.gaps, IsEmpty());
}

TEST(ShareConsumeRequests, RejectsInvalidRequests) {
    moldau::broker::v1::ShareConsumeRequest request;
    const auto is_valid = [&request](bool first) {
        return read_share_consume(serialize_proto(request), first).ok();
    };
    EXPECT_TRUE(is_valid(false));
    request.add_topics("jobs");
    EXPECT_FALSE(is_valid(true)) << "no group";
    request.set_group_id("workers");
    EXPECT_TRUE(is_valid(true));
    auto& row = *request.add_acknowledgements();
    EXPECT_FALSE(is_valid(false)) << "no type";
    row.set_type(moldau::broker::v1::ACKNOWLEDGE_REJECT);
    EXPECT_TRUE(is_valid(false));
    row.set_first_offset(1);
    EXPECT_FALSE(is_valid(false)) << "an empty range";
    row.set_last_offset(1);
    request.set_max_wait_ms(30'001);
    EXPECT_FALSE(is_valid(false));
}

}  // namespace
}  // namespace broker::rpc
