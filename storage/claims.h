#pragma once
#include "common/kafka/records/batch.h"
#include "storage/producers.h"

namespace storage {

/// What the header of a client's batch says of its producer.
inline Producers::Claim claim_of(const kafka::BatchView& batch) {
    return {.id = batch.producer_id(),
            .epoch = batch.producer_epoch(),
            .first_sequence = batch.base_sequence(),
            .last_sequence = batch.last_sequence(),
            .transactional = batch.transactional()};
}

/// And where it stands, once it is numbered.
inline ProducerBatch place_of(const kafka::BatchView& batch) {
    return {.first_sequence = batch.base_sequence(),
            .last_sequence = batch.last_sequence(),
            .first_offset = batch.base_offset(),
            .last_offset = batch.last_offset(),
            .timestamp = batch.max_timestamp()};
}

}  // namespace storage
