#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/time.h"
#include "moldau/record.h"

namespace client {

/// The records of one batch, encoded once into the buffer from which they are sent.
class RecordBuffer {
  public:
    explicit RecordBuffer(size_t capacity);

    /// An upper bound on a record's encoded size.
    static size_t max_encoded_size(const moldau::Message&);
    /// Returns false, and changes nothing, if the record does not fit.
    bool add(const moldau::Message&, base::TimestampMs timestamp);

    base::View bytes() const { return {memory_.get(), size_}; }
    size_t size() const { return size_; }
    int32_t count() const { return count_; }
    base::TimestampMs base_timestamp() const { return base_timestamp_; }
    base::TimestampMs max_timestamp() const { return max_timestamp_; }

  private:
    std::unique_ptr<std::byte[]> memory_;
    size_t capacity_;
    size_t size_ = 0;
    int32_t count_ = 0;
    base::TimestampMs base_timestamp_ = -1;
    base::TimestampMs max_timestamp_ = -1;
};

}  // namespace client
