// The records that read_committed consumers get, and when they are woken.
#include <gmock/gmock.h>

#include "replication/partition_fixture.h"

namespace replication {
namespace {

using base::Offset;
using kafka::ErrorCode;
using storage::AbortedTransaction;
using testing::assigned;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using testing::led_alone;

class PartitionTransactionsTest : public PartitionTest {
  protected:
    struct Seen {
        Offset next = 0;
        Offset high_watermark = 0;
        Offset last_stable_offset = 0;
        std::vector<AbortedTransaction> aborted;
        bool operator==(const Seen&) const = default;
    };
    Seen read(Offset from, bool committed = true) {
        auto found = partition->read(
            {.offset = from, .max_bytes = 1 << 20, .from_follower = true, .committed = committed});
        EXPECT_TRUE(found.ok()) << found.error().message;
        if (!found.ok()) return {};
        auto aborted = std::move(found->aborted).run();
        EXPECT_TRUE(aborted.ok()) << aborted.status();
        return {found->records.next, found->high_watermark, found->last_stable_offset,
                *std::move(aborted)};
    }
};

TEST_F(PartitionTransactionsTest, AMarkerIsAcknowledgedOnceItIsCommitted) {
    write(7, 0);
    end("end", 7, true);
    EXPECT_THAT(take_done(), IsEmpty());
    shards.settle();
    EXPECT_THAT(take_done(), ElementsAre("end=1-1"));
    end("older", 7, true, -1);
    EXPECT_THAT(take_done(), ElementsAre("older!47"));
    partition->assign(assigned(1, 1, {0, 1}, {0}, 2));
    end("alone", 7, true);
    EXPECT_THAT(take_done(), ElementsAre("alone!19"));
}

TEST_F(PartitionTransactionsTest, CommittedReadsEndAtTheLastStableOffset) {
    append("a", 1);
    write(7, 0);
    append("b", 1);
    shards.settle();
    EXPECT_EQ(read(0), (Seen{1, 3, 1, {}}));
    EXPECT_EQ(read(1), (Seen{1, 3, 1, {}}));
    EXPECT_EQ(read(2), (Seen{2, 3, 1, {}})) << "read before by somebody who may";
    EXPECT_EQ(read(0, false), (Seen{3, 3, 1, {}}));
    end("end", 7, false);
    EXPECT_EQ(read(0), (Seen{1, 3, 1, {}})) << "the marker may yet be lost";
    shards.settle();
    EXPECT_EQ(read(0), (Seen{4, 4, 4, {{{7}, 1, 3}}}));
    EXPECT_EQ(read(0, false), (Seen{4, 4, 4, {}}));
    EXPECT_EQ(read(4), (Seen{4, 4, 4, {}}));
}

TEST_F(PartitionTransactionsTest, CommittedReadersAreWokenByTheLastStableOffset) {
    write(7, 0);
    watch("committed", 0, true);
    watch("later", 2, true);
    watch("all", 0);
    shards.settle();
    EXPECT_THAT(take_done(), ElementsAre("all"));
    append("a", 1);
    shards.settle();
    EXPECT_THAT(take_done(), ElementsAre("a=1-1"));
    end("end", 7, true);
    EXPECT_THAT(take_done(), IsEmpty());
    shards.settle();
    EXPECT_THAT(take_done(), ElementsAre("end=2-2", "committed", "later"));
    EXPECT_EQ(watch("now", 2, true), 0u);
    EXPECT_NE(watch("next", 3, true), 0u);
    EXPECT_THAT(take_done(), ElementsAre("now"));
}

TEST_F(PartitionTransactionsTest, CommittedReadersMayStopWaiting) {
    write(7, 0);
    partition->unwatch(watch("gone", 0, true));
    end("end", 7, true);
    shards.settle();
    EXPECT_THAT(take_done(), ElementsAre("end=1-1"));
}

/// Readers that were not woken would wait at an offset that no longer exists.
TEST_F(PartitionTransactionsTest, ADeletionWakesReadersThatWaitBelowIt) {
    write(7, 0);
    append("a", 1);
    shards.settle();
    take_done();
    watch("w", 0, true);
    delete_records("d", 1);
    EXPECT_THAT(take_done(), ::testing::UnorderedElementsAre("w", "d=1"));
    EXPECT_EQ(read_error({.offset = 0, .committed = true}), ErrorCode::offset_out_of_range);
    EXPECT_EQ(read(1), (Seen{1, 2, 1, {}}));
    end("end", 7, false);
    shards.settle();
    EXPECT_EQ(read(1), (Seen{3, 3, 3, {{{7}, 0, 2}}}));
}

TEST_F(PartitionTransactionsTest, ANewEpochWakesAllReadersAndKeepsOpenTransactions) {
    write(7, 0);
    shards.settle();
    watch("w", 0, true);
    partition->assign(led_alone(1));
    EXPECT_THAT(take_done(), ElementsAre("w"));
    EXPECT_EQ(read(0), (Seen{0, 1, 0, {}}));
    end("end", 7, true);
    shards.settle();
    EXPECT_EQ(read(0), (Seen{2, 2, 2, {}}));
}

TEST_F(PartitionTransactionsTest, LeadersAbortTransactionsFromBeforeAnUndeletion) {
    const auto lead_undeleted = [this](base::LeaderEpoch epoch) {
        auto to = led_alone(epoch);
        to.undelete_epoch = 5;
        partition->assign(to);
        shards.settle();
    };
    write(7, 0);
    shards.settle();
    lead_undeleted(6);
    EXPECT_EQ(read(0), (Seen{2, 2, 2, {{{7}, 0, 1}}}));
    write(8, 0);
    lead_undeleted(7);
    EXPECT_EQ(read(2), (Seen{2, 3, 2, {}})) << "a later transaction stays open";
}

TEST_F(PartitionTransactionsTest, AFollowerServesCommittedReadsToo) {
    partition->assign(assigned(1, 1, {0, 1}, {1, 0}));
    shards.settle();
    const auto attach = peers.last<replica::Attach>();
    partition->receive(replica::AttachReply{
        .epoch = 1, .session = attach.session, .outcome = replica::Accepted{0, 0, 0}});
    const auto send = [&](Offset from, Offset high_watermark, base::Bytes bytes) {
        if (!bytes.empty()) {
            kafka::BatchEditor editor(bytes);
            editor.set_base_offset(from);
            editor.set_leader_epoch(1);
        }
        partition->receive(replica::Offer{.epoch = 1,
                                          .session = attach.session,
                                          .from = from,
                                          .high_watermark = high_watermark,
                                          .start = 0},
                           bytes);
        shards.settle();
    };
    send(0, 0, batch(1, {.producer_id = {7}, .producer_epoch = 0, .transactional = true}));
    watch("w", 0, true);
    send(1, 1, kafka::build_marker({{7}, 0, 1, false}, 1));
    EXPECT_EQ(read(0), (Seen{0, 1, 0, {}}));
    EXPECT_THAT(take_done(), IsEmpty());
    send(2, 2, {});
    EXPECT_THAT(take_done(), ElementsAre("w"));
    EXPECT_EQ(read(0), (Seen{2, 2, 2, {{{7}, 0, 1}}}));
}

}  // namespace
}  // namespace replication
