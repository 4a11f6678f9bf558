#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>

#include "common/base/time.h"

namespace storage {

/// Bounds the memory of the producer states of all partitions. Thread-safe. See
/// docs/decisions/0069-memory-has-shares.md.
class ProducerBudget {
  public:
    /// There is one, because all logs share the memory of their process.
    static ProducerBudget& of_process();

    /// The estimated size of a producer's state in one partition, with its snapshots in memory.
    static constexpr uint64_t bytes_per_producer = 256;
    /// A partition may always keep this many producers.
    static constexpr size_t min_per_partition = 64;
    static constexpr uint64_t unlimited = std::numeric_limits<uint64_t>::max();

    /// Counts one partition's producers against the budget of the process. A copy counts nothing,
    /// because a snapshot shares its memory with the log.
    class Usage {
      public:
        Usage() = default;
        Usage(const Usage& /*other*/) {}
        Usage(Usage&& other) noexcept : producers_(std::exchange(other.producers_, 0)) {}
        Usage& operator=(Usage other) noexcept {
            std::swap(producers_, other.producers_);
            return *this;
        }
        ~Usage() { set(0); }

        void set(size_t producers);
        /// Whether the partition has to forget some of its producers.
        bool is_excessive() const;

      private:
        size_t producers_ = 0;
    };

    /// Begins a budget of this size, under which no producer has been forgotten yet.
    void reset(uint64_t bytes);
    uint64_t size() const { return size_.load(std::memory_order_relaxed); }
    uint64_t used() const;

    /// Notes that a producer was forgotten which had last written at this time.
    void note_forgotten(base::TimestampMs seen);
    /// The latest such time, or -1 if no producer was forgotten.
    base::TimestampMs newest_forgotten() const {
        return newest_forgotten_.load(std::memory_order_relaxed);
    }

  private:
    std::atomic<uint64_t> size_ = unlimited;
    std::atomic<size_t> producers_ = 0;
    std::atomic<base::TimestampMs> newest_forgotten_ = -1;
};

}  // namespace storage
