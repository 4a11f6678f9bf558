#include "services/share/leader/leaders.h"

#include <gmock/gmock.h>

#include "common/io/cold_disk.h"
#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "replication/partitions.h"
#include "replication/testing.h"
#include "services/share/leader/dead_letters.h"
#include "services/share/leader/testing.h"
#include "services/share/partition/fixture.h"
#include "storage/store/memory_store.h"

namespace share {
namespace {

class ShareLeaders : public testing::Test {
  protected:
    using enum kafka::ErrorCode;
    using enum AcknowledgeType;

    ShareLeaders() {
        EXPECT_TRUE(disk.make_directories("/data").ok());
        partitions.registered(replication::testing::kBrokerEpoch);
        shards.settle();
        partitions.open(key.partition, {.topic = "orders"}, replication::testing::led_alone(0),
                        [](const base::Status&) {});
        shards.settle();
    }
    ~ShareLeaders() override {
        leaders.stop(shards.at(0));
        shards.settle();
        log().abandon();
    }

    replication::Partition& log() { return **partitions.find(key.partition); }
    void append(const std::vector<std::string>& values,
                const kafka::BatchBuilder::Options& options = {}, base::TimestampMs age_ms = 0) {
        kafka::BatchBuilder builder(options);
        for (const auto& value : values) builder.add(io::wall_clock() - age_ms, "k", value);
        auto bytes = std::move(builder).build();
        log().append(bytes, replication::Acks::all, timeout,
                     [](const auto& outcome) { EXPECT_TRUE(outcome.ok()); });
        shards.settle();
    }
    void append_transaction(int64_t producer, int32_t sequence) {
        append({"t"}, {.producer_id = {producer},
                       .producer_epoch = 0,
                       .base_sequence = sequence,
                       .transactional = true});
    }
    void end_transaction(int64_t producer, bool committed) {
        log().append_marker({{producer}, 0, 1, committed}, 1, timeout, [](const auto&) {});
        shards.settle();
    }

    /// Tries again while it is woken. Returns the acquired records, or the error's name.
    std::string fetch(std::string_view member, uint32_t max_bytes = 1 << 20) {
        do {
            woken = false;
            waiter = std::make_shared<Waiter>(shards.at(0), [this] { woken = true; });
            const auto served = leaders.open(key);
            if (!served.ok()) return std::string(kafka::name(served.error().code));
            auto result = (*served)->fetch({{.member = member}, max_bytes}, waiter);
            if (!result.ok()) return std::string(kafka::name(result.error().code));
            fetched = *std::move(result);
            shards.settle();
        } while (woken && fetched.acquired.empty());
        return text_of(fetched.acquired);
    }
    void acknowledge(std::string_view member, const Acknowledgement& range) {
        leaders.acknowledge(key, member, {&range, 1},
                            [this](const kafka::Error& error) { results.push_back(error.code); });
        shards.settle();
    }
    void drain(base::LeaderEpoch next_epoch) {
        leaders.drain(shards.at(0), {{key.partition, next_epoch}}, [this] { ++drained; });
        shards.settle();
    }
    /// Broker 1 leads in that epoch.
    void move_away(base::LeaderEpoch epoch) {
        log().assign(replication::testing::assigned(epoch, epoch, {0, 1}, {1, 0}));
        shards.settle();
    }
    void pass(base::InstantMs ms) {
        for (; ms > 0; ms -= 100) {
            shards.pass(std::chrono::milliseconds(100));
            shards.settle();
        }
    }
    /// The dead letters of the oldest request, as "value header=value ...".
    std::vector<std::string> dead_letters(size_t max_bytes) {
        const auto built =
            build_dead_letters(environment.dead_letters.at(0).first, "orders", max_bytes, 7);
        EXPECT_LE(built->bytes.size(), max_bytes);
        const kafka::BatchView batch(built->bytes);
        std::vector<std::string> texts;
        for (kafka::RecordReader reader(batch, batch.records()); reader.next();) {
            std::string text(base::as_text(reader.record().value.value_or(base::as_bytes("null"))));
            if (const auto key = reader.record().key)
                text += " key=" + std::string(base::as_text(*key));
            for (const auto& header : reader.record().headers)
                text += " " + std::string(header.key) + "=" +
                        std::string(base::as_text(header.value.value_or(base::View())));
            texts.push_back(text);
        }
        too_large += built->too_large;
        auto done = std::move(environment.dead_letters.front().second);
        environment.dead_letters.pop_front();
        done(built->end);
        shards.settle();
        return texts;
    }

    const std::chrono::milliseconds timeout{1000};
    const Key key{"g", {{1, 2}, 0}};
    io::FakeShards shards;
    io::MemoryDisk disk;
    io::ColdDisk cold{disk};
    storage::MemoryStore store;
    replication::Partitions partitions{shards, cold, store, replication::testing::kSelf, {"/data"}};
    FakeStateClient state;
    FakeEnvironment environment;
    Leaders leaders{{shards, partitions, state, environment}, {}};
    std::shared_ptr<Waiter> waiter;
    bool woken = false;
    int drained = 0;
    size_t too_large = 0;
    Fetched fetched;
    std::vector<kafka::ErrorCode> results;
};

TEST_F(ShareLeaders, WaitersAreWokenByNewRecordsReleasesAndExpiredLocks) {
    EXPECT_EQ(fetch("a"), "");
    append({"0", "1"});
    EXPECT_TRUE(woken);
    EXPECT_EQ(fetch("a"), "0-1x1");
    EXPECT_EQ(fetch("b"), "");
    acknowledge("a", {0, 0, release});
    EXPECT_TRUE(woken);
    EXPECT_EQ(fetch("b"), "0-0x2");
    EXPECT_EQ(fetch("b"), "");
    pass(29'900);
    EXPECT_FALSE(woken);
    pass(100);
    EXPECT_TRUE(woken);
}

TEST_F(ShareLeaders, EvictedRecordsAreReadOffTheShard) {
    EXPECT_EQ(fetch("a"), "");
    for (int i = 0; i < 3; ++i) append({std::string(10'000, 'v')});
    cold.evict();
    EXPECT_EQ(fetch("a"), "0-2x1");
    EXPECT_EQ(cold.misses(), 0);
}

TEST_F(ShareLeaders, SendsOnlyTheBatchesOfAcquiredRecordsWithinMaxBytes) {
    for (int i = 0; i < 3; ++i) append({"v"});
    EXPECT_EQ(fetch("a", 1), "0-0x1") << "the first batch may exceed it";
    const uint32_t batch_bytes = fetched.bytes;
    EXPECT_EQ(fetch("a", 2 * batch_bytes - 1), "1-1x1");
    acknowledge("a", {0, 0, release});
    EXPECT_EQ(fetch("b"), "0-0x2 2-2x1");
    ASSERT_EQ(fetched.slices.size(), 2);
    EXPECT_EQ(fetched.slices[1].position, 2 * batch_bytes);
    EXPECT_EQ(log().traffic().bytes_out, 4 * batch_bytes);
}

TEST_F(ShareLeaders, ReadCommittedSkipsMarkersAndAbortedRecords) {
    environment.group_settings.read_committed = true;
    append_transaction(1, 0);
    append_transaction(2, 0);
    end_transaction(1, false);
    append_transaction(1, 1);
    EXPECT_EQ(fetch("a"), "");
    end_transaction(2, true);
    end_transaction(1, true);
    EXPECT_TRUE(woken);
    EXPECT_EQ(fetch("a"), "1-1x1 3-3x1");
    EXPECT_EQ(fetched.slices.size(), 1);
    acknowledge("a", {1, 1, accept});
    acknowledge("a", {3, 3, accept});
    EXPECT_EQ(state.stored.start_offset, 6);
}

TEST_F(ShareLeaders, AppliesEachOffsetReset) {
    using Kind = config::OffsetReset::Kind;
    append({"old"}, {}, 600'000);
    append({"new"});
    for (const auto& [kind, expected] :
         {std::pair(Kind::earliest, "0-1x1"), {Kind::by_duration, "1-1x1"}, {Kind::latest, ""}}) {
        environment.group_settings.offset_reset = {kind, 300'000};
        state.stored.start_offset = kNoStartOffset;
        leaders.added_to_session(key);
        EXPECT_EQ(fetch("a"), expected);
    }
    EXPECT_EQ(state.stored.start_offset, 2);
}

TEST_F(ShareLeaders, ANewSessionNoticesThatTheOffsetsWereReset) {
    append({"0"});
    fetch("a");
    leaders.added_to_session(key);
    EXPECT_EQ(fetch("b"), "") << "the state is unchanged, and the locks stay";
    state.stored.leader_epoch = -1;  // deleted, and initialized with the same state epoch
    leaders.added_to_session(key);
    EXPECT_EQ(fetch("b"), "0-0x1");
    ++state.stored.state_epoch;
    pass(ServedPartition::validation_interval_ms + 1000);
    EXPECT_EQ(fetch("c"), "0-0x1");
}

TEST_F(ShareLeaders, AFencedWriteUnloadsThePartition) {
    append({"0"});
    fetch("a");
    state.error = {coordinator_not_available, {}};
    acknowledge("a", {0, 0, accept});
    state.error = {fenced_state_epoch, {}};
    acknowledge("a", {0, 0, accept});
    acknowledge("a", {0, 0, accept});
    EXPECT_THAT(results, testing::ElementsAre(coordinator_not_available, not_leader_or_follower,
                                              invalid_record_state));
}

TEST_F(ShareLeaders, FetchesWaitForTheCoordinatorButNotForMissingState) {
    append({"0"});
    state.error = {invalid_request, {}};
    EXPECT_EQ(fetch("a"), "UNKNOWN_SERVER_ERROR");
    state.error = {coordinator_not_available, {}};
    pass(100);
    EXPECT_EQ(fetch("a"), "");
    state.error = {};
    pass(100);
    EXPECT_TRUE(woken);
    EXPECT_EQ(fetch("a"), "0-0x1");
}

TEST_F(ShareLeaders, LocksSurviveANewEpochButNotAnotherLeader) {
    append({"0"});
    fetch("a");
    log().assign(replication::testing::led_alone(1));
    EXPECT_EQ(fetch("b"), "");
    state.holds_writes = true;
    acknowledge("a", {0, 0, accept});
    move_away(2);
    EXPECT_TRUE(woken);
    EXPECT_THAT(results, testing::ElementsAre(not_leader_or_follower));
    EXPECT_EQ(fetch("b"), "NOT_LEADER_OR_FOLLOWER");
}

TEST_F(ShareLeaders, LocksSurviveTheRemovalOfSeveralFollowers) {
    append({"0", "1"});
    fetch("a");
    log().assign(replication::testing::led_alone(3));
    acknowledge("a", {0, 0, accept});
    EXPECT_THAT(results, testing::ElementsAre(none));
    EXPECT_EQ(state.writes.back().leader_epoch, 0) << "so that any later leader's read fences it";
    append({"2"});
    EXPECT_EQ(fetch("b"), "2-2x1");
}

TEST_F(ShareLeaders, NothingIsDeliveredByAStateThatAnotherLeaderHasReadMeanwhile) {
    append({"0"});
    fetch("a");
    append({"1", "2"});
    state.stored.leader_epoch = 1;
    state.stored.start_offset = 2;
    log().assign(replication::testing::led_alone(2));
    EXPECT_EQ(fetch("a"), "2-2x1");
}

TEST_F(ShareLeaders, ADrainedPartitionDeliversAgainIfItNeverSawTheOtherLeader) {
    fetch("a");
    drain(1);
    log().assign(replication::testing::led_alone(2));
    append({"0"});
    EXPECT_EQ(fetch("a"), "0-0x1");
}

TEST_F(ShareLeaders, AStartOffsetBeyondTheEndHasNoLag) {
    state.stored.start_offset = 1;
    fetch("a");
    EXPECT_THAT(leaders.stats(shards.at(0), 10).lags, testing::IsEmpty());
    append({"0"});
    EXPECT_THAT(leaders.stats(shards.at(0), 10).lags, testing::ElementsAre(testing::Pair(key, 0)));
}

TEST_F(ShareLeaders, ADrainEndsOnceAllAcknowledgementsAreDurable) {
    append({"0", "1"});
    fetch("a");
    drain(1);
    drain(1);
    append({"2"});
    acknowledge("a", {0, 0, release});
    EXPECT_EQ(fetch("b"), "") << "neither released nor new records are acquired";
    state.holds_writes = true;
    acknowledge("a", {1, 1, accept});
    EXPECT_EQ(drained, 0);
    state.held_writes.front()({});
    shards.settle();
    EXPECT_EQ(drained, 2);
    EXPECT_THAT(results, testing::ElementsAre(none, none));
    EXPECT_FALSE(woken);
    move_away(1);
    EXPECT_TRUE(woken);
}

TEST_F(ShareLeaders, ADrainEndsWhenTheLeaderMoves) {
    append({"0"});
    fetch("a");
    drain(1);
    move_away(1);
    pass(1000);
    EXPECT_EQ(drained, 1);
}

TEST_F(ShareLeaders, APartitionThatIsLoadedDuringADrainDeliversOnceItsLeaderIsBack) {
    append({"0"});
    drain(1);
    EXPECT_EQ(drained, 1);
    pass(1000);
    EXPECT_EQ(fetch("a"), "");
    move_away(1);
    log().assign(replication::testing::led_alone(2));
    shards.settle();
    EXPECT_EQ(fetch("a"), "0-0x1");
}

TEST_F(ShareLeaders, ALateDrainHasNoEffect) {
    log().assign(replication::testing::led_alone(2));
    append({"0"});
    fetch("a");
    drain(1);
    EXPECT_EQ(drained, 1);
    append({"1"});
    EXPECT_EQ(fetch("a"), "1-1x1");
}

// KAFKA-20505
TEST_F(ShareLeaders, TheCallbackOfAnAcknowledgementMayFetch) {
    append({"0"});
    fetch("a");
    fetch("b");
    const Acknowledgement range{0, 0, release};
    std::string acquired;
    leaders.acknowledge(key, "a", {&range, 1}, [&](const auto&) { acquired = fetch("a"); });
    shards.settle();
    EXPECT_EQ(acquired, "0-0x2");
}

TEST_F(ShareLeaders, AnIdlePartitionIsUnloadedOnceItHasNoLag) {
    append({"0", "1"});
    fetch("a");
    acknowledge("a", {1, 1, accept});
    pass(ServedPartition::idle_timeout_ms + 1000);
    EXPECT_THAT(leaders.stats(shards.at(0), 10).lags, testing::ElementsAre(testing::Pair(key, 1)));
    log().delete_records(2, timeout, [](const auto&) {});
    pass(3000);
    EXPECT_EQ(state.stored.start_offset, 2);
    EXPECT_THAT(leaders.stats(shards.at(0), 10).lags, testing::IsEmpty());
}

TEST_F(ShareLeaders, TheCountsOfAGroupExpireAfterItsLastPartition) {
    append({"0"});
    fetch("a");
    acknowledge("a", {0, 0, accept});
    pass(ServedPartition::idle_timeout_ms + GroupCounts::retention_ms / 2);
    EXPECT_EQ(leaders.stats(shards.at(0), 0).counts.at("g").accepted, 1);
    pass(GroupCounts::retention_ms);
    EXPECT_THAT(leaders.stats(shards.at(0), 0).counts, testing::IsEmpty());
}

TEST_F(ShareLeaders, DeadLettersHaveKafkasHeaders) {
    environment.group_settings.dead_letter_topic = "dlq.orders";
    append({"0", "1"});
    fetch("a");
    acknowledge("a", {1, 1, reject});
    EXPECT_THAT(dead_letters(1000),
                testing::ElementsAre("null __dlq.errors.topic=orders __dlq.errors.partition=0 "
                                     "__dlq.errors.offset=1 __dlq.errors.group=g "
                                     "__dlq.errors.delivery.count=1 "
                                     "__dlq.errors.message=Offset rejected by client."));
    EXPECT_EQ(leaders.stats(shards.at(0), 0).counts.at("g").dead_letters, 1);
}

TEST_F(ShareLeaders, DeadLettersCopyTheRecordsThatFitTheirTopic) {
    using testing::StartsWith;
    environment.group_settings.dead_letter_topic = "dlq.orders";
    environment.group_settings.dead_letter_copies_record = true;
    append({"0", "1"});
    append({std::string(700, 'x'), "3"}, {.compression = {kafka::Codec::gzip}});
    fetch("a");
    acknowledge("a", {0, 0, accept});
    acknowledge("a", {1, 3, reject});
    EXPECT_THAT(dead_letters(600),
                testing::ElementsAre(StartsWith("1 "), StartsWith("null __dlq")));
    EXPECT_EQ(state.stored.start_offset, 3);
    EXPECT_THAT(dead_letters(600), testing::ElementsAre(StartsWith("3 ")));
    EXPECT_EQ(state.stored.start_offset, 4);
    EXPECT_EQ(too_large, 1U);
}

TEST_F(ShareLeaders, DeadLettersOfDeletedRecordsHaveOnlyHeaders) {
    using testing::StartsWith;
    environment.group_settings.dead_letter_topic = "dlq.orders";
    environment.group_settings.dead_letter_copies_record = true;
    append({"0", "1"});
    fetch("a");
    log().delete_records(1, timeout, [](const auto&) {});
    shards.settle();
    acknowledge("a", {0, 1, reject});
    EXPECT_THAT(dead_letters(1000), testing::ElementsAre(StartsWith("null ")));
    EXPECT_THAT(dead_letters(1000), testing::ElementsAre(StartsWith("1 ")));
    EXPECT_EQ(state.stored.start_offset, 2);
}

TEST_F(ShareLeaders, APartitionIsReportedAsBlockedWhileItsDeadLettersKeepFailing) {
    const auto fail_for = [this](base::InstantMs ms) {
        for (; ms > 0; ms -= 100) {
            for (auto& [request, done] : std::exchange(environment.dead_letters, {}))
                done(kafka::Error{invalid_record, "no key"});
            pass(100);
        }
    };
    append({"0", "1"});
    fetch("a");
    for (const base::Offset offset : {0, 1}) {
        environment.group_settings.dead_letter_topic = "dlq.orders";
        acknowledge("a", {offset, offset, reject});
        fail_for(ServedPartition::blocked_after_ms - 100);
        EXPECT_THAT(environment.blocked, testing::IsEmpty());
        fail_for(1100);
        const BlockedPartition expected{
            key, invalid_record,
            "dead letters can't be written to dlq.orders: INVALID_RECORD (no key)"};
        EXPECT_THAT(environment.blocked, testing::ElementsAre(expected));
        EXPECT_EQ(leaders.blocked(key), expected);
        EXPECT_EQ((leaders.stats(shards.at(0), 0).blocked[{"g", invalid_record}]), 1);
        pass(5000);
        if (offset == 0) dead_letters(1000);
        else environment.group_settings.dead_letter_topic.clear();
        pass(1000);
        EXPECT_THAT(environment.blocked, testing::IsEmpty());
    }
}

}  // namespace
}  // namespace share
