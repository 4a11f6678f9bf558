#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "client/consumer/fetched.h"
#include "kafka/records/records.h"
#include "moldau/record.h"

namespace client {

/// Goes through the records of batches, where they are.
class RecordCursor {
  public:
    /// Records before `from` are passed over.
    RecordCursor(std::string topic, int32_t partition, base::Offset from, Batches batches);
    RecordCursor(const RecordCursor&) = delete;

    /// The next record, valid until the next call; what it views stays. Null: there are no more.
    /// Throws moldau::Error where one makes no sense, and goes on with a later one.
    const moldau::Record* next();
    const std::string& topic() const { return topic_; }
    int32_t partition() const { return partition_; }

  private:
    const std::string topic_;
    const int32_t partition_;
    const base::Offset from_;
    const Batches batches_;
    size_t next_batch_ = 0;
    std::optional<kafka::RecordReader> reader_;  // of the batch in work
    moldau::Record record_;
    std::vector<moldau::Header> headers_;
};

}  // namespace client
