#pragma once
#include <map>
#include <string>

#include "storage/partition_log.h"

namespace storage::cleaner {

/// For tests: a read_committed consumer that keeps the last value of each key. Like Kafka's clients
/// it relies on the aborted transactions of each fetch, and may switch replicas between fetches.
class TableReader {
  public:
    explicit TableReader(base::Offset from) : position_(from) {}

    /// Reads whole batches from its position. Returns false if the log can't be read.
    bool fetch(const PartitionLog&, base::Offset high_watermark, uint32_t max_bytes);

    base::Offset position() const { return position_; }
    const std::map<std::string, std::string>& values() const { return values_; }

  private:
    void apply(const kafka::BatchView&);

    base::Offset position_;
    std::map<std::string, std::string> values_;
};

}  // namespace storage::cleaner
