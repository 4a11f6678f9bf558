#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io/memory_disk.h"
#include "storage/cleaner/pass.h"
#include "storage/cleaner/sim_workload.h"
#include "storage/cleaner/table_reader.h"
#include "storage/journal/testing.h"
#include "storage/partition_log.h"
#include "storage/store/memory_store.h"

namespace storage::cleaner {

/// A log of random keyed records and transactions, cleaned again and again beside appends, cuts and
/// crashes, while a replica copies it, which is cleaned at other times. Damaged segments are had
/// from the other of the two. Consumers and new replicas read now here, now there. The seed decides
/// all of it.
class CleaningSim : Workload {
  public:
    /// `journaled`: syncs of the log go to a journal where it takes them.
    CleaningSim(uint64_t seed, Fault, bool journaled = false);
    /// What went wrong, and when; empty: nothing.
    std::string run();

  private:
    void step();
    void end_transaction();
    void take(Model::Batch);
    void sync();
    void sync_log();
    void write_back();
    void truncate();
    void advance_start();
    void begin_pass();
    void go_on_with_pass();
    void end_pass(const base::Status&);
    void put_in_place();
    void copy_to_replica(base::Offset limit);
    void add_replica();
    void clean_replica();
    void settle();
    void repair();
    void read_on();
    bool fetch(TableReader&);
    void crash();
    void open();
    /// False: it crashed once more, and all was opened after that.
    bool open_journal();
    void clean_to_the_end();
    void check_nothing_is_left_to_clean();

    void check();
    /// Every batch, and that readers find each offset in one.
    std::vector<base::Bytes> read_all();
    /// Notes the records that a consumer sees who reads committed ones only.
    void check_batch(const kafka::BatchView&, const Model::Batch* appended,
                     std::optional<bool> committed, std::map<base::Offset, std::string>& seen);
    void check_records(const std::vector<base::Bytes>& found);
    void check_young(const std::vector<base::Bytes>& found);
    void check_last_values(const std::map<base::Offset, std::string>& seen);
    void check_producers(const std::vector<base::Bytes>& found);
    void check_lineage(const std::vector<base::Bytes>& found);
    void check_next_records(const std::vector<base::Bytes>& found);

    const Fault fault_;
    const bool journaled_;
    std::unique_ptr<io::MemoryDisk> disk_;
    std::unique_ptr<io::Disk> disk_seen_;
    std::unique_ptr<MemoryStore> store_;
    std::unique_ptr<Store> store_seen_;  // by the journal
    std::unique_ptr<Journal> journal_;   // null: none
    uint64_t lives_ = 0;
    std::unique_ptr<PartitionLog> log_;
    io::MemoryDisk replica_disk_;  // nothing happens to these
    MemoryStore replica_store_;
    std::unique_ptr<PartitionLog> replica_;
    LogConfig config_;
    KeyMap map_;
    KeyMap replica_map_;
    base::Offset synced_ = 0;
    std::optional<TableReader> reader_;
    base::Offset reader_start_ = 0;          // where the log started when it began
    base::TimestampMs reader_whole_at_ = 0;  // when it had all there was, or began
    std::optional<Pass> pass_;
    std::optional<Copy> copy_;
    bool refusal_expected_ = false;  // the log was cut since the pass began
};

}  // namespace storage::cleaner
