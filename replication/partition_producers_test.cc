// Which batches of idempotent producers a new leader accepts.
#include <gmock/gmock.h>

#include "replication/partition_fixture.h"

namespace replication {
namespace {

using std::chrono::milliseconds;
using storage::Sequences;
using testing::assigned;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using testing::led_alone;

class PartitionProducersTest : public PartitionTest {
  protected:
    /// Appends a batch of the test's producer, and returns the outcomes that append() records.
    std::vector<std::string> produce(const std::string& name, int32_t sequence, int records = 1,
                                     Acks acks = Acks::all) {
        append(name, records, acks, numbered_from(sequence));
        shards.settle();
        return take_done();
    }
    std::vector<std::string> produce(int32_t sequence, Sequences sequences) {
        auto bytes = batch(1, numbered_from(sequence));
        partition->append(
            bytes, Acks::all, kTimeout, [this](const auto& outcome) { note("a", outcome); },
            sequences);
        shards.settle();
        return take_done();
    }
    /// Broker 1 leads for an epoch, and then this one again.
    void take_over() {
        const auto epoch = partition->leader_epoch();
        partition->assign(assigned(epoch + 1, epoch + 1, {0, 1}, {1, 0}));
        partition->assign(led_alone(epoch + 2));
    }
    static kafka::BatchBuilder::Options numbered_from(int32_t sequence) {
        return {.producer_id = {5}, .producer_epoch = 0, .base_sequence = sequence};
    }
};

/// The leader died before it replicated the first batch, and the second reaches the new leader
/// first. If appended, it would lock out the first, which clients then treat as acknowledged.
TEST_F(PartitionProducersTest, ANewLeaderAcceptsNoLaterBatchBeforeTheFirst) {
    partition->assign(led_alone(1));
    EXPECT_THAT(produce("second", 35), ElementsAre("second!19"));
    EXPECT_EQ(partition->log().end(), 0);
    EXPECT_THAT(produce("first", 0, 35), ElementsAre("first=0-34"));
    EXPECT_THAT(produce("third", 70), ElementsAre("third!45")) << "now its sequence is known";
    EXPECT_THAT(produce("second", 35, 35), ElementsAre("second=35-69"));
    EXPECT_THAT(produce("third", 70), ElementsAre("third=70-70"));
}

TEST_F(PartitionProducersTest, AnExpiredProducerContinuesAfterAWait) {
    partition->assign(led_alone(1));
    EXPECT_THAT(produce("a", 35), ElementsAre("a!19"));
    shards.pass(milliseconds(UnknownProducers::wait_ms));
    EXPECT_THAT(produce("a", 35), ElementsAre("a=0-0"));
    EXPECT_THAT(produce("b", 36), ElementsAre("b=1-1"));
}

TEST_F(PartitionProducersTest, TheFirstLeaderAcceptsAnySequence) {
    EXPECT_THAT(produce("a", 35), ElementsAre("a=0-0"));
}

TEST_F(PartitionProducersTest, AKnownProducerContinuesImmediatelyAfterARestart) {
    EXPECT_THAT(produce("a", 0, 35), ElementsAre("a=0-34"));
    delete_records("deleted", 35);
    take_done();
    reopen({}, 1);
    EXPECT_THAT(produce("gap", 70), ElementsAre("gap!45"));
    EXPECT_THAT(produce("b", 35), ElementsAre("b=35-35"));
}

/// After out_of_order_sequence_number, librdkafka would resend all unacknowledged batches under a
/// new epoch, to other partitions too, and so duplicate records.
TEST_F(PartitionProducersTest, AnOutOfOrderBatchAtANewLeaderGetsARetriableError) {
    EXPECT_THAT(produce("a", 0, 20), ElementsAre("a=0-19"));
    take_over();
    EXPECT_THAT(produce("c", 25), ElementsAre("c!19"));
    EXPECT_THAT(produce("b", 20, 5), ElementsAre("b=20-24"));
    EXPECT_THAT(produce("c", 25), ElementsAre("c=25-25"));
    take_over();
    EXPECT_THAT(produce("gap", 30), ElementsAre("gap!19")) << "with each new leader";
    EXPECT_THAT(produce("gap", 30), ElementsAre("gap!45")) << "it means it";
}

/// The last batch that the former leader rejected is missing between the others.
TEST_F(PartitionProducersTest, AGapAfterAnUnacknowledgedBatchGetsARetriableError) {
    EXPECT_THAT(produce("a", 0), ElementsAre("a=0-0"));
    take_over();
    append("b", 1, Acks::all, numbered_from(1));
    EXPECT_THAT(produce("d", 3), ElementsAre("d!19", "b=1-1"));
    EXPECT_THAT(produce("c", 2), ElementsAre("c=2-2"));
    EXPECT_THAT(produce("d", 3), ElementsAre("d=3-3"));
}

TEST_F(PartitionProducersTest, AGapAfterAnAcknowledgedBatchIsOutOfOrder) {
    EXPECT_THAT(produce("a", 0), ElementsAre("a=0-0"));
    take_over();
    EXPECT_THAT(produce("b", 1), ElementsAre("b=1-1"));
    EXPECT_THAT(produce("gap", 5), ElementsAre("gap!45"));
    take_over();
    EXPECT_THAT(produce("again", 1), ElementsAre("again=1-1"));
    EXPECT_THAT(produce("gap", 5), ElementsAre("gap!45"));
}

/// Its unreplicated records are not in the next leader's log.
TEST_F(PartitionProducersTest, ADeposedLeaderForgetsTheBatchesItTruncates) {
    partition->assign(led_alone(1));
    EXPECT_THAT(produce("first", 0, 35), ElementsAre("first=0-34"));
    partition->assign(assigned(2, 2, {0, 1}, {1, 0}));
    partition->receive(replica::AttachReply{.epoch = 2,
                                            .session = peers.last<replica::Attach>().session,
                                            .outcome = replica::Diverged{{0, 0}}});
    ASSERT_EQ(partition->log().end(), 0);
    partition->assign(led_alone(3));
    EXPECT_THAT(produce("second", 35), ElementsAre("second!19"));
    EXPECT_THAT(produce("first", 0, 35), ElementsAre("first=0-34"));
}

/// The producer's earlier batches may have been acknowledged, and lost with the leader.
TEST_F(PartitionProducersTest, WithAcksOneNoBatchWaits) {
    partition->assign(led_alone(1));
    EXPECT_THAT(produce("a", 35, 1, Acks::leader), ElementsAre("a=0-0"));
}

/// The feed need not read the batch back, and must not send one that is not in the log.
TEST_F(PartitionProducersTest, OnlyAppendedBatchesArePassedToFollowers) {
    EXPECT_THAT(produce("a", 0), ElementsAre("a=0-0"));
    EXPECT_THAT(peers.appended_at, IsEmpty()) << "there are none";
    partition->assign(assigned(1, 1, {0, 1}, {0, 1}));
    EXPECT_THAT(produce("b", 1, 1, Acks::leader), ElementsAre("b=1-1"));
    EXPECT_THAT(produce("again", 1, 1, Acks::leader), ElementsAre("again=1-1"));
    EXPECT_THAT(produce("gap", 7, 1, Acks::leader), ElementsAre("gap!45"));
    disk.fail(io::MemoryDisk::Operation::append);
    EXPECT_THAT(produce("c", 2, 1, Acks::leader), ElementsAre("c!56"));
    EXPECT_THAT(peers.appended_at, ElementsAre(1));
}

TEST_F(PartitionProducersTest, OtherSequenceModesDoNotWait) {
    partition->assign(led_alone(1));
    EXPECT_THAT(produce(35, Sequences::checked_from_zero), ElementsAre("a!45"));
    EXPECT_THAT(produce(35, Sequences::unchecked), ElementsAre("a=0-0"));
}

}  // namespace
}  // namespace replication
