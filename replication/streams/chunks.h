#pragma once
#include <cstddef>
#include <list>
#include <memory>
#include <optional>

#include "absl/container/flat_hash_map.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/records/batch_bytes.h"
#include "storage/log.h"

namespace replication::streams {

/// Up to here a batch costs less to copy when it is appended than to read when it is sent.
inline constexpr size_t kSmallBytes = 16 << 10;

/// Whole batches of one partition's log, in memory.
struct Chunk {
    base::LeaderEpoch epoch = -1;  // of the leader that read or appended it
    base::Offset from = 0;
    base::Offset next = 0;
    base::Slice bytes;
};

/// Reads what the slices tell into one piece of memory. Blocks while the disk is read. kDataLoss if
/// a file is shorter than that.
base::Result<base::Slice> load(const storage::LogRead&);

/// Whether all are whole batches with the right checksums: kDataLoss.
base::Status verify(base::View batches);

/// Of each partition the chunk that was read or appended last, so that it is read at most once for
/// all its followers. Bounded: what was kept first goes first.
class Chunks {
  public:
    explicit Chunks(size_t most_bytes) : most_bytes_(most_bytes) {}

    /// The kept chunk from `from` on, if it has a batch that begins there.
    std::optional<Chunk> find(const base::TopicPartition&, base::LeaderEpoch,
                              base::Offset from) const;
    void keep(const base::TopicPartition&, Chunk);
    /// Copies a batch that the leader has just appended, if it is small: behind the chunk that ends
    /// there, as long as that is small as well. Otherwise a new one begins, if it is `wanted`.
    void add(const base::TopicPartition&, const kafka::BatchBytes&, bool wanted);
    void drop(const base::TopicPartition&);
    size_t bytes() const { return bytes_; }

  private:
    using Order = std::list<base::TopicPartition>;
    struct Kept {
        Chunk chunk;
        size_t bytes = 0;  // in memory: there may be room behind the chunk
        /// Set if add() may fill that room. Who has been given the chunk does not look there.
        std::shared_ptr<std::byte[]> memory;
        Order::iterator place;
    };
    void put(const base::TopicPartition&, Kept);

    absl::flat_hash_map<base::TopicPartition, Kept> last_;
    Order order_;  // of last_, the oldest first
    const size_t most_bytes_;
    size_t bytes_ = 0;
};

}  // namespace replication::streams
