#pragma once
#include <optional>
#include <string>
#include <vector>

#include "client/consumer/fetched.h"
#include "common/base/ids.h"
#include "common/kafka/records/records.h"
#include "moldau/record.h"

namespace client {

/// Iterates over the records of batches, in place.
class RecordCursor {
  public:
    /// Records before `from` are skipped.
    RecordCursor(std::string topic, int32_t partition, base::Offset from, Batches batches);
    RecordCursor(const RecordCursor&) = delete;

    /// Returns the next record, or null at the end. The Record is valid until the next call; the
    /// bytes that it views live as long as the cursor. Throws moldau::Error at a malformed record,
    /// after which the next call continues with the next batch.
    const moldau::Record* next();
    const std::string& topic() const { return topic_; }
    int32_t partition() const { return partition_; }

  private:
    const std::string topic_;
    const int32_t partition_;
    const base::Offset from_;
    const Batches batches_;
    size_t next_batch_ = 0;
    std::optional<kafka::RecordReader> reader_;  // of the current batch
    moldau::Record record_;
    std::vector<moldau::Header> headers_;
};

}  // namespace client
