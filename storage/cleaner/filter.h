#pragma once
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/compression.h"
#include "common/kafka/records/records.h"
#include "storage/cleaner/key_map.h"

namespace storage::cleaner {

/// The batches to keep so that a producer's state can be rebuilt from the log: its last data batch
/// or, if it has none in its epoch, the marker that fences older epochs. The default keeps all.
struct ProducerFacts {
    base::Offset headers_from = 0;            // keep data batch headers from this offset on
    std::optional<int16_t> markers_from = 0;  // keep markers from this epoch on; nullopt: none
};
using ProducerTable = absl::flat_hash_map<base::ProducerId, ProducerFacts>;

/// The offsets that bound a pass.
struct Bounds {
    /// Records below this offset are clean, or in the key map. Later ones are left unchanged.
    base::Offset end = 0;
    /// Tombstones and markers at or above this offset are kept: see Settled.
    base::Offset settled = std::numeric_limits<base::Offset>::max();
    /// The last offset of the log. Its record is kept even without a key, as in Kafka, where it is
    /// in the active segment: several clients fail on a log that ends in an empty batch.
    base::Offset last = -1;
};

/// The records of a batch, decompressed if necessary. unpack() fails with kDataLoss.
struct Unpacked {
    base::View records;
    kafka::Decompressed memory;
};
base::Result<Unpacked> unpack(const kafka::BatchView&);

/// Decides by Kafka's rules what a copy keeps of each batch. Pure. Batches must arrive in order
/// from the log start; transactions may span segments.
///
/// A record is removed if a later one has its key, if it has no key, or if its transaction was
/// aborted. The remaining records of a transaction are committed, so they lose the transactional
/// bit and no longer need a marker. Tombstones and markers are removed below the settled offset,
/// which is why batches have no delete horizon, unlike Kafka's. Offsets, sequences and leader
/// epochs are preserved.
class Filter {
  public:
    /// The map and the table must outlive the filter.
    Filter(const KeyMap&, const ProducerTable&, const Bounds&);

    /// Returns the batch's replacement: its own bytes if unchanged, new bytes that are valid until
    /// the next call, or an empty view. `aborted`: its transaction was aborted. kDataLoss if its
    /// records are malformed.
    base::Result<base::View> keep(const kafka::BatchView&, bool aborted);
    /// The offset after the last tombstone or marker removed since the previous call; 0: none.
    base::Offset take_forgotten() { return std::exchange(forgotten_, 0); }

  private:
    /// The fields that decide whether a record is kept.
    struct Candidate {
        base::View bytes;
        base::Offset offset = 0;
        base::TimestampMs timestamp = -1;
        bool has_value = false;
        std::optional<KeyMap::Place> key;
    };

    base::View keep_marker(const kafka::BatchView&) const;
    base::Result<base::View> keep_data(const kafka::BatchView&, bool aborted);
    bool should_keep(const Candidate&) const;
    base::View keep_all(const kafka::BatchView&);
    base::View keep_header(const kafka::BatchView&);
    /// The batch with kept_ as its records.
    base::View rebuild(const kafka::BatchView&, base::TimestampMs newest);
    void seal(int32_t count);

    const KeyMap& map_;
    const ProducerTable& producers_;
    const Bounds bounds_;
    base::Offset forgotten_ = 0;
    std::vector<base::View> kept_;  // views into the source batch
    base::Bytes records_;
    base::Bytes out_;
};

}  // namespace storage::cleaner
