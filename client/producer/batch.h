#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "client/producer/record_buffer.h"
#include "common/base/bytes.h"
#include "common/base/time.h"
#include "common/kafka/records/batch.h"
#include "moldau/producer.h"

namespace client {

/// Records that are sent to a partition together. Filled by the threads that call send(), and owned
/// by the sender's loop once it is closed.
struct Batch {
    explicit Batch(size_t capacity) : records(capacity) {}

    RecordBuffer records;
    base::Bytes compressed;  // the records, after compress()
    kafka::Codec codec = kafka::Codec::none;
    std::vector<std::pair<int32_t, moldau::Report>> reports;  // by record index
    uint64_t flush_id = 0;                                    // see Outbox::start_flush()
    base::InstantMs created_at = 0;                           // when the first record was added

    /// The bytes that follow the batch header.
    base::View payload() const {
        return codec == kafka::Codec::none ? records.bytes() : base::View(compressed);
    }
};
using BatchPtr = std::shared_ptr<Batch>;

/// The producer id and epoch of an idempotent producer.
struct Identity {
    int64_t id = -1;
    int16_t epoch = -1;

    bool operator==(const Identity&) const = default;
};

/// The header fields by which a leader orders and deduplicates a batch.
struct ProducerState {
    Identity producer;
    int32_t sequence = -1;  // of the first record
    bool transactional = false;

    bool operator==(const ProducerState&) const = default;
};

/// Splits a batch of at least two records, in order, into two or more batches of at most
/// `max_bytes`. A larger record gets a batch to itself. Reports move with their records.
std::vector<BatchPtr> split(Batch&, size_t max_bytes);
/// Compresses the records. Called once, before the first attempt.
void compress(Batch&, kafka::Codec);
/// The header that precedes payload(). It is separate because a retry may use another producer
/// state while gRPC still holds the previous attempt.
std::array<std::byte, kafka::batch_header_size> header_of(const Batch&, const ProducerState&);

}  // namespace client
