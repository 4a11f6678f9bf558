// Several logs that share a journal, under random schedules of appends, syncs in groups, cuts,
// deletions, faults and crashes, and of lives without the journal. Replay: `log_sim --seeds
// 4711..4711`.
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "base/sim/seed_tests.h"
#include "io/disk_view.h"
#include "kafka/records/builder.h"
#include "storage/destroy.h"
#include "storage/journal/testing.h"
#include "storage/sim/log_sim.h"

namespace storage {
namespace {

constexpr int shared_steps = 120;

/// A journal that does not learn of cuts: what it is to forget never gets into its file.
class DeafFile final : public io::FileView {
  public:
    using FileView::FileView;

    base::Status write_at(uint64_t position, base::View bytes) override {
        const auto frame = journal::parse_frame(bytes);
        if (!frame.ok() || !*frame || (*frame)->entries.empty() || !(*frame)->entries[0].forget)
            return FileView::write_at(position, bytes);
        journal::FrameWriter nothing;
        return FileView::write_at(position, nothing.finish((*frame)->head));
    }
};

class IdleVolume final : public io::Volume {
  public:
    base::Status sync() override { return base::ok(); }
};

/// Faults in what the journal relies on, which the checks must notice.
enum class JournalFault : uint8_t {
    none,
    cuts_forgotten,     // see DeafFile
    never_written_back  // a sync of the file system does nothing
};

class FaultyDisk final : public io::DiskView {
  public:
    /// Without volumes, as where a syncfs does not tell of failures, only each file can be synced.
    FaultyDisk(io::Disk& disk, JournalFault fault, bool has_volumes)
        : DiskView(disk), fault_(fault), has_volumes_(has_volumes) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        if (fault_ != JournalFault::cuts_forgotten || !path.ends_with("/journal")) return file;
        return std::make_unique<DeafFile>(std::move(file));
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
        : random_(seed), fault_(fault), disk_(std::make_unique<io::MemoryDisk>(random_())) {
        CHECK(disk_->make_directories("data").ok() && disk_->sync_directory("/").ok());
        config_.segment_bytes = static_cast<uint32_t>(1000 + below(4000));
        config_.retention_ms = -1;
    }
    ~SharedJournalSim() { close(); }

    /// What went wrong; empty: nothing.
    std::string run() {
        start(false);
        for (step_ = 1; step_ <= shared_steps && failure_.empty(); ++step_) act(below(100));
        if (failure_.empty()) crash(true);
        return failure_;
    }

  private:
    /// Each batch has one record, so that its place is its offset.
    struct One {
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

    void act(uint64_t dice) {
        One& one = logs_[below(logs_.size())];
        if (dice < 45) append(one);
        else if (dice < 70) sync_group();
        else if (dice < 78) truncate(one);
        else if (dice < 82) remove(static_cast<size_t>(&one - logs_.data()));
        else if (dice < 88) write_back();
        else if (dice < 93) one.log->checkpoint(one.log->synced()).IgnoreError();
        else if (dice < 94) fail_soon();
        else if (dice < 96) stop();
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
        disk_->fail(operation, 1 + below(4));
    }

    /// In order, after which a version that knows no journal may be next.
    void stop() {
        bool whole = true;
        for (One& one : logs_) {
            if (one.log->close(one.log->end()).ok()) one.acked = one.batches.size();
            else whole = false;
        }
        if (whole && (!journal_ || journal_->close().ok())) older_version_ = below(3) == 0;
        crash(true);
    }

    bool failed() const {
        return std::ranges::any_of(logs_,
                                   [](const One& o) { return !o.log || !o.log->health().ok(); });
    }

    void write_back() {
        if (journal_) journal_->write_back().IgnoreError();  // the next sync tells
    }

    void append(One& one) {
        for (uint64_t n = 1 + below(4); n > 0 && one.log->health().ok(); --n) {
            kafka::BatchBuilder builder;
            builder.add(1, "", std::string(below(300), static_cast<char>('a' + below(26))));
            base::Bytes bytes = std::move(builder).build();
            const bool done = one.log->append(bytes, one.epoch, 1).ok();
            // One that failed is there whole, or not at all.
            if (done || !one.log->health().ok()) one.batches.push_back(std::move(bytes));
        }
    }

    /// Between taking and running a log may be cut.
    void sync_group() {
        std::vector<Sync> together;
        std::vector<One*> of;
        for (One& one : logs_) {
            if (below(3) == 0) continue;
            auto taken = one.log->take_sync();
            if (!taken) continue;
            if (!journal_ || !journal_->takes(*taken)) {
                finish(one, *taken, taken->run());
                continue;
            }
            together.push_back(*std::move(taken));
            of.push_back(&one);
        }
        if (below(6) == 0) truncate(logs_[below(logs_.size())]);
        if (together.empty()) return;
        const auto outcome = journal_->run(together);
        for (size_t i = 0; i < of.size(); ++i) finish(*of[i], together[i], outcome);
    }

    static void finish(One& one, const Sync& sync, const base::Status& outcome) {
        one.log->synced(sync, outcome);
        if (one.log->health().ok()) one.acked = static_cast<size_t>(one.log->synced());
    }

    void truncate(One& one) {
        const size_t to = one.batches.size() - below(std::min<size_t>(one.batches.size(), 6) + 1);
        ++one.epoch;
        const auto done = one.log->truncate_to(static_cast<base::Offset>(to));
        if (absl::IsResourceExhausted(done)) return;
        one.acked = std::min(one.acked, to);
        if (done.ok()) one.batches.resize(to);
    }

    /// As when a partition moves to another broker, and then back.
    void remove(size_t i) {
        if (failing_) return;  // it would stop halfway
        One& one = logs_[i];
        one.log.reset();
        const auto at = place(i);
        auto doomed = at;
        doomed.directory += ".deleted";
        if (disk_->exists(at.directory) && !disk_->rename(at.directory, doomed.directory).ok())
            return fail("rename");
        if (!disk_->sync_directory("data").ok() || !destroy_logs({&doomed, 1})[0].ok() ||
            !disk_->sync_directory("data").ok())
            return fail("deletion");
        one = One{};
        open(i);
    }

    void open(size_t i) {
        auto opened = Log::open(place(i), config_, 1);
        if (opened.ok()) logs_[i].log = *std::move(opened);
        else if (!absl::IsUnavailable(opened.status()))
            fail("open: " + base::message(opened.status()));
    }

    void close() {
        for (One& one : logs_) one.log.reset();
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

    /// What could not be written earlier may be told by the first sync after it. Whoever sees that
    /// gets another disk.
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
    }

    base::Status open_journal() {
        if (std::exchange(older_version_, false)) return base::ok();
        const bool goes = below(8) == 0;
        const bool has_volumes = !goes || below(2) == 0;
        disk_seen_ = std::make_unique<FaultyDisk>(*disk_, fault_, has_volumes);
        Journal::Place place{"data", {disk_seen_.get(), &*store_, directory_of}, ++lives_};
        place.was_used = true;
        if (!writes_fail_)
            place.on_loss = [](const std::string& why) {
                return base::internal("no damage, yet " + why);
            };
        constexpr uint64_t bytes = 14 * journal::block_bytes;
        if (goes) return Journal::remove(place, bytes);
        ASSIGN_OR_RETURN(journal_, open_prepared(place, bytes));
        return base::ok();
    }

    void check(size_t i, bool all) {
        One& one = logs_[i];
        if (one.log->incomplete()) return fail("log " + std::to_string(i) + " is incomplete");
        const auto end = static_cast<size_t>(one.log->end());
        const size_t lowest = all ? one.batches.size() : one.acked;
        if (end < lowest || end > one.batches.size())
            return fail("log " + std::to_string(i) + " ends at " + std::to_string(end) + ", not " +
                        std::to_string(lowest) + ".." + std::to_string(one.batches.size()));
        one.batches.resize(end);
        one.acked = end;
        base::Bytes expected;
        for (const auto& batch : one.batches)
            expected.insert(expected.end(), batch.begin(), batch.end());
        const auto read = one.log->read(0, one.log->end(), 1u << 30, true);
        if (!read.ok() || !base::equal(content(*read), expected))
            fail("log " + std::to_string(i) + " has other records");
    }

    std::mt19937_64 random_;
    const JournalFault fault_;
    LogConfig config_;
    std::unique_ptr<io::MemoryDisk> disk_;
    std::unique_ptr<io::Disk> disk_seen_;  // by the journal
    std::unique_ptr<MemoryStore> store_ = std::make_unique<MemoryStore>();
    std::unique_ptr<Journal> journal_;
    std::array<One, 4> logs_;
    uint64_t lives_ = 0;
    int step_ = 0;
    bool failing_ = false;        // the disk does, or the power goes off, at some step to come
    bool older_version_ = false;  // is started next, which knows no journal
    bool writes_fail_ = false;    // one can stop within a sector, as no crash does
    std::string failure_;
};

class SharedJournalTest : public testing::Test {
  protected:
    void SetUp() override { spdlog::set_level(spdlog::level::off); }
};

TEST_F(SharedJournalTest, EveryLogKeepsWhatWasAcknowledgedAndNothingThatWasCut) {
    base::sim::expect_each(base::sim::seeds_or(base::sim::share_of(3000)), [](uint64_t seed) {
        return SharedJournalSim(seed, JournalFault::none).run();
    });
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
