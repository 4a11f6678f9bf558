#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/errors.h"
#include "storage/producers.h"

namespace client {

/// A partition of a FakeCluster. It accepts batches by the rules of a real leader.
class FakePartition {
  public:
    struct Batch {
        std::string bytes;
        int64_t first = 0, next = 0;  // offsets
        int64_t producer = -1;
        bool open = false;  // in an open transaction
        bool aborted = false;
    };

    static int epoch_of(const std::string& batch);
    kafka::ErrorCode append(const std::string& batch, int64_t& offset);
    void end_transaction(int64_t producer, int epoch, bool commit);

    int64_t end() const { return log_.empty() ? 0 : log_.back().next; }
    /// The next batch for a read_committed consumer; null if there is none yet.
    const Batch* next(int64_t from) const;
    std::vector<std::string> values() const;
    /// The offset of the first batch with a timestamp at or after `time_ms`; -1: none.
    int64_t offset_at(int64_t time_ms) const;

    int leader = 0;  // -1: none

  private:
    std::vector<Batch> log_;
    storage::Producers producers_;
};

}  // namespace client
