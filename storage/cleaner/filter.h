#pragma once
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/bytes.h"
#include "base/ids.h"
#include "base/status.h"
#include "base/time.h"
#include "kafka/records/batch.h"
#include "kafka/records/compression.h"
#include "kafka/records/records.h"
#include "storage/cleaner/key_map.h"

namespace storage::cleaner {

/// What must stay known of a producer, so that the log tells it as before: its last data batch, or
/// if it has none in its epoch, the marker that fences the older ones. By default all may be it.
struct ProducerFacts {
    base::Offset headers_from = 0;  // the headers of its data batches stay from this offset on
    std::optional<int16_t> markers_from = 0;  // its markers, from this epoch on; nothing: none
};
using ProducerTable = absl::flat_hash_map<base::ProducerId, ProducerFacts>;

/// What a pass goes by.
struct Terms {
    /// Records below are clean, or in the map. The others stay as they are.
    base::Offset end = 0;
    /// Tombstones and markers from here on stay: see Settled.
    base::Offset settled = std::numeric_limits<base::Offset>::max();
    /// The last offset of the log. A record there stays although it has no key, as in Kafka, where
    /// it is in the active segment: several clients fail at a log that ends in an empty batch.
    base::Offset last = -1;
};

/// The records of a batch, unpacked if they are compressed. kDataLoss if that fails.
struct Unpacked {
    base::View records;
    kafka::Decompressed memory;
};
base::Result<Unpacked> unpack(const kafka::BatchView&);

/// Decides what a copy keeps of each batch of a log, by Kafka's rules; pure. Batches come in their
/// order, from the log start on; transactions may span segments.
///
/// A record goes when its key has a later one, when it has no key, and when its transaction was
/// aborted. What stays of a transaction was committed: it loses the transactional bit, and needs no
/// marker from then on. Tombstones and markers go below the settled offset. That is why there is no
/// delete horizon in batches, as Kafka has it. Offsets, sequences and leader epochs stay as they
/// are.
class Filter {
  public:
    /// All outlive it.
    Filter(const KeyMap&, const ProducerTable&, const Terms&);

    /// What takes the place of the batch: its own bytes if nothing goes, others, valid until the
    /// next call, or none. `aborted`: its transaction was. kDataLoss: its records make no sense.
    base::Result<base::View> keep(const kafka::BatchView&, bool aborted);
    /// Past the last tombstone or marker that has gone since it was asked last; 0: none has.
    base::Offset take_forgotten() { return std::exchange(forgotten_, 0); }

  private:
    /// What decides about a record.
    struct Candidate {
        base::View bytes;
        base::Offset offset = 0;
        base::TimestampMs timestamp = -1;
        bool has_value = false;
        std::optional<KeyMap::Place> key;
    };

    base::View keep_marker(const kafka::BatchView&) const;
    base::Result<base::View> keep_data(const kafka::BatchView&, bool aborted);
    bool stays(const Candidate&) const;
    base::View whole(const kafka::BatchView&);
    base::View header_alone(const kafka::BatchView&);
    /// The batch with kept_ as its records.
    base::View rebuild(const kafka::BatchView&, base::TimestampMs newest);
    void seal(int32_t count);

    const KeyMap& map_;
    const ProducerTable& producers_;
    const Terms terms_;
    base::Offset forgotten_ = 0;
    std::vector<base::View> kept_;  // records as they lie in their batch
    base::Bytes records_;
    base::Bytes out_;
};

}  // namespace storage::cleaner
