#include "storage/store/rocks_store.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>
#include <rocksdb/wal_filter.h>
#include <rocksdb/write_batch.h>
#include <spdlog/spdlog.h>

#include <array>
#include <atomic>
#include <cstdarg>
#include <cstdio>
#include <filesystem>
#include <type_traits>
#include <utility>

#include "storage/store/sync_mark.h"

namespace storage {

namespace {

rocksdb::Slice slice_of(std::string_view text) { return {text.data(), text.size()}; }

base::Status status_of(const rocksdb::Status& status, const std::string& directory) {
    if (status.ok()) return base::ok();
    std::string why = directory + ": " + status.ToString();
    if (status.IsNoSpace()) return base::exhausted(why);
    if (status.IsCorruption()) return base::data_loss(why);
    if (status.IsIOError()) return base::unavailable(why);
    return base::internal(why);
}

/// RocksDB's warnings go to the node's log. A file of its own would be one more to fail: where it
/// is built with assertions, a disk that is full would end the process before it tells why.
class Words final : public rocksdb::Logger {
  public:
    Words() : Logger(rocksdb::InfoLogLevel::WARN_LEVEL) {}
    using rocksdb::Logger::Logv;
    void Logv(const char* format, va_list arguments) override {
        std::array<char, 512> line;
        (void)std::vsnprintf(line.data(), line.size(), format, arguments);
        spdlog::warn("RocksDB: {}", line.data());
    }
    /// All its options, at each start.
    void LogHeader(const char*, va_list) override {}
};

/// Of the first row of a batch that was written or is replayed. RocksDB numbers all rows in the
/// order of their writes; the number stands at the batch's beginning, as in its log: little-endian.
uint64_t number_of(const rocksdb::WriteBatch& batch) {
    uint64_t number = 0;
    const std::string& bytes = batch.Data();
    for (size_t i = sizeof number; i > 0; --i)
        number = number << 8 | static_cast<uint8_t>(bytes[i - 1]);
    return number;
}

/// Ends the replay of the log where a batch does not follow on the one before. RocksDB itself
/// passes over a block that begins with zeros without a word: what a power loss leaves of pages
/// that were not synced, though later ones are whole.
class Contiguous final : public rocksdb::WalFilter {
  public:
    WalProcessingOption LogRecordFound(unsigned long long, const std::string&,
                                       const rocksdb::WriteBatch& batch, rocksdb::WriteBatch*,
                                       bool*) override {
        if (batch.Count() == 0) return WalProcessingOption::kContinueProcessing;
        const auto first = number_of(batch);
        if (next_ != 0 && first != next_) return WalProcessingOption::kStopReplay;
        next_ = first + batch.Count();
        return WalProcessingOption::kContinueProcessing;
    }
    const char* Name() const override { return "moldau.contiguous"; }

  private:
    uint64_t next_ = 0;
};

rocksdb::Options options(rocksdb::WalFilter& filter) {
    rocksdb::Options options;
    options.create_if_missing = true;
    // A power loss tears the log's unsynced tail. Replay up to the tear: whole batches, none before
    // a kept one, which is what Store promises.
    options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
    options.wal_filter = &filter;
    // Only one buffer is in use until a slow disk delays their flushes.
    options.write_buffer_size = 1 << 20;
    options.max_write_buffer_number = 8;
    options.max_total_wal_size = 16 << 20;
    options.max_manifest_file_size = 4 << 20;
    options.max_background_jobs = 2;
    options.max_open_files = 64;
    options.compression = rocksdb::kNoCompression;
    options.info_log = std::make_shared<Words>();
    options.stats_dump_period_sec = 0;
    options.stats_persist_period_sec = 0;
    rocksdb::BlockBasedTableOptions table;
    // What a library writes by default changes; the version before must read it after a downgrade.
    table.format_version = 5;
    table.checksum = rocksdb::kXXH3;
    // Most rows are read once, at a start, and the page cache serves the others. A block cache
    // would fill with the indexes of tables that compaction has deleted; an open table holds its
    // own.
    table.no_block_cache = true;
    // Opening a log looks up several rows that it rarely has.
    table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
    options.memtable_prefix_bloom_size_ratio = 0.02;
    options.memtable_whole_key_filtering = true;
    // Otherwise each scan of a new log would read the next row, which may be megabytes of metadata.
    table.index_type = rocksdb::BlockBasedTableOptions::kBinarySearchWithFirstKey;
    // For that, a large row must begin a block, and the index must have each block's exact end.
    table.block_size_deviation = 99;
    table.index_shortening = rocksdb::BlockBasedTableOptions::IndexShorteningMode::kNoShortening;
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    return options;
}

/// The output parameter of DB::Open().
using OpenedDb =
    std::conditional_t<(ROCKSDB_MAJOR >= 10), std::unique_ptr<rocksdb::DB>, rocksdb::DB*>;

/// Whether a start finds all that was synced, by the number of its last row, and the tables are
/// whole. Changes nothing: a start to work with would first remove what lies past the damage.
base::Status verify(const std::string& directory, uint64_t synced) {
    uint64_t found = 0;
    if (std::filesystem::exists(directory + "/CURRENT")) {
        Contiguous contiguous;
        OpenedDb opened = nullptr;
        const auto status = rocksdb::DB::OpenForReadOnly(options(contiguous), directory, &opened);
        const std::unique_ptr<rocksdb::DB> db(std::exchange(opened, nullptr));
        RETURN_IF_ERROR(status_of(status, directory));
        const std::unique_ptr<rocksdb::Iterator> at(db->NewIterator(rocksdb::ReadOptions()));
        for (at->SeekToFirst(); at->Valid();) at->Next();
        RETURN_IF_ERROR(status_of(at->status(), directory));
        found = db->GetLatestSequenceNumber();
    }
    if (found >= synced) return base::ok();
    return base::data_loss(directory + ": row " + std::to_string(synced) +
                           " was synced, but the log can be read to row " + std::to_string(found) +
                           " only. Nothing was changed");
}

/// The first key after all those with this prefix. Empty if there is none.
std::string end_of_prefix(std::string_view prefix) {
    std::string end(prefix.substr(0, prefix.find_last_not_of('\xff') + 1));
    if (!end.empty()) end.back() = static_cast<char>(static_cast<uint8_t>(end.back()) + 1);
    return end;
}

class RocksStore : public Store {
  public:
    RocksStore(std::string directory, OnFailure on_failure)
        : directory_(std::move(directory)), on_failure_(std::move(on_failure)) {}
    /// After a failed write RocksDB can't be closed: it would write what is left, and abort where
    /// it is built with assertions. It stays, and its lock, as long as the process.
    ~RocksStore() override {
        if (failed_) (void)db_.release();
    }

    base::Status open() {
        ASSIGN_OR_RETURN(mark_, SyncMark::open(directory_));
        RETURN_IF_ERROR(verify(directory_, mark_->number()));
        OpenedDb db = nullptr;
        const auto status = rocksdb::DB::Open(options(contiguous_), directory_, &db);
        db_ = std::unique_ptr<rocksdb::DB>(std::exchange(db, nullptr));
        if (status.ToString().starts_with("IO error: While lock file") ||
            status.ToString().starts_with("IO error: lock "))
            return base::precondition(directory_ + ": in use by another process");
        return status_of(status, directory_);
    }

    base::Status write(const WriteBatch& batch, Durability durability) override {
        if (failed_) return base::unavailable(directory_ + ": a write failed before");
        auto status = put(batch, durability);
        if (status.ok() || failed_.exchange(true)) return status;
        if (on_failure_) on_failure_(status);
        return status;
    }

    base::Result<std::optional<std::string>> get(std::string_view key) const override {
        std::string value;
        auto status = db_->Get(rocksdb::ReadOptions(), slice_of(key), &value);
        if (status.IsNotFound()) return std::optional<std::string>();
        RETURN_IF_ERROR(status_of(status, directory_));
        return std::optional(std::move(value));
    }

    base::Status scan(std::string_view prefix,
                      const std::function<bool(std::string_view key, std::string_view value)>& row)
        const override {
        // Without a bound, each scan would pass all the deleted rows that follow its prefix.
        const std::string end = end_of_prefix(prefix);
        const rocksdb::Slice bound(end);
        rocksdb::ReadOptions bounded;
        if (!end.empty()) bounded.iterate_upper_bound = &bound;
        std::unique_ptr<rocksdb::Iterator> at(db_->NewIterator(bounded));
        for (at->Seek(slice_of(prefix)); at->Valid(); at->Next()) {
            if (!row({at->key().data(), at->key().size()},
                     {at->value().data(), at->value().size()}))
                break;
        }
        return status_of(at->status(), directory_);
    }

  private:
    base::Status put(const WriteBatch& batch, Durability durability) {
        rocksdb::WriteBatch rows;
        for (const auto& [key, value] : batch.rows()) {
            auto added = value ? rows.Put(key, *value) : rows.Delete(key);
            RETURN_IF_ERROR(status_of(added, directory_));
        }
        rocksdb::WriteOptions how;
        how.sync = durability == Durability::synced;
        const uint64_t before = db_->GetLatestSequenceNumber();
        RETURN_IF_ERROR(status_of(commit(how, rows), directory_));
        if (!how.sync) return base::ok();
        // Not the latest now: others may have written since, without a sync.
        return mark_->advance(batch.empty() ? before : number_of(rows) + rows.Count() - 1);
    }

    /// Not inlined, so that ThreadSanitizer shows this file among the callers, which
    /// tools/tsan.supp names: RocksDB joins the batches of several threads in a string that grows
    /// by our instrumented template code, under locks that are not seen.
    [[gnu::noinline]] rocksdb::Status commit(const rocksdb::WriteOptions& how,
                                             rocksdb::WriteBatch& rows) {
        return db_->Write(how, &rows);
    }

    const std::string directory_;
    const OnFailure on_failure_;
    std::atomic<bool> failed_ = false;
    std::unique_ptr<SyncMark> mark_;
    Contiguous contiguous_;
    std::unique_ptr<rocksdb::DB> db_;
};

/// The metadata log holds SCRAM verifiers, and older releases left it world-readable. The group
/// keeps its access: backups and Kubernetes' fsGroup rely on it. A failure only warns, as some file
/// systems have no modes.
void deny_other_users(const std::string& directory) {
    namespace fs = std::filesystem;
    std::error_code error;
    fs::permissions(directory, fs::perms::others_all, fs::perm_options::remove, error);
    if (error) {
        spdlog::warn("{} may be readable by other users: chmod failed: {}", directory,
                     error.message());
        return;
    }
    std::error_code ignored;  // the directory's mode protects the files already
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error))
        fs::permissions(entry->path(), fs::perms::others_all, fs::perm_options::remove, ignored);
}

}  // namespace

base::Result<std::unique_ptr<Store>> open_rocks_store(const std::string& directory,
                                                      OnFailure on_failure) {
    std::error_code error;
    std::filesystem::create_directories(directory, error);
    if (error) return base::precondition(directory + ": " + error.message());
    deny_other_users(directory);
    auto store = std::make_unique<RocksStore>(directory, std::move(on_failure));
    RETURN_IF_ERROR(store->open());
    return store;
}

}  // namespace storage
