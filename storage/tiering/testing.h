#pragma once
#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "common/io/object/memory_store.h"
#include "common/kafka/records/builder.h"
#include "storage/tiering/archiver.h"
#include "storage/tiering/reader.h"

namespace tiering::testing {

inline constexpr base::TopicPartition kPartition{{1, 2}, 0};
inline constexpr int64_t kBucketId = 7;
inline constexpr int kBatchRecords = 2;
/// Two test batches to a block.
inline constexpr Limits kLimits{
    .block_bytes = 200, .blocks_per_object = 2, .entries_per_page = 2, .read_ahead_blocks = 2};

/// A ring of the keys that consist of these letters.
inline KeyRing ring_of(std::string_view letters) {
    std::string text;
    for (const char letter : letters) text += absl::Base64Escape(std::string(32, letter)) + "\n";
    return *KeyRing::parse(text);
}

/// Each record's timestamp is ten times its offset, except that of the `newest` record.
inline base::Bytes batch_at(base::Offset first, size_t value_bytes = 1, base::Offset newest = -1) {
    kafka::BatchBuilder builder({.base_offset = first, .leader_epoch = 0});
    for (int i = 0; i < kBatchRecords; ++i)
        builder.add(first + i == newest ? 99'000 : 10 * (first + i), "",
                    std::string(value_bytes, 'v'));
    return std::move(builder).build();
}

inline base::Bytes bytes_of(const storage::LogRead& read) {
    base::Bytes out(read.bytes);
    for (const auto& slice : read.slices) CHECK(slice.file->read_at(slice.position, out).ok());
    return out;
}

/// Closed segments of batch_at().
class FakeLog final : public LocalLog {
  public:
    /// Returns its file.
    io::File& add_segment(int batches, size_t value_bytes = 1) {
        const std::shared_ptr<io::File> file =
            *disk_.open("/" + std::to_string(++files_), io::Open::create_new);
        const base::Offset base = end;
        for (int i = 0; i < batches; ++i, end += kBatchRecords) {
            const base::Bytes batch = batch_at(end, value_bytes, newest);
            const base::View view = batch;
            CHECK(file->append({&view, 1}).ok());
        }
        segments_.push_back({base, end, file->size(), file});
        return *file;
    }
    /// Removes the segments that end at or before the offset.
    void remove_up_to(base::Offset offset) {
        for (; !segments_.empty() && segments_.front().end <= offset; segments_.pop_front())
            first = std::max(first, segments_.front().end);
    }

    base::Offset start() const override { return first; }
    std::optional<storage::ClosedSegment> stable_segment(base::Offset offset) const override {
        const auto found =
            std::ranges::upper_bound(segments_, offset, {}, &storage::ClosedSegment::end);
        return found == segments_.end() ? std::nullopt : std::optional(*found);
    }
    storage::AbortedSearch aborted(base::Offset from, base::Offset to) const override {
        return storage::AbortedSearch::among(aborted_transactions, from, to);
    }
    uint64_t bytes_from(base::Offset offset) const override {
        uint64_t bytes = 0;
        for (const auto& segment : segments_) bytes += segment.base >= offset ? segment.bytes : 0;
        return bytes;
    }
    void suspect(base::Offset offset) const override { suspected.push_back(offset); }

    base::Offset first = 0;
    base::Offset end = 0;
    base::Offset newest = -1;  // see batch_at()
    std::vector<storage::AbortedTransaction> aborted_transactions;
    mutable std::vector<base::Offset> suspected;

  private:
    io::MemoryDisk disk_;
    std::deque<storage::ClosedSegment> segments_;
    int files_ = 0;
};

/// A shard's tiering::Context on a store in memory, whose proposals go to `on_commit`.
class FakeBroker final : public Committer {
  public:
    using Done = base::Function<void(base::Status)>;

    FakeBroker(io::FakeShards& shards, io::object::Store& store, uint64_t cache_bytes = 1 << 20)
        : bucket(
              store,
              [&store](const auto& key, auto range, auto done) {
                  store.get(key, range, std::move(done));
              },
              keys, shards, shards.at(0)),
          cache(bucket, shards.at(0), cache_bytes),
          context{shards.at(0), bucket,   cache, *this, memory, [] { return next_random++; },
                  kLimits,      kBucketId} {}

    void read_bucket_id(base::Function<void(base::Result<int64_t>)> done) override {
        context.shard.post([id = stored_bucket_id, done = std::move(done)]() mutable { done(id); });
    }
    void commit(const Leadership& leadership, const base::Tier& tier, Done done) override {
        on_commit(leadership, tier, std::move(done));
    }

    static inline uint64_t next_random = 1;
    base::Function<void(const Leadership&, const base::Tier&, Done)> on_commit;
    int64_t stored_bucket_id = kBucketId;
    KeyRing keys;
    io::MemoryBudget memory{1 << 20};
    Bucket bucket;
    Cache cache;
    Context context;
};

/// One leader whose store and controller respond at once.
class TieredPartition {
  public:
    explicit TieredPartition(uint64_t cache_bytes = 1 << 20) : broker(shards, store, cache_bytes) {
        broker.on_commit = [this](const Leadership&, const base::Tier& proposed, auto done) {
            shards.at(0).post([this, proposed, done = std::move(done)]() mutable {
                tier = base::accept_proposal(tier, proposed).value_or(tier);
                archiver->update(tier, config);
                done(base::ok());
            });
        };
        restart();
    }
    ~TieredPartition() { shards.settle(); }

    /// Begins another leadership.
    void restart() { archiver = std::make_shared<Archiver>(broker.context, leadership, log); }
    /// Runs the archiver until it has nothing to do, or waits to retry.
    void run(base::TimestampMs now = 0) {
        shards.pass(std::chrono::minutes(1));
        archiver->update(tier, config);
        archiver->tick(now);
        shards.settle();
    }
    TierView view() const { return {tier, nullptr}; }
    /// Repeats a lookup often enough for a manifest, two pages and two blocks.
    template <class LookUp>
    auto loaded(LookUp look_up) {
        for (int i = 0; i < 5; ++i) {
            (void)look_up();
            shards.settle();
        }
        return look_up();
    }
    base::Result<storage::LogRead> read(base::Offset from, uint32_t max_bytes = 0) {
        (void)loaded([&] { return reader.block_at(view(), from); });
        return reader.read(view(), from, log.end, max_bytes, true);
    }
    /// The keys that contain this text.
    std::vector<std::string> keys(std::string_view part = "") const {
        std::vector<std::string> out;
        for (const auto& [key, body] : store.objects)
            if (key.find(part) != std::string::npos) out.push_back(key);
        return out;
    }

    io::FakeShards shards;
    io::object::MemoryStore store;
    FakeLog log;
    FakeBroker broker;
    const Leadership leadership{kPartition, 0, "t-0"};
    base::Tier tier;
    base::TierConfig config{.enabled = true, .uploads = true};
    std::shared_ptr<Archiver> archiver;
    Reader reader{broker.context, leadership};
};

}  // namespace tiering::testing
