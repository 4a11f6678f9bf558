#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/io/disk.h"
#include "common/kafka/records/batch.h"
#include "storage/log.h"

namespace tiering {

/// Whole record batches, and every aborted transaction that overlaps them, so that read_committed
/// needs no second download. Clients get its batches as slices of a read-only file in memory.
class Block final : public io::File, public std::enable_shared_from_this<Block> {
  public:
    /// Completes a block whose batches are at the end of `object`.
    static void append_trailer(base::Bytes& object, std::span<const storage::AbortedTransaction>);
    /// kDataLoss if it is malformed.
    static base::Result<std::shared_ptr<const Block>> parse(std::string key, base::Bytes);

    base::Offset end() const { return batches_.back().next; }
    bool has_records() const;
    /// As storage::Log::read(), but passes over leading batches that have no records. It ends with
    /// an aborted transaction that has no marker, which a consumer forgets only with its fetch.
    storage::LogRead read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                          bool at_least_one) const;
    storage::AbortedSearch aborted(base::Offset from, base::Offset to) const {
        return storage::AbortedSearch::among(aborted_, from, to);
    }
    /// Returns the largest timestamp of the records from this offset on.
    base::Result<base::TimestampMs> max_timestamp(base::Offset from) const;
    /// Adds the batches that may have the first record at or after `start` with a timestamp of at
    /// least `target`. Returns whether one of them surely has it.
    bool add_searches(base::TimestampMs target, base::Offset start,
                      storage::PostponedSearches&) const;

    base::Result<size_t> read_at(uint64_t position, base::MutableView to) const override;
    uint64_t size() const override { return bytes_.size(); }
    const std::string& path() const override { return key_; }
    base::Status append(std::span<const base::View>) override { return read_only(); }
    base::Status write_at(uint64_t, base::View) override { return read_only(); }
    base::Status sync() override { return read_only(); }
    base::Status truncate(uint64_t) override { return read_only(); }

  private:
    struct Batch {
        base::Offset next = 0;
        uint32_t position = 0;
        uint32_t size = 0;
        bool ends_read = false;
    };
    using Batches = std::vector<Batch>;

    base::Status read_only() const { return base::precondition(key_ + " is read-only"); }
    base::Status take_trailer();
    Batches::const_iterator batch_with(base::Offset) const;
    kafka::BatchView view_of(const Batch&) const;

    std::string key_;
    base::Bytes bytes_;  // the batches
    Batches batches_;    // not empty
    std::vector<storage::AbortedTransaction> aborted_;
};

}  // namespace tiering
