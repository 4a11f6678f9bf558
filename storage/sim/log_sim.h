#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/io/memory_disk.h"
#include "common/kafka/records/markers.h"
#include "storage/claims.h"
#include "storage/journal/testing.h"
#include "storage/lineage.h"
#include "storage/log.h"
#include "storage/open_files_fixture.h"
#include "storage/read_fixture.h"
#include "storage/store/memory_store.h"

namespace storage {

/// Faults built into the harness, which the checks must notice.
enum class Mutant : uint8_t {
    none,
    no_directory_sync,  // the disk forgets sync_directory
    synced_before_run,  // the log is told that a sync is done which never ran
    start_not_synced,   // the same for the sync of its start
    checkpoint_ahead,   // the stored recovery point is the end of the log
    no_aborted_rows,    // the store loses which transactions were aborted
    aborted_rows_stay,  // a row of them that is there is never written over
    markers_forgotten,  // snapshots lack the transactions whose markers are not replicated
    watermark_ahead,    // the log is told a high watermark that is yet to come
    journal_lost,       // a start finds no journal
};

/// What a log must hold, kept by hand: every batch since the log last began anew, and the promises
/// that were made about it.
struct LogModel {
    struct Record {
        base::Offset offset;
        base::TimestampMs timestamp;
    };
    struct Batch {
        base::Offset first;
        base::Offset next;
        base::Bytes bytes;
        std::vector<Record> records;
    };

    std::vector<Batch> batches;
    base::Offset origin = 0;  // where batches begin
    Producers before;         // state of the producers at `origin`
    base::Offset start = 0;
    base::Offset acked = 0;    // survives power loss
    base::Offset written = 0;  // survives kill -9
    base::Offset high_watermark = 0;

    base::Offset end() const { return batches.empty() ? origin : batches.back().next; }
    struct Transaction {
        AbortedTransaction place;  // marker -1: it is open
        bool committed = false;
    };

    /// The largest end of a batch at or below `offset`.
    base::Offset boundary(base::Offset offset) const;
    void cut_back(base::Offset end);
    /// Without records, at its start; what they said of their producers stays.
    LogModel emptied() const;
    Producers producers(base::Offset end) const;
    Lineage lineage() const;
    std::vector<Transaction> transactions() const;
    base::Offset last_stable_offset(base::Offset high_watermark) const;
    /// In the order of their first offsets.
    std::vector<AbortedTransaction> aborted(base::Offset from, base::Offset to) const;
    base::Bytes expected_read(base::Offset from, base::Offset limit, uint32_t most,
                              bool at_least_one, base::Offset& next) const;
    /// By linear scan; nothing in max: the newest of all.
    std::optional<Record> find(std::optional<base::TimestampMs> target, base::Offset limit) const;
};

/// Producers from here on write in transactions only.
inline constexpr base::ProducerId first_transactional{4};

/// The bytes of a read; nothing if they can't be had.
base::Bytes content(const LogRead&);

/// Journal::Place::on_loss after a failed write, which can stop within a sector, as no crash does.
base::Status accept_torn_frame(const std::string& why);

/// A failed sync leaves zeros, and an append to the same sector makes them look like corruption.
/// This counts such a log and marks it complete. It must still have every acknowledged record.
void accept_zeros_of_failed_sync(Log&);

/// One log on a disk and a store in memory, under a random schedule of everything that may happen
/// to it. The seed decides all of it.
class LogSim {
  public:
    /// `journaled`: syncs go to a journal where it takes them.
    LogSim(uint64_t seed, Mutant, bool journaled = false);
    ~LogSim();
    /// What went wrong, and when; empty: nothing.
    std::string run();

  private:
    enum class Crash : uint8_t { kill, power_loss };

    uint64_t below(uint64_t n) { return random_() % n; }
    bool chance(unsigned percent) { return below(100) < percent; }
    void fail(const std::string& what);

    void step();
    void act(uint64_t dice);
    void append();
    void append_replicated();
    void end_transaction();
    void checkpoint();
    int16_t draw_marker(kafka::TransactionMarker&);
    base::Bytes build_marker(const kafka::TransactionMarker&, LogModel::Batch&) const;
    base::Bytes build(Producers::Claim&, LogModel::Batch&);
    void take_in(base::View bytes, LogModel::Batch);
    void take_sync();
    void run_sync();
    void finish_sync();
    void truncate();
    void advance_start();
    void allow_earlier_start();
    void sync_start();
    void restart();
    void retain();
    void full_disk();
    void few_descriptors();
    bool refused_for_now(const base::Status&) const;
    void close();
    void write_back();
    void crash(Crash);
    void flip_bit();
    void draw_config();

    void open();
    /// False: it crashed once more, and all was opened after that.
    bool open_journal();
    bool sync_all_at_once();
    void accept(base::Offset lowest);
    bool accept_skipped();
    void check();
    void check_reads();
    void check_timestamps();
    void check_transactions();
    void check_lineage(bool reopened);
    std::string read_all();

    const ScopedOpenFiles open_files_;
    const bool wipes_journal_;
    const bool syncs_start_later_;
    std::mt19937_64 random_;
    Mutant mutant_;
    std::unique_ptr<io::MemoryDisk> disk_;
    std::unique_ptr<MemoryStore> store_;
    std::optional<uint64_t> descriptors_;  // how many the log can have yet; nothing: enough
    std::unique_ptr<io::Disk> disk_seen_;  // by the log
    std::unique_ptr<Store> store_seen_;
    const bool journaled_;
    int opened_ = 0;              // so often
    bool older_version_ = false;  // is started next, which knows no journal
    uint64_t lives_ = 0;
    std::unique_ptr<Journal> journal_;  // null: none
    bool journal_failed_ = false;       // in a write-back: the next sync tells the log
    /// A write to the journal was made to fail since it was last opened.
    bool writes_fail_ = false;
    /// A write-back has failed since the log was last opened.
    bool may_have_zeros_ = false;
    std::unique_ptr<Log> log_;
    LogConfig config_;
    LogModel model_;
    std::optional<Sync> sync_;
    std::optional<base::Status> sync_outcome_;
    std::optional<StartSync> start_sync_;
    std::optional<base::Status> start_sync_outcome_;
    /// It is set if a power loss may take the start back, at most to this offset.
    std::optional<base::Offset> synced_start_;
    bool sync_failed_ = false;  // what was written is not to be trusted
    base::LeaderEpoch epoch_ = 0;
    base::TimestampMs now_ = 1'000'000;
    std::string failure_;
    std::vector<std::string> trace_;
    bool over_ = false;
    int steps_ = 0;
};

}  // namespace storage
