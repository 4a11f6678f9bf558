#pragma once
#include <cstdint>
#include <string>

#include "storage/aborted.h"
#include "storage/log_repair.h"
#include "storage/tiering/key_ring.h"
#include "storage/tiering/manifest.h"

namespace tiering {

/// The sizes that objects are cut to. Tests use small ones.
struct Limits {
    uint32_t block_bytes = 4 << 20;  // a larger batch is a block of its own
    size_t blocks_per_object = 8;
    size_t entries_per_page = 64;
    size_t read_ahead_blocks = 6;  // at first

    uint64_t object_bytes() const { return uint64_t{block_bytes} * blocks_per_object; }
};

/// The records for the next object.
struct UploadSource {
    storage::ClosedSegment segment;
    base::Offset from = 0;
    uint64_t position = 0;           // of a batch in the segment at or before the one with `from`
    storage::AbortedSearch aborted;  // from there to the segment's end
};

struct Uploaded {
    Entry entry;  // without its name and the time of the upload
    base::LeaderEpoch last_epoch = -1;
    uint64_t next_position = 0;  // in the segment
};

/// Reads and verifies batches until the object is full or the segment ends, and seals them into
/// `object`. kDataLoss if the segment is corrupt. Blocks.
base::Result<Uploaded> build_object(const UploadSource&, const Limits&, const KeyRing&,
                                    const std::string& key, base::Bytes& object);

}  // namespace tiering
