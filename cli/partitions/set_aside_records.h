#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "cli/terminal/record_text.h"
#include "replication/set_aside/file.h"

namespace cli {

/// Visits the records in set-aside files that are worth producing again. Skips transaction markers,
/// records known to be aborted, and duplicates in the files of several brokers.
class SetAsideRecords {
  public:
    using Visit = std::function<void(const RecordView&)>;

    explicit SetAsideRecords(Visit visit) : visit_(std::move(visit)) {}

    /// Pass a partition's files in the order of their first offsets. Skips corrupt batches and
    /// reports the first.
    base::Status read(const replication::set_aside::Reader&);

    int64_t aborted() const { return aborted_; }
    /// Visited records of transactions whose markers are not in the same file.
    int64_t undecided() const { return undecided_; }

  private:
    /// Whether a marker commits, by producer and offset.
    using Markers = std::map<std::pair<base::ProducerId, base::Offset>, bool>;

    bool should_visit(const base::TopicPartition&, const kafka::BatchView&, const Markers&);
    base::Status visit_records(const replication::set_aside::Header&,
                               const kafka::BatchView&) const;

    Visit visit_;
    /// Offset and leader epoch identify a record in all replicas.
    std::map<std::pair<base::TopicPartition, base::LeaderEpoch>, base::Offset> visited_to_;
    int64_t aborted_ = 0;
    int64_t undecided_ = 0;
};

}  // namespace cli
