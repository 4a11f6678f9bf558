#include "services/share/state/table.h"

#include <gtest/gtest.h>

#include <deque>

namespace share::state {
namespace {

using kafka::ErrorCode;

class StateTableTest : public testing::Test {
  protected:
    static constexpr auto accepted = DeliveryState::acknowledged;

    RequestId submit(const Request& request) {
        take(table.submit(now, request, ++last_request));
        return last_request;
    }
    void take(Effects effects) {
        for (auto& write : effects.writes) in_flight.push_back(std::move(write));
        for (auto& [id, response] : effects.responses)
            EXPECT_TRUE(responses.emplace(id, std::move(response)).second);
    }
    void commit_one() {
        log.push_back(in_flight.front().second);
        take(table.committed(in_flight.front().first, std::ssize(log) - 1));
        in_flight.pop_front();
    }
    void commit_all() {
        while (!in_flight.empty()) commit_one();
    }
    Response call(const Request& request) {
        const auto id = submit(request);
        commit_all();
        return responses.at(id);
    }
    ErrorCode error_of(const Request& request) { return call(request).error.code; }
    /// Initializes with state epoch 1 at offset 10, and reads with leader epoch 5.
    void open(const Key& which) {
        ASSERT_EQ(error_of(InitializeRequest{which, 1, 10}), ErrorCode::none);
        ASSERT_EQ(error_of(ReadRequest{which, 5}), ErrorCode::none);
    }
    WriteRequest accept(base::Offset offset) const {
        return {key, 1, 5, 10, 1, {{offset, offset, accepted, 1}}};
    }
    void sweep(bool topics_exist = true) {
        take(table.sweep(now, {}, [topics_exist](const auto&) { return topics_exist; }));
        commit_all();
    }
    std::optional<State> replayed(const Key& which) const {
        Table other(config);
        for (auto offset = table.first_needed_offset(); offset < std::ssize(log); ++offset)
            other.replay(offset, log[static_cast<size_t>(offset)]);
        const auto* state = other.find(which);
        return state ? std::optional(*state) : std::nullopt;
    }

    const Key key{"g", {{1, 2}, 0}};
    const Key other_key{"g", {{1, 2}, 1}};
    const Config config{.updates_per_snapshot = 3,
                        .cold_snapshot_interval_ms = 100,
                        .max_share_partitions = 2,
                        .max_state_batches = 6};
    Table table{config};
    base::TimestampMs now = 1000;
    RequestId last_request = 0;
    std::deque<std::pair<WriteId, Record>> in_flight;
    std::vector<Record> log;
    std::map<RequestId, Response> responses;
};

TEST_F(StateTableTest, UninitializedPartition) {
    EXPECT_EQ(error_of(ReadRequest{key, 0}), ErrorCode::invalid_request);
    EXPECT_EQ(error_of(accept(10)), ErrorCode::invalid_request);
    EXPECT_EQ(error_of(DeleteRequest{key}), ErrorCode::none);
    EXPECT_EQ(call(SummaryRequest{key}).state, State{});
    EXPECT_TRUE(log.empty());
    EXPECT_EQ(table.size(), 0u);
}

TEST_F(StateTableTest, WritesAreMergedAndTheStartOffsetNeverFalls) {
    open(key);
    call(WriteRequest{key, 1, 5, 12, 2, {{14, 15, accepted, 1}}});
    call(WriteRequest{key, 1, 5, 10, 3, {{10, 10, accepted, 1}, {16, 16, accepted, 1}}});
    EXPECT_EQ(call(ReadRequest{key, -1}).state, (State{{1, 5, 12, 2}, {{14, 16, accepted, 1}}}));
    EXPECT_EQ(call(SummaryRequest{key}).state, (State{{1, 5, 12, 2}, {}}));
}

TEST_F(StateTableTest, ConcurrentWritesDoNotCountARecordTwice) {
    open(key);
    call(WriteRequest{key, 1, 5, 10, 9, {{11, 19, accepted, 1}}});
    submit(WriteRequest{key, 1, 5, 20, 0, {}});  // completes offset 10
    submit(WriteRequest{key, 1, 5, 10, 9, {{20, 20, DeliveryState::available, 1}}});
    commit_all();
    EXPECT_EQ(call(SummaryRequest{key}).state, (State{{1, 5, 20, 0}, {}}));
    EXPECT_EQ(replayed(key), *table.find(key));
}

TEST_F(StateTableTest, ReadFencesOlderLeadersDurably) {
    open(key);
    const auto read = submit(ReadRequest{key, 6});
    const auto write = submit(accept(10));
    EXPECT_FALSE(responses.contains(read) || responses.contains(write));
    commit_all();
    EXPECT_EQ(responses.at(write).error.code, ErrorCode::fenced_leader_epoch);
    EXPECT_EQ(error_of(ReadRequest{key, 5}), ErrorCode::fenced_leader_epoch);
    EXPECT_EQ(replayed(key), (State{{1, 6, 10, 0}, {}}));
}

TEST_F(StateTableTest, OnlyAHigherStateEpochResets) {
    open(key);
    call(accept(11));
    EXPECT_EQ(error_of(InitializeRequest{key, 0, 0}), ErrorCode::fenced_state_epoch);
    EXPECT_EQ(error_of(InitializeRequest{key, 1, 0}), ErrorCode::none);
    EXPECT_EQ(table.find(key)->batches.size(), 1u);
    call(InitializeRequest{key, 2, 0});
    EXPECT_EQ(call(ReadRequest{key, 5}).state, (State{{2, 5, 0, 0}, {}}));
    EXPECT_EQ(error_of(accept(11)), ErrorCode::fenced_state_epoch);
}

TEST_F(StateTableTest, ARecreatedGroupIsNotWrittenToBeforeItIsRead) {
    open(key);
    call(DeleteRequest{key});
    call(InitializeRequest{key, 1});
    EXPECT_EQ(error_of(accept(10)), ErrorCode::fenced_state_epoch);
}

TEST_F(StateTableTest, AFailedWriteIsUndoneAndFailsLaterRequests) {
    open(key);
    const auto before = submit(accept(11));
    const auto failing = submit(accept(13));
    const auto after = submit(accept(15));
    const auto summary = submit(SummaryRequest{key});
    take(table.failed(in_flight[1].first));
    in_flight.erase(in_flight.begin() + 1);
    const auto read = submit(ReadRequest{key, -1});
    commit_all();
    EXPECT_EQ(responses.at(before).error.code, ErrorCode::none);
    for (const auto id : {failing, after, summary})
        EXPECT_EQ(responses.at(id).error.code, ErrorCode::coordinator_not_available);
    EXPECT_EQ(responses.at(read).state.batches,
              (std::vector<StateBatch>{{11, 11, accepted, 1}, {15, 15, accepted, 1}}));
    EXPECT_EQ(replayed(key), responses.at(read).state);
}

TEST_F(StateTableTest, ASnapshotFollowsTheUpdatesAndFreesTheLog) {
    open(key);
    for (base::Offset offset = 11; offset < 14; ++offset) call(accept(offset));
    EXPECT_EQ(table.first_needed_offset(), 1);
    call(accept(14));
    EXPECT_EQ(table.first_needed_offset(), 5);
    EXPECT_EQ(replayed(key), (State{{1, 5, 10, 1}, {{11, 14, accepted, 1}}}));
}

TEST_F(StateTableTest, IdleSnapshotsAreRewrittenOnlyWhileTheLogChanges) {
    open(other_key);
    now += 50;
    open(key);
    now += 50;
    sweep();
    EXPECT_EQ(log.size(), 5u);
    EXPECT_EQ(table.first_needed_offset(), 3);
    EXPECT_EQ(replayed(other_key), *table.find(other_key));
    now += 1000;
    sweep();
    EXPECT_EQ(log.size(), 5u);
}

TEST_F(StateTableTest, TheStateOfDeletedTopicsIsDeleted) {
    open(key);
    call(accept(11));
    sweep(false);
    EXPECT_EQ(table.size(), 0u);
    EXPECT_EQ(table.first_needed_offset(), 3);
    EXPECT_EQ(replayed(key), std::nullopt);
}

TEST_F(StateTableTest, Bounds) {
    open(key);
    open(other_key);
    EXPECT_EQ(error_of(InitializeRequest{{"h", key.partition}, 1}), ErrorCode::invalid_request);
    EXPECT_EQ(error_of(InitializeRequest{key, 2, -2}), ErrorCode::invalid_request);
    EXPECT_EQ(error_of(accept(-1)), ErrorCode::invalid_request);
    for (base::Offset i = 0; i < 6; ++i) EXPECT_EQ(error_of(accept(11 + 2 * i)), ErrorCode::none);
    EXPECT_EQ(error_of(accept(30)), ErrorCode::invalid_request);
    EXPECT_EQ(error_of(accept(12)), ErrorCode::none);
}

}  // namespace
}  // namespace share::state
