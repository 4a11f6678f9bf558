#pragma once
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "replication/partition.h"
#include "replication/testing.h"
#include "services/transactions/coordinators.h"
#include "storage/store/memory_store.h"

namespace transactions {

using coordination::coordinator_log_of;
using coordination::CoordinatorLog;
using kafka::ErrorCode;
using std::chrono::milliseconds;

struct TestClocks final : Clocks {
    Now now() override { return {time, 1'700'000'000'000 + time + ahead}; }
    Now trusted_now() override { return {time, 1'700'000'000'000 + time}; }
    base::InstantMs time = 0;
    base::InstantMs ahead = 0;  // the error of the wall clock
};

/// Holds markers until the test completes them.
struct TestEnvironment final : Environment {
    using Marked = base::Function<void(const Partition&, ErrorCode)>;

    void write_markers(io::Shard&, Markers sent, Marked marked) override {
        markers.emplace_back(std::move(sent), std::move(marked));
    }
    void new_producer_id(io::Shard&, base::Function<void(kafka::Outcome<int64_t>)> done) override {
        done(++last_producer);
    }
    bool exists(const io::Shard&, const Partition& p) const override {
        return !missing.contains(p);
    }
    int16_t transaction_version(const io::Shard&) const override { return version; }

    std::deque<std::pair<Markers, Marked>> markers;
    std::set<Partition> missing;
    int64_t last_producer = 100;
    int16_t version = 2;
};

/// Fails appends as the test specifies.
class FailingLog final : public CoordinatorLog {
  public:
    struct Failure {
        ErrorCode error;
        bool written = false;  // despite the error
    };

    FailingLog(std::unique_ptr<CoordinatorLog> inner, std::deque<Failure>& failures)
        : inner_(std::move(inner)), failures_(failures) {}

    void append(base::MutableView batch, AppendDone done) override {
        if (failures_.empty()) return inner_->append(batch, std::move(done));
        const auto failure = failures_.front();
        failures_.pop_front();
        if (failure.written) inner_->append(batch, [](const auto&) {});
        done(kafka::Error{failure.error, "as the test wants it"});
    }
    void append_marker(const kafka::TransactionMarker& marker, int16_t transaction_version,
                       AppendDone done) override {
        inner_->append_marker(marker, transaction_version, std::move(done));
    }
    kafka::Outcome<storage::LogRead> read(base::Offset from, base::LeaderEpoch epoch,
                                          uint32_t max_bytes) const override {
        return inner_->read(from, epoch, max_bytes);
    }
    uint64_t watch(base::Offset offset, base::Function<void()> wake) override {
        return inner_->watch(offset, std::move(wake));
    }
    void delete_records(base::Offset offset) override { inner_->delete_records(offset); }
    void unwatch(uint64_t key) override { inner_->unwatch(key); }
    bool leading() const override { return inner_->leading(); }
    bool is_current() const override { return inner_->is_current(); }
    base::LeaderEpoch epoch() const override { return inner_->epoch(); }
    base::Offset start() const override { return inner_->start(); }
    base::Offset end() const override { return inner_->end(); }
    base::Offset high_watermark() const override { return inner_->high_watermark(); }
    const storage::Forgotten& forgotten() const override { return inner_->forgotten(); }
    io::Shard& shard() override { return inner_->shard(); }

  private:
    const std::unique_ptr<CoordinatorLog> inner_;
    std::deque<Failure>& failures_;
};

/// A real partition on an in-memory disk, one manually driven shard, and the transactional id
/// "ord".
class TransactionCoordinatorTest : public testing::Test {
  protected:
    std::atomic<base::InstantMs> session_end{std::numeric_limits<base::InstantMs>::max()};
    const replication::Partition::Identity identity{
        {.topic = {1, 3}, .index = 0},
        {replication::testing::kSelf, replication::testing::kBrokerEpoch},
        &session_end};

    TransactionCoordinatorTest() {
        auto own = std::make_unique<TestClocks>();
        clocks = own.get();
        coordinators = std::make_unique<Coordinators>(shards, Config{.timeout_check_ms = 1},
                                                      environment, std::move(own));
        coordinators->topic_exists(1);
        open();
        lead(0);
    }
    ~TransactionCoordinatorTest() override {
        coordinators->remove(0);
        partition->abandon();
    }

    void open() {
        auto log = storage::Log::open({.directory = "/data/__transaction_state-0",
                                       .id = identity.id,
                                       .disk = &disk,
                                       .store = &store},
                                      {}, clocks->now().wall);
        CHECK(log.ok()) << log.status();
        partition = std::make_unique<replication::Partition>(
            *std::move(log), shards, shards.at(0), identity, replication::Partition::Options{},
            alone, alone);
    }
    /// Makes this broker the leader and only replica.
    void lead(base::LeaderEpoch epoch) {
        partition->assign(replication::testing::led_alone(epoch));
        coordinators->lead(
            0, std::make_unique<FailingLog>(coordinator_log_of(*partition), failures), epoch);
        shards.settle();
    }
    /// Fails over to another process with the same disk.
    void fail_over(base::LeaderEpoch epoch) {
        coordinators->remove(0);
        partition->abandon();
        environment.markers.clear();
        open();
        lead(epoch);
    }
    void pass(int64_t ms) {
        for (; ms > 0; ms -= 20) {
            clocks->time += 20;
            shards.pass(milliseconds(20));
            shards.settle();
        }
    }
    /// Completes the oldest markers with this result.
    void mark(ErrorCode result = ErrorCode::none) {
        ASSERT_FALSE(environment.markers.empty());
        auto [sent, marked] = std::move(environment.markers.front());
        environment.markers.pop_front();
        for (const auto& p : sent.partitions) marked(p, result);
    }

    using Slot = std::shared_ptr<std::optional<Response>>;
    std::pair<Slot, base::Function<void(Response)>> slot() {
        auto slot = std::make_shared<std::optional<Response>>();
        return {slot, [slot](Response response) {
                    EXPECT_FALSE(*slot) << "answered twice";
                    *slot = response;
                }};
    }
    Slot initialize(Producer expected = {}) {
        auto [response, reply] = slot();
        coordinators->initialize(shards.at(0), {"ord", 60'000, expected}, std::move(reply));
        return response;
    }
    Slot add(Producer producer, std::set<Partition> partitions) {
        auto [response, reply] = slot();
        coordinators->add(shards.at(0), {"ord", producer, std::move(partitions), 2},
                          std::move(reply));
        return response;
    }
    Slot end(Producer producer, bool commit = true) {
        auto [response, reply] = slot();
        coordinators->end(shards.at(0), {"ord", producer, commit, 2}, std::move(reply));
        return response;
    }
    /// Runs the shard until it is idle, and returns the response.
    Response settled(const Slot& response) {
        shards.settle();
        EXPECT_TRUE(*response) << "no answer";
        return response->value_or(Response{.error = ErrorCode::unknown_server_error});
    }
    Producer begin(std::set<Partition> partitions = {{"a", 0}}) {
        const auto producer = settled(initialize()).producer;
        EXPECT_EQ(settled(add(producer, std::move(partitions))).error, ErrorCode::none);
        return producer;
    }
    coordination::Listing<ListedTransaction> list(kafka::ListTransactionsRequest request = {}) {
        std::optional<coordination::Listing<ListedTransaction>> listed;
        coordinators->list(
            shards.at(0), std::move(request), [](const auto&) { return true; },
            [&](auto all) { listed = std::move(all); });
        shards.run_posted();
        return listed.value();
    }
    std::string state(const std::string& id = "ord") {
        std::string state;
        coordinators->describe(shards.at(0), {.transactional_ids = {id}}, [&](const auto& all) {
            const auto& one = all.transaction_states.at(0);
            state = one.error_code == ErrorCode::none ? one.transaction_state
                                                      : std::string(kafka::name(one.error_code));
        });
        return state;
    }

    io::MemoryDisk disk;
    storage::MemoryStore store;
    io::FakeShards shards;
    replication::Alone alone;
    TestEnvironment environment;
    std::deque<FailingLog::Failure> failures;
    TestClocks* clocks = nullptr;
    std::unique_ptr<Coordinators> coordinators;
    std::unique_ptr<replication::Partition> partition;
};

}  // namespace transactions
