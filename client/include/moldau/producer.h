#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <string_view>

#include "moldau/cluster.h"
#include "moldau/error.h"
#include "moldau/record.h"

namespace client {
class Sender;
}

namespace moldau {

enum class Codec : uint8_t { none, gzip, snappy, lz4, zstd };

/// The result of sending one record, as passed to its Report callback.
struct Delivery {
    std::string_view topic;  // valid only during the callback
    int32_t partition = -1;
    int64_t offset = -1;
    const Error* error = nullptr;  // null on success: all in-sync replicas have the record
};
using Report = std::function<void(const Delivery&)>;

struct Position {
    int32_t partition = -1;
    int64_t offset = -1;
};

/// Returns a record's partition, from 0 to partitions - 1. Exceptions propagate from send().
using Partitioner = std::function<int32_t(const Message&, int32_t partitions)>;

struct ProducerOptions {
    Codec compression = Codec::none;
    /// By default, the key's hash selects the partition, as in Kafka's clients. Records without a
    /// key fill one batch per partition, round robin.
    Partitioner partitioner = nullptr;
    /// How long a batch that is ready to send waits for more records. Capped at half of
    /// delivery_timeout.
    std::chrono::milliseconds linger{0};
    /// Max bytes of records per batch. Batches are smaller if one per partition would fill the
    /// buffer. A batch that exceeds its topic's max.message.bytes is split, and later batches are
    /// made smaller.
    size_t batch_bytes = 1'000'000;
    /// Max bytes of unacknowledged records. send() blocks while the buffer is full.
    size_t buffer_bytes = 64 << 20;
    /// How long send() blocks for buffer space and topic metadata before it throws.
    std::chrono::milliseconds max_block{60'000};
    /// A record fails if it is not acknowledged within this time.
    std::chrono::milliseconds delivery_timeout{120'000};
    /// Enables transactions: see moldau::Transaction. The id must be unique to this producer and
    /// stay the same across restarts.
    std::string transactional_id = {};
    /// The cluster aborts a transaction that stays open longer than this.
    std::chrono::milliseconds transaction_timeout{60'000};
};

/// Sends records. Each record is either written exactly once, in order within its partition, or
/// reported as failed. This holds across leader changes and lost connections.
///
/// Thread-safe. A background thread compresses and sends batches and runs the Report callbacks.
/// Callbacks should be short and must not call flush(). They may call send(), which then does not
/// block on a full buffer, and waits at most two seconds for the metadata of a topic that is new to
/// this producer. An exception from a callback is rethrown by the next flush().
class Producer {
  public:
    /// With a transactional_id, blocks for up to max_block while it acquires that id, and throws on
    /// failure.
    explicit Producer(const Cluster&, const ProducerOptions& = {});
    /// Blocks until every record is acknowledged or has failed. Callbacks can no longer send().
    ~Producer();
    Producer(const Producer&) = delete;
    Producer& operator=(const Producer&) = delete;

    /// Queues a record. If it fails later, flush() throws. A missing topic is created if the
    /// brokers have auto.create.topics.enable. Throws if the topic does not exist, the record is
    /// too large, or max_block elapses while it waits for metadata or buffer space.
    void send(std::string_view topic, const Message&);
    /// As above, but calls `report` once with the result. flush() does not throw for this record.
    void send(std::string_view topic, const Message&, Report report);
    /// Like send(), but returns a future that yields the record's position or throws its Error.
    std::future<Position> deliver(std::string_view topic, const Message&);

    /// Blocks until every record sent before this call is acknowledged or has failed. Throws if a
    /// record without a callback has failed since the last flush(). Also throws once `within` has
    /// elapsed; the remaining records are still sent.
    void flush(std::chrono::milliseconds within = std::chrono::minutes(3));

  private:
    friend class Transaction;

    std::unique_ptr<client::Sender> sender_;
};

}  // namespace moldau
