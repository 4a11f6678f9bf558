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

/// Where a record is, or why it is not.
struct Delivery {
    std::string_view topic;  // valid during the report
    int32_t partition = -1;
    int64_t offset = -1;
    const Error* error = nullptr;  // null: all in-sync replicas have it
};
using Report = std::function<void(const Delivery&)>;

struct Position {
    int32_t partition = -1;
    int64_t offset = -1;
};

/// The partition of a record, from 0 to partitions - 1. What it throws, send() does.
using Partitioner = std::function<int32_t(const Message&, int32_t partitions)>;

struct ProducerOptions {
    Codec compression = Codec::none;
    /// None: by the key, as Kafka's clients do; records without one fill a batch in each partition
    /// in turn.
    Partitioner partitioner = nullptr;
    /// How long a batch that could leave waits for more records; half of delivery_timeout at most.
    std::chrono::milliseconds linger{0};
    /// Of records at most; less where the batches of all partitions would fill the buffer. A batch
    /// above its topic's max.message.bytes is split, and later ones are made smaller.
    size_t batch_bytes = 1'000'000;
    /// Records that have not arrived. While they are more, send() waits.
    size_t buffer_bytes = 64 << 20;
    /// How long send() waits for room, and for a topic to be known; then it throws.
    std::chrono::milliseconds max_block{60'000};
    /// After that a record fails that has not arrived.
    std::chrono::milliseconds delivery_timeout{120'000};
    /// For a producer whose records are sent in transactions: see moldau::Transaction. A name that
    /// stays the same when the program is started again, and that no other producer has.
    std::string transactional_id = {};
    /// A transaction that is open for longer is aborted.
    std::chrono::milliseconds transaction_timeout{60'000};
};

/// Sends records. Each arrives once, and those of a partition in their order, whatever fails
/// meanwhile (a leader, a connection), or is reported as failed.
///
/// All functions may be called from any thread. One thread of the producer compresses and sends
/// batches, and runs the reports: these should be short, and can't flush(). They may send(), which
/// does not wait for room there, and two seconds at most for a topic that the producer has not
/// sent to before. What one throws, the next flush() does.
class Producer {
  public:
    /// With a transactional_id it waits until it has that, for max_block at most. Throws if it
    /// can't.
    explicit Producer(const Cluster&, const ProducerOptions& = {});
    /// Waits until all records have arrived or failed. Reports can't send() any more then.
    ~Producer();
    Producer(const Producer&) = delete;
    Producer& operator=(const Producer&) = delete;

    /// Takes a record over. If it fails later, flush() throws. A topic that does not exist is made
    /// if the brokers have auto.create.topics.enable. Throws if there is no such topic, the record
    /// is too large, or the cluster takes no records for max_block.
    void send(std::string_view topic, const Message&);
    /// The same; `report` is called once, and flush() does not throw for this record.
    void send(std::string_view topic, const Message&, Report report);
    /// The same; the future has the record's position, or throws the Error.
    std::future<Position> deliver(std::string_view topic, const Message&);

    /// Waits until all that was sent before has arrived or failed. Throws if a record without a
    /// report has failed since the last flush(), or if it takes longer than `within`; the rest is
    /// sent all the same then.
    void flush(std::chrono::milliseconds within = std::chrono::minutes(3));

  private:
    friend class Transaction;

    std::unique_ptr<client::Sender> sender_;
};

}  // namespace moldau
