// Several logs that share a journal, under random schedules of appends, grouped syncs, truncations,
// deletions, growth, faults, crashes, and runs without the journal.
// Replay: `log_sim --seeds 4711..4711`.
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "common/base/sim/seed_tests.h"
#include "common/io/deferred_writer.h"
#include "common/io/disk_view.h"
#include "common/io/fake_shards.h"
#include "common/kafka/records/builder.h"
#include "storage/destroy.h"
#include "storage/journal/testing.h"
#include "storage/sim/log_sim.h"

namespace storage {
namespace {

constexpr int shared_steps = 120;

/// A journal file that drops forget entries, and so misses truncations.
class ForgetDroppingFile final : public io::FileView {
  public:
    using FileView::FileView;

    base::Status write_at(uint64_t position, base::View bytes) override {
        const auto frame = journal::parse_frame(bytes);
        if (!frame.ok() || !*frame || (*frame)->entries.empty() || !(*frame)->entries[0].forget)
            return FileView::write_at(position, bytes);
        journal::FrameWriter nothing;
        return FileView::write_at(position, nothing.finish((*frame)->header));
    }
};

class IdleVolume final : public io::Volume {
  public:
    base::Status sync() override { return base::ok(); }
};

/// Faults in the journal's environment, which the checks must detect.
enum class JournalFault : uint8_t {
    none,
    cuts_forgotten,     // see ForgetDroppingFile
    never_written_back  // a sync of the file system does nothing
};

class FaultyDisk final : public io::DiskView {
  public:
    /// Without volumes only single files can be synced, as when syncfs reports no failures.
    FaultyDisk(io::Disk& disk, JournalFault fault, bool has_volumes)
        : DiskView(disk), fault_(fault), has_volumes_(has_volumes) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        if (fault_ != JournalFault::cuts_forgotten || !path.ends_with("/journal")) return file;
        return std::make_unique<ForgetDroppingFile>(std::move(file));
    }
    base::Result<std::unique_ptr<io::Volume>> volume(const std::string& path) override {
        if (!has_volumes_) return base::precondition(path + ": has no volume");
        if (fault_ != JournalFault::never_written_back) return DiskView::volume(path);
        return std::make_unique<IdleVolume>();
    }

  private:
    const JournalFault fault_;
    const bool has_volumes_;
};

class SharedJournalSim {
  public:
    SharedJournalSim(uint64_t seed, JournalFault fault)
        : open_files_(ScopedOpenFiles::limits_for(seed)),
          wipes_journal_(seed % 3 == 0),
          grows_journal_(seed % 4 == 2),
          random_(seed),
          fault_(fault),
          disk_(std::make_unique<io::MemoryDisk>(random_())) {
        CHECK(disk_->make_directories("data").ok() && disk_->sync_directory("/").ok());
        config_.segment_bytes = static_cast<uint32_t>(1000 + below(4000));
        config_.retention_ms = -1;
    }
    ~SharedJournalSim() { close(); }

    /// Returns the failure, or an empty string.
    std::string run() {
        start(false);
        for (step_ = 1; step_ <= shared_steps && failure_.empty(); ++step_) act(below(100));
        if (failure_.empty()) crash(true);
        return failure_;
    }

  private:
    /// Each batch has one record, so its index is its offset.
    struct SimLog {
        std::unique_ptr<Log> log;
        std::vector<base::Bytes> batches;
        size_t acked = 0;
        base::LeaderEpoch epoch = 0;
    };

    uint64_t below(uint64_t n) { return random_() % n; }
    void fail(const std::string& what) {
        if (failure_.empty()) failure_ = "step " + std::to_string(step_) + ": " + what;
    }
    static std::string directory_of(const base::TopicPartition& id) {
        return "data/p" + std::to_string(id.index);
    }
    Log::Place place(size_t i) {
        const base::TopicPartition id{{1, 2}, static_cast<int32_t>(i)};
        Log::Place out{directory_of(id), id, disk_.get(), &*store_};
        out.journal = journal_.get();
        return out;
    }

    void act(uint64_t roll) {
        SimLog& entry = logs_[below(logs_.size())];
        if (roll < 45) append(entry);
        else if (roll < 70) sync_group();
        else if (roll < 78) truncate(entry);
        else if (roll < 82) remove(static_cast<size_t>(&entry - logs_.data()));
        else if (roll < 88) write_back();
        else if (roll < 93) entry.log->checkpoint(entry.log->synced()).IgnoreError();
        else if (roll < 94) fail_soon();
        else if (roll < 96) stop();
        else crash(below(2) == 0);
        if (failure_.empty() && failed()) crash(true);
    }

    void fail_soon() {
        failing_ = true;
        using Operation = io::MemoryDisk::Operation;
        constexpr std::array of{Operation::sync, Operation::append, Operation::sync_volume};
        if (below(2) == 0) return disk_->stop_after(below(20));
        const Operation operation = of[below(of.size())];
        writes_fail_ = writes_fail_ || operation == Operation::append;
        syncs_fail_ = syncs_fail_ || operation != Operation::append;
        disk_->fail(operation, 1 + below(4));
    }

    /// A clean shutdown, after which a release without a journal may start.
    void stop() {
        bool whole = true;
        for (SimLog& entry : logs_) {
            if (entry.log->close(entry.log->end()).ok()) entry.acked = entry.batches.size();
            else whole = false;
        }
        if (whole && (!journal_ || journal_->close().ok())) older_version_ = below(3) == 0;
        crash(true);
    }

    bool failed() const {
        return std::ranges::any_of(logs_,
                                   [](const SimLog& o) { return !o.log || !o.log->health().ok(); });
    }

    void write_back() {
        if (!journal_) return;
        if (grows_journal_ && below(2) == 0)
            return journal_->grow_to(uint64_t{2} << below(2)).IgnoreError();
        journal_->note_removal();
        // The next sync reports a failure.
        (wipes_journal_ ? journal_->wipe() : journal_->write_back()).IgnoreError();
    }

    void append(SimLog& entry) {
        for (uint64_t n = 1 + below(4); n > 0 && entry.log->health().ok(); --n) {
            kafka::BatchBuilder builder;
            builder.add(1, "", std::string(below(300), static_cast<char>('a' + below(26))));
            base::Bytes bytes = std::move(builder).build();
            const bool done = entry.log->append(bytes, entry.epoch, 1).ok();
            // A failed append is either whole or absent.
            if (done || !entry.log->health().ok()) entry.batches.push_back(std::move(bytes));
        }
    }

    /// A log may be truncated between take_sync() and run().
    void sync_group() {
        std::vector<Sync> group;
        std::vector<SimLog*> of;
        for (SimLog& entry : logs_) {
            if (below(3) == 0) continue;
            auto taken = entry.log->take_sync();
            if (!taken) continue;
            if (!journal_ || !journal_->accepts(*taken)) {
                finish(entry, *taken, taken->run());
                continue;
            }
            group.push_back(*std::move(taken));
            of.push_back(&entry);
        }
        if (below(6) == 0) truncate(logs_[below(logs_.size())]);
        if (group.empty()) return;
        const bool started = below(2) == 0 && journal_->try_start(group, shards_.at(0), [] {});
        if (started && !act_during_write()) return;
        const auto outcome = started ? journal_->finish() : journal_->run(group);
        for (size_t i = 0; i < of.size(); ++i) finish(*of[i], group[i], outcome);
    }

    /// Returns false after a crash.
    bool act_during_write() {
        if (below(3) == 0) write_back();
        if (below(3) == 0) truncate(logs_[below(logs_.size())]);
        if (below(3) == 0) append(logs_[below(logs_.size())]);
        if (below(6) != 0) return true;
        crash(failed() || below(2) == 0);
        return false;
    }

    static void finish(SimLog& entry, const Sync& sync, const base::Status& outcome) {
        entry.log->synced(sync, outcome);
        if (entry.log->health().ok()) entry.acked = static_cast<size_t>(entry.log->synced());
    }

    void truncate(SimLog& entry) {
        const size_t to =
            entry.batches.size() - below(std::min<size_t>(entry.batches.size(), 6) + 1);
        ++entry.epoch;
        const auto done = entry.log->truncate_to(static_cast<base::Offset>(to));
        if (absl::IsResourceExhausted(done)) return;
        entry.acked = std::min(entry.acked, to);
        if (done.ok()) entry.batches.resize(to);
    }

    /// Models a partition that moves to another broker and back.
    void remove(size_t i) {
        if (failing_) return;  // it would stop halfway
        SimLog& entry = logs_[i];
        entry.log.reset();
        const auto at = place(i);
        auto deleted = at;
        deleted.directory += ".deleted";
        if (disk_->exists(at.directory) && !disk_->rename(at.directory, deleted.directory).ok())
            return fail("rename");
        if (!disk_->sync_directory("data").ok() || !destroy_logs({&deleted, 1})[0].ok() ||
            !disk_->sync_directory("data").ok())
            return fail("deletion");
        entry = SimLog{};
        open(i);
    }

    void open(size_t i) {
        auto opened = Log::open(place(i), config_, 1);
        if (opened.ok()) logs_[i].log = *std::move(opened);
        else if (!absl::IsUnavailable(opened.status()))
            fail("open: " + base::message(opened.status()));
    }

    void close() {
        for (SimLog& entry : logs_) entry.log.reset();
        journal_.reset();
    }

    void crash(bool power_loss) {
        const bool all = !power_loss && !failed() && !failing_;
        failing_ = false;
        close();
        disk_ = power_loss ? disk_->after_power_loss(random_()) : disk_->after_process_crash();
        store_ = power_loss ? store_->after_power_loss(random_()) : store_->after_process_crash();
        start(all);
    }

    /// The first sync after a restart may report an earlier write failure. The simulation then
    /// continues with a power loss, which replaces the disk.
    void start(bool all) {
        const auto ready = open_journal();
        if (absl::IsUnavailable(ready)) return crash(true);
        if (!ready.ok()) return fail("journal: " + base::message(ready));
        for (size_t i = 0; i < logs_.size(); ++i) {
            open(i);
            if (!failure_.empty()) return;
            if (!logs_[i].log) return crash(true);
            check(i, all);
        }
        writes_fail_ = syncs_fail_ = false;
    }

    base::Status open_journal() {
        if (std::exchange(older_version_, false)) return base::ok();
        const bool removes_journal = below(8) == 0;
        const bool has_volumes = !removes_journal || below(2) == 0;
        deferring_disk_ = std::make_unique<io::DeferringDisk>(*disk_);
        disk_view_ = std::make_unique<FaultyDisk>(*deferring_disk_, fault_, has_volumes);
        Journal::Place place =
            undamaged_place({disk_view_.get(), &*store_, directory_of}, ++writer_id_);
        if (writes_fail_) place.on_loss = accept_torn_frame;
        constexpr uint64_t bytes = 14 * journal::block_bytes;
        if (removes_journal) return Journal::remove(place, bytes);
        ASSIGN_OR_RETURN(journal_, open_prepared(place, bytes));
        return base::ok();
    }

    void check(size_t i, bool all) {
        SimLog& entry = logs_[i];
        if (entry.log->incomplete()) {
            if (!syncs_fail_) return fail("log " + std::to_string(i) + " is incomplete");
            accept_zeros_of_failed_sync(*entry.log);
        }
        const auto end = static_cast<size_t>(entry.log->end());
        const size_t lowest = all ? entry.batches.size() : entry.acked;
        if (end < lowest || end > entry.batches.size())
            return fail("log " + std::to_string(i) + " ends at " + std::to_string(end) + ", not " +
                        std::to_string(lowest) + ".." + std::to_string(entry.batches.size()));
        entry.batches.resize(end);
        entry.acked = end;
        base::Bytes expected;
        for (const auto& batch : entry.batches)
            expected.insert(expected.end(), batch.begin(), batch.end());
        const auto read = read_across_segments(*entry.log, 0, entry.log->end(), 1u << 30, true);
        if (!read.ok() || !base::equal(content(*read), expected))
            fail("log " + std::to_string(i) + " has other records");
    }

    const ScopedOpenFiles open_files_;
    const bool wipes_journal_;
    const bool grows_journal_;
    std::mt19937_64 random_;
    const JournalFault fault_;
    LogConfig config_;
    std::unique_ptr<io::MemoryDisk> disk_;
    io::FakeShards shards_;
    std::unique_ptr<io::Disk> deferring_disk_;
    std::unique_ptr<io::Disk> disk_view_;  // the journal's view
    std::unique_ptr<MemoryStore> store_ = std::make_unique<MemoryStore>();
    std::unique_ptr<Journal> journal_;
    std::array<SimLog, 4> logs_;
    uint64_t writer_id_ = 0;
    int step_ = 0;
    bool failing_ = false;        // a disk fault or power loss is scheduled
    bool older_version_ = false;  // the next start is of a release without a journal
    bool writes_fail_ = false;    // since the last start
    bool syncs_fail_ = false;     // likewise
    std::string failure_;
};

class SharedJournalTest : public testing::Test {
  protected:
    void SetUp() override { spdlog::set_level(spdlog::level::off); }
};

TEST_F(SharedJournalTest, EveryLogKeepsAcknowledgedRecordsAndNoTruncatedOnes) {
    base::sim::expect_each(base::sim::seeds_or(base::sim::share_of(3000)), [](uint64_t seed) {
        return SharedJournalSim(seed, JournalFault::none).run();
    });
}

TEST_F(SharedJournalTest, AnAppendAfterAFailedWriteBackLosesNoAcknowledgedRecord) {
    EXPECT_EQ(SharedJournalSim(1189, JournalFault::none).run(), "");
}

class JournalFaultTest : public SharedJournalTest,
                         public testing::WithParamInterface<JournalFault> {};

TEST_P(JournalFaultTest, IsNoticed) {
    uint64_t seed = 1;
    while (seed < 1000 && SharedJournalSim(seed, GetParam()).run().empty()) ++seed;
    EXPECT_LT(seed, 1000u);
}

INSTANTIATE_TEST_SUITE_P(Each, JournalFaultTest,
                         testing::Values(JournalFault::cuts_forgotten,
                                         JournalFault::never_written_back));

}  // namespace
}  // namespace storage
