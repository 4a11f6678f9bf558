#pragma once
#include <gtest/gtest.h>

#include <atomic>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "replication/partition.h"
#include "replication/testing.h"
#include "storage/store/memory_store.h"

namespace replication {

constexpr std::chrono::milliseconds kTimeout{1000};

constexpr base::TopicPartition kId{.topic = {1, 2}, .index = 0};

/// What a partition has asked of others.
class Peers final : public Exchange, public Proposals {
  public:
    void opened(const base::TopicPartition&) override {}
    void closed(const base::TopicPartition&) override {}
    void send(const base::TopicPartition&, base::BrokerId to, const replica::Message& m) override {
        sent.emplace_back(to.value, m);
    }
    void appended(const base::TopicPartition&, const kafka::BatchBytes& batch) override {
        appended_at.push_back(kafka::BatchView(batch.front()).base_offset());
    }
    void grown(const base::TopicPartition&) override { ++grown_count; }
    void detach(const base::TopicPartition&, base::BrokerId follower) override {
        detached.push_back(follower.value);
    }
    void unfollow(const base::TopicPartition&) override {}
    void propose(const base::TopicPartition&, const replica::Proposal& p) override {
        proposals.push_back(p);
    }
    template <class M>
    M last() const {
        return std::get<M>(sent.back().second);
    }

    std::vector<std::pair<int, replica::Message>> sent;
    std::vector<replica::Proposal> proposals;
    std::vector<int> detached;
    std::vector<base::Offset> appended_at;
    int grown_count = 0;
};

class PartitionTest : public ::testing::Test {
  protected:
    PartitionTest() { open({}); }
    // A partition that a test's failures leave unclean is let go of here.
    ~PartitionTest() override {
        if (partition) partition->abandon();
    }

    void open(Partition::Options options, base::LeaderEpoch epoch = 0) {
        auto log = storage::Log::open({.directory = "/data/p",
                                       .id = kId,
                                       .disk = dir ? &dir->disk() : &disk,
                                       .store = &store},
                                      config, io::wall_clock());
        ASSERT_TRUE(log.ok()) << log.status();
        partition = std::make_unique<Partition>(
            *std::move(log), shards, shards.at(0),
            Partition::Identity{kId, {testing::kSelf, testing::kBrokerEpoch}, &session_end},
            options, peers, peers, dir);
        if (epoch >= 0) partition->assign(testing::led_alone(epoch));
        shards.settle();
    }
    void reopen(Partition::Options options, base::LeaderEpoch epoch) {
        partition->abandon();
        partition.reset();
        open(options, epoch);
    }

    static base::Bytes batch(int records, kafka::BatchBuilder::Options options = {}) {
        kafka::BatchBuilder builder(options);
        for (int i = 0; i < records; ++i) builder.add(1000 + i, "k", "value");
        return std::move(builder).build();
    }

    /// Appends `records`; the outcome is noted in `log` as "name=first-last" or "name!code".
    void append(const std::string& name, int records, Acks acks = Acks::all,
                kafka::BatchBuilder::Options options = {}) {
        auto bytes = batch(records, options);
        partition->append(bytes, acks, kTimeout,
                          [this, name](const auto& outcome) { note(name, outcome); });
    }
    void note(const std::string& name, const kafka::Outcome<storage::Appended>& outcome) {
        if (outcome.ok()) {
            done.push_back(name + "=" + std::to_string(outcome->first) + "-" +
                           std::to_string(outcome->last));
        } else {
            done.push_back(name + "!" + std::to_string(static_cast<int>(outcome.error().code)));
        }
    }
    /// The outcome is noted as "name=low watermark" or "name!code".
    void delete_records(const std::string& name, base::Offset offset) {
        const base::Offset start = partition->log().start();
        partition->delete_records(offset, kTimeout, [this, name](const auto& low) {
            done.push_back(low.ok()
                               ? name + "=" + std::to_string(*low)
                               : name + "!" + std::to_string(static_cast<int>(low.error().code)));
        });
        if (partition->log().start() != start) shards.settle();  // syncs the new start
    }
    /// A transactional batch of one record.
    void write(int64_t producer, int32_t sequence, int16_t epoch = 0) {
        append("", 1, Acks::leader,
               {.producer_id = {producer},
                .producer_epoch = epoch,
                .base_sequence = sequence,
                .transactional = true});
        EXPECT_NE(take_done().at(0)[0], '!');
    }
    /// Noted as by append().
    void end(const std::string& name, int64_t producer, bool committed, int16_t epoch = 0) {
        partition->append_marker({{producer}, epoch, 1, committed}, 1, kTimeout,
                                 [this, name](const auto& outcome) { note(name, outcome); });
    }
    uint64_t watch(const std::string& name, base::Offset offset, bool committed = false) {
        return partition->watch(
            offset, [this, name] { done.push_back(name); }, committed);
    }
    std::vector<std::string> take_done() { return std::exchange(done, {}); }

    kafka::ErrorCode read_error(const Partition::ReadFrom& from) {
        const auto read = partition->read(from);
        return read.ok() ? kafka::ErrorCode::none : read.error().code;
    }

    io::MemoryDisk disk;
    storage::MemoryStore store;
    storage::LogConfig config;
    io::FakeShards shards;
    Peers peers;
    std::atomic<base::InstantMs> session_end{std::numeric_limits<base::InstantMs>::max()};
    std::shared_ptr<LogDir> dir;  // none: it has no other partitions
    std::unique_ptr<Partition> partition;
    std::vector<std::string> done;
};

}  // namespace replication
