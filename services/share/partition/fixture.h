#pragma once
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "services/share/partition/share_partition.h"

namespace share {

/// Formats records as "0-9x1 10-19x2": offsets, and the delivery count.
inline std::string text_of(const std::vector<AcquiredRecords>& acquired) {
    std::string text;
    for (const auto& some : acquired)
        absl::StrAppend(&text, text.empty() ? "" : " ", some.first_offset, "-", some.last_offset,
                        "x", some.delivery_count);
    return text;
}

/// A share partition over a log whose batches have ten offsets each.
class SharePartitionTest : public testing::Test {
  protected:
    using enum AcknowledgeType;

    /// Starts a new leader.
    void load(base::Offset start = 0, std::vector<StateBatch> batches = {}) {
        partition = SharePartition(
            settings, {{.start_offset = start, .delivery_complete_count = 0}, std::move(batches)},
            40, now);
    }

    std::string acquire(std::string_view member, int32_t max_records = 10, bool exact = false,
                        int32_t batch_size = 500) {
        const auto read = [this](base::Offset offset) -> std::optional<LogBatch> {
            if (offset >= log_end) return std::nullopt;
            return LogBatch{offset / 10 * 10 + 9, !skipped_batches.contains(offset / 10 * 10)};
        };
        return text_of(partition.acquire({member, max_records, batch_size, exact}, read, now));
    }

    /// Leaves the write to the test.
    kafka::ErrorCode send(std::string_view member, const std::vector<Acknowledgement>& ranges) {
        const auto write = partition.acknowledge(member, ranges, now);
        return write.ok() ? kafka::ErrorCode::none : write.error().code;
    }
    void acknowledge(std::string_view member, const Acknowledgement& range) {
        ASSERT_EQ(send(member, {range}), kafka::ErrorCode::none);
        complete_writes();
    }
    /// Its id is kNoWrite if there is none.
    StateWrite take_write() { return partition.take_write(now).value_or(StateWrite{}); }
    void complete_writes(bool succeeded = true) {
        while (auto write = partition.take_write(now)) {
            partition.write_done(write->id, succeeded, now);
            last_write = *std::move(write);
        }
    }
    /// Ticks only when the partition asks for it, so a missing deadline fails the test.
    void pass(base::InstantMs ms) {
        const base::InstantMs until = now + ms;
        for (auto due = partition.next_deadline(); due && *due <= until;
             due = partition.next_deadline()) {
            now = std::max(now, *due);
            partition.tick(now);
            complete_writes();
            if (partition.next_deadline() == due) break;  // for dead letters
        }
        now = until;
    }

    base::InstantMs now = 1000;
    base::Offset log_end = 100;
    std::set<base::Offset> skipped_batches;  // by first offset
    config::ShareGroupSettings settings;
    SharePartition partition{
        settings, {{.start_offset = 0, .delivery_complete_count = 0}, {}}, 0, 0};
    StateWrite last_write;
};

}  // namespace share
