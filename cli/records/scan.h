#pragma once
#include <cstdint>
#include <map>
#include <optional>

#include "cli/cluster/offsets.h"

namespace cli {

/// Tracks how far a consumer without a group has read each of its partitions. Pure.
class PartitionScan {
  public:
    enum class Stop : uint8_t {
        never,
        at_log_end,  // once the consumer has caught up, even if the log has grown
        at_offset,   // before the offset that add() was given
    };
    explicit PartitionScan(Stop stop) : stop_(stop) {}

    /// Returns whether the partition needs to be fetched.
    bool add(const TopicPartition& partition, OffsetRange range);
    /// Returns whether the record belongs to the scan.
    bool on_record(const TopicPartition& partition, base::Offset offset);
    void on_log_end(const TopicPartition& partition);

    bool is_finished(const TopicPartition& partition) const;
    bool is_finished() const { return unfinished_ == 0 && stop_ != Stop::never; }
    /// The next offsets of the partitions from which a record or the end is due.
    TopicOffsets awaited() const;
    /// Progress through the ranges; empty once all of them are read.
    std::optional<int> percent() const;

  private:
    struct Cursor {
        base::Offset next = 0;
        base::Offset end = 0;
        bool finished = false;
    };
    void advance(Cursor& cursor, base::Offset next);
    void finish(Cursor& cursor);

    Stop stop_;
    std::map<TopicPartition, Cursor> cursors_;
    size_t unfinished_ = 0;
    int64_t total_offsets_ = 0;
    int64_t read_offsets_ = 0;
};

}  // namespace cli
