#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/time.h"
#include "client/producer/record_buffer.h"
#include "kafka/records/batch.h"
#include "moldau/producer.h"

namespace client {

/// The records that leave for a partition together. Filled by whoever sends, and of the sender's
/// thread once it is closed.
struct Batch {
    explicit Batch(size_t capacity) : records(capacity) {}

    RecordBuffer records;
    base::Bytes packed;  // the records once they are compressed
    kafka::Codec codec = kafka::Codec::none;
    std::vector<std::pair<int32_t, moldau::Report>> reports;  // by the index of the record
    uint64_t cut = 0;                                         // see Outbox::cut()
    base::InstantMs begun = 0;                                // when the first record came

    /// What follows the batch's header.
    base::View payload() const {
        return codec == kafka::Codec::none ? records.bytes() : base::View(packed);
    }
};
using BatchPtr = std::shared_ptr<Batch>;

/// What brokers know an idempotent producer by.
struct Identity {
    int64_t id = -1;
    int16_t epoch = -1;

    bool operator==(const Identity&) const = default;
};

/// What a batch is numbered with.
struct Numbers {
    Identity producer;
    int32_t sequence = -1;  // of the first record
    bool transactional = false;

    bool operator==(const Numbers&) const = default;
};

/// Lays the records out in two or more batches of `max_bytes` at most, in order; a larger record
/// is alone in its batch. The reports move along. The batch has two records at least.
std::vector<BatchPtr> split(Batch&, size_t max_bytes);
/// Compresses the records. Once, before the batch leaves first.
void pack(Batch&, kafka::Codec);
/// All that comes before payload(). Apart from it, as a batch may leave again with other numbers
/// while gRPC has the last one still.
std::array<std::byte, kafka::batch_header_size> header_of(const Batch&, const Numbers&);

}  // namespace client
