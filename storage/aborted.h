#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/store/store.h"

namespace storage {

/// An aborted transaction in one partition. A read_committed consumer skips the producer's
/// transactional records from `first` to `marker`.
struct AbortedTransaction {
    base::ProducerId producer{-1};
    base::Offset first = 0;   // offset of its first record in this partition
    base::Offset marker = 0;  // offset of the abort marker

    bool operator==(const AbortedTransaction&) const = default;
};

/// One row of the store: aborted transactions, sorted by marker offset.
struct AbortedRow {
    static constexpr size_t max_transactions = 1024;

    /// Every transaction whose abort marker follows this row began at or after this offset.
    base::Offset later_from = 0;
    std::vector<AbortedTransaction> transactions;  // at least one

    static std::string serialize(base::Offset later_from, std::span<const AbortedTransaction>);
    /// kDataLoss if it is damaged; kFailedPrecondition if a newer version wrote it.
    static base::Result<AbortedRow> parse(std::string_view);
};

/// A lookup of the aborted transactions that overlap an offset range. See Log::aborted.
class AbortedSearch {
  public:
    /// A search of [from, to) in these transactions.
    static AbortedSearch among(std::span<const AbortedTransaction>, base::Offset from,
                               base::Offset to);

    /// Whether run() reads the store, and so belongs on a thread that may block. False for recent
    /// offsets, and for a log without aborted transactions.
    bool blocks() const { return begin_ < end_; }
    /// The transactions, sorted by first offset. kFailedPrecondition if retention has since removed
    /// some of them, along with their records.
    base::Result<std::vector<AbortedTransaction>> run() &&;
    /// The same search, narrowed to [from, to).
    AbortedSearch within(base::Offset from, base::Offset to) const;

  private:
    friend class AbortedIndex;
    bool matches(const AbortedTransaction& t) const { return t.marker >= from_ && t.first < to_; }

    base::Offset from_ = 0;
    base::Offset to_ = 0;
    std::vector<AbortedTransaction> found_;
    int64_t begin_ = 0;  // rows to be searched
    int64_t end_ = 0;
    base::TopicPartition id_;
    const Store* store_ = nullptr;
};

/// All aborted transactions of a log. The newest are held in memory; each producer snapshot moves
/// them to numbered rows of the store. A row is valid only if a snapshot refers to it; any other is
/// overwritten.
class AbortedIndex {
  public:
    AbortedIndex() = default;
    /// Restores the index from a snapshot: the number of rows, and the last marker in them.
    AbortedIndex(int64_t rows, base::Offset stored_to) : end_(rows), stored_to_(stored_to) {}
    /// Finds the oldest row that retention has kept. Must be the first call after a restart.
    base::Status find_oldest(const Store&, const base::TopicPartition&);

    int64_t rows() const { return end_; }
    base::Offset stored_to() const { return stored_to_; }  // -1: no row

    /// The marker must follow all earlier ones.
    void add(const AbortedTransaction& t) { recent_.push_back(t); }
    /// Moves the in-memory transactions to rows. No open transaction began before `open_from`.
    void store(WriteBatch&, const base::TopicPartition&, base::Offset open_from);
    AbortedSearch search(base::Offset from, base::Offset to, const Store&,
                         const base::TopicPartition&) const;
    /// Removes the rows whose markers all lie below `offset`.
    base::Status remove_below(base::Offset offset, WriteBatch&, const Store&,
                              const base::TopicPartition&);
    void remove_all(WriteBatch&, const base::TopicPartition&);

  private:
    void remove_rows_to(int64_t row, WriteBatch&, const base::TopicPartition&);

    std::vector<AbortedTransaction> recent_;
    int64_t begin_ = 0;  // the rows [begin_, end_) exist
    int64_t end_ = 0;
    base::Offset stored_to_ = -1;
};

}  // namespace storage
