#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "cli/client/rdkafka.h"
#include "cli/cluster/offsets.h"
#include "cli/records/printer.h"

namespace cli {

/// Decides which partitions a consumer reads, and when it is finished. The consumer and the printer
/// must outlive it.
class RecordSource {
  public:
    virtual ~RecordSource() = default;

    /// Called before the first poll, and then regularly, each time after all records so far have
    /// been written.
    virtual base::Status maintain() = 0;
    /// The next record or event; null if none comes in time.
    virtual RdMessage poll(int timeout_ms) = 0;
    /// Returns whether the record is to be printed.
    virtual bool on_record(const TopicPartition& partition, base::Offset offset) = 0;
    virtual void on_log_end(const TopicPartition& partition, base::Offset end) = 0;
    virtual bool is_finished() const = 0;
    /// Empty if it is unknown, or if the consumer has caught up.
    virtual std::optional<int> percent() const = 0;
};

struct ReadRange {
    std::set<TopicPartition> partitions;
    Position from;
    std::optional<Position> until;
    bool exit_at_end = false;
    bool read_committed = true;
};

/// Reads with librdkafka's simple consumer, which needs no group ACL. A partition whose leader is
/// unavailable doesn't delay the others; it is added later. If the range has an end, maintain()
/// fails with kDeadlineExceeded when only such partitions are left and the timeout in `common` has
/// passed.
std::unique_ptr<RecordSource> assigned_source(rd_kafka_t* consumer, RecordPrinter& printer,
                                              const Common& common, const ReadRange& range);

/// Reads as a member of the consumer's group, and commits only what has been written.
base::Result<std::unique_ptr<RecordSource>> group_source(rd_kafka_t* consumer,
                                                         const std::set<std::string>& topics,
                                                         bool exit_at_end);

}  // namespace cli
