#include "cli/records/scan.h"

#include <algorithm>

namespace cli {

bool PartitionScan::add(const TopicPartition& partition, OffsetRange range) {
    if (stop_ != Stop::never && range.start >= range.end) return false;
    cursors_[partition] = {.next = range.start, .end = std::max(range.start, range.end)};
    total_offsets_ += std::max<int64_t>(range.end - range.start, 0);
    ++unfinished_;
    return true;
}

bool PartitionScan::on_record(const TopicPartition& partition, base::Offset offset) {
    if (is_finished(partition)) return false;
    Cursor& cursor = cursors_.at(partition);
    advance(cursor, offset + 1);
    if (stop_ != Stop::at_offset) return true;
    if (offset + 1 >= cursor.end) finish(cursor);
    // Markers and compaction leave gaps, so the first record beyond the range may come first.
    return offset < cursor.end;
}

void PartitionScan::on_log_end(const TopicPartition& partition) {
    if (is_finished(partition)) return;
    Cursor& cursor = cursors_.at(partition);
    advance(cursor, cursor.end);
    if (stop_ != Stop::never) finish(cursor);
}

bool PartitionScan::is_finished(const TopicPartition& partition) const {
    const auto found = cursors_.find(partition);
    return found == cursors_.end() || found->second.finished;
}

TopicOffsets PartitionScan::awaited() const {
    TopicOffsets out;
    for (const auto& [partition, cursor] : cursors_)
        if (stop_ == Stop::never ? cursor.next < cursor.end : !cursor.finished)
            out[partition] = cursor.next;
    return out;
}

std::optional<int> PartitionScan::percent() const {
    if (read_offsets_ >= total_offsets_) return std::nullopt;
    return static_cast<int>(100.0 * static_cast<double>(read_offsets_) /
                            static_cast<double>(total_offsets_));
}

void PartitionScan::advance(Cursor& cursor, base::Offset next) {
    next = std::clamp(next, cursor.next, cursor.end);
    read_offsets_ += next - cursor.next;
    cursor.next = next;
}

void PartitionScan::finish(Cursor& cursor) {
    cursor.finished = true;
    --unfinished_;
}

}  // namespace cli
