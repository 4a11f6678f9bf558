#pragma once
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "common/io/memory_disk.h"
#include "common/kafka/records/records.h"
#include "storage/cleaner/batches.h"
#include "storage/cleaner/cleanable_log.h"
#include "storage/read_fixture.h"
#include "storage/scrub.h"
#include "storage/store/memory_store.h"

namespace storage::cleaner {

/// A log whose segments hold two single-record batches each, and helpers to compact it.
class PassTest : public testing::Test {
  protected:
    using Options = kafka::BatchBuilder::Options;
    static constexpr base::TimestampMs now = 5'000'000;

    PassTest() {
        EXPECT_TRUE(disk->make_directories("data").ok() && disk->sync_directory("/").ok());
        config.segment_bytes = 160;
        config.cleanup_compact = true;
        open();
    }
    void open() {
        log.reset();
        auto opened = open_log({"data/t-0", id, disk.get(), store.get()}, config, now);
        ASSERT_TRUE(opened.ok()) << opened.status();
        log = *std::move(opened);
    }
    void crash() {
        log.reset();
        disk = disk->after_process_crash();
        store = store->after_process_crash();
        open();
    }
    void append(const std::vector<Entry>& entries, const Options& options = {}) {
        auto bytes = batch_of(entries, options);
        const auto done = log->append(bytes, epoch, now);
        ASSERT_TRUE(done.ok()) << done.error().message;
    }
    void end_transaction(bool commit, int64_t producer = 7) {
        const kafka::TransactionMarker marker{.producer = {producer},
                                              .producer_epoch = 0,
                                              .coordinator_epoch = 0,
                                              .committed = commit};
        ASSERT_TRUE(log->append_marker(marker, 1, epoch, now).ok());
    }
    Options in_transaction(int32_t sequence, int64_t producer = 7) {
        return {.producer_id = {producer},
                .producer_epoch = 0,
                .base_sequence = sequence,
                .transactional = true};
    }
    void sync() {
        if (auto taken = log->take_sync()) log->synced(*taken, taken->run());
        ASSERT_EQ(log->synced(), log->end());
    }
    /// One pass, with everything committed, and no other replica.
    void clean(base::TimestampMs at = now) {
        sync();
        ASSERT_TRUE(log->compaction().settle(log->compaction().cleaned(), at).ok());
        const auto done = cleaner::clean(*log, log->end(), at, map);
        ASSERT_TRUE(done.ok()) << done.status();
    }
    /// The bytes sent to a follower that fetches from this offset.
    base::Bytes bytes_from(base::Offset from) const { return bytes_of(*log, from, log->end()); }
    static base::Bytes bytes_of(const PartitionLog& log, base::Offset from, base::Offset to) {
        base::Bytes all;
        const auto read = read_across_segments(log, from, to, 1 << 20, true);
        EXPECT_TRUE(read.ok()) << read.status();
        for (const auto& slice : read->slices) {
            base::Bytes part(slice.size);
            EXPECT_TRUE(slice.file->read_at(slice.position, part).ok());
            all.insert(all.end(), part.begin(), part.end());
        }
        return all;
    }
    std::unique_ptr<PartitionLog> open_follower(int32_t number = 1) {
        const std::string directory = "data/f-" + std::to_string(number);
        auto opened = open_log({directory, {{1, 2}, number}, disk.get(), store.get()}, config, now);
        EXPECT_TRUE(opened.ok()) << opened.status();
        return *std::move(opened);
    }
    std::vector<std::string> files() { return *disk->list("data/t-0"); }

    /// "1:b=1 4:a=3": the records from an offset on, read as a consumer would.
    std::string content(base::Offset from = 0) const {
        std::string out;
        for (base::Offset at = std::max(from, log->start()); at < log->end();) {
            const auto read = log->read(at, log->end(), 1, true);
            EXPECT_TRUE(read.ok()) << read.status();
            if (!read.ok() || read->slices.empty()) return out + "nothing at " + std::to_string(at);
            const auto& slice = read->slices[0];
            const auto bytes = read_batch(*slice.file, slice.position, slice.size);
            EXPECT_TRUE(bytes.ok()) << bytes.status();
            const kafka::BatchView batch(*bytes);
            EXPECT_LE(batch.base_offset(), at);
            EXPECT_GT(batch.next_offset(), at);
            at = batch.next_offset();
            if (batch.control()) {
                out += std::to_string(batch.base_offset()) +
                       (kafka::parse_marker(batch)->committed ? "!commit " : "!abort ");
                continue;
            }
            kafka::RecordReader reader(batch, batch.records());
            while (reader.next()) {
                const auto& r = reader.record();
                if (r.offset < from) continue;
                out += std::to_string(r.offset) + ":" + std::string(base::as_text(*r.key)) + "=" +
                       (r.value ? std::string(base::as_text(*r.value)) : "") + " ";
            }
        }
        return out;
    }

    std::unique_ptr<io::MemoryDisk> disk = std::make_unique<io::MemoryDisk>(1);
    std::unique_ptr<MemoryStore> store = std::make_unique<MemoryStore>();
    base::TopicPartition id{{1, 2}, 0};
    LogConfig config;
    KeyMap map{1 << 14, {3, 4}};
    base::LeaderEpoch epoch = 1;
    std::unique_ptr<PartitionLog> log;
};

}  // namespace storage::cleaner
