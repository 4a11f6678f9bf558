#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/tier.h"
#include "common/base/time.h"

namespace tiering {

/// Describes a chunk of a backup, which stands for a block until a restored cluster has copied it.
struct Source {
    /// The end of a transaction that no marker in the chunk shows.
    struct Ending {
        /// -1: that of the batch whose last offset is `offset`. Otherwise the marker is in a later
        /// chunk, at `offset`.
        int64_t producer_id = -1;
        base::Offset offset = 0;
        bool is_aborted = false;

        bool operator==(const Ending&) const = default;
    };
    base::Offset first = 0;       // of its entry
    base::LeaderEpoch epoch = 0;  // of the batch before that
    std::vector<Ending> endings = {};

    bool operator==(const Source&) const = default;
};

/// The part of an object that is downloaded and verified as a whole. See block.h.
struct BlockRef {
    base::Offset end = 0;
    base::TimestampMs max_timestamp = -1;
    uint64_t position = 0;
    uint64_t size = 0;
    std::optional<Source> source = {};

    bool operator==(const BlockRef&) const = default;
};

/// An object of records, or a page that lists some.
struct Entry {
    std::string name;
    base::Offset first = 0;
    base::Offset end = 0;
    uint64_t bytes = 0;  // of the batches
    base::TimestampMs max_timestamp = -1;
    base::TimestampMs uploaded_ms = 0;  // retention uses it for records without timestamps
    std::vector<BlockRef> blocks = {};  // none for a page
    int64_t source_bytes = 0;           // the part of `bytes` that is only in a backup
    int64_t lost_offsets = 0;           // whose chunk was missing or damaged there

    bool is_page() const { return blocks.empty(); }
    bool is_in_backup() const { return !is_page() && blocks.front().source; }
    bool operator==(const Entry&) const = default;
};

/// A partition's objects in the order of their offsets, without gaps. Only the oldest and the
/// newest are listed directly, so a commit writes little however many there are. A page has no
/// pages.
using Manifest = std::vector<Entry>;

/// The key of an entry's object. That of a chunk is in the backup's bucket.
std::string object_key(const std::string& partition_folder, const Entry&);

base::Bytes serialize(const Manifest&);
/// kDataLoss if it is malformed.
base::Result<Manifest> parse_manifest(base::View);

/// Removes and returns the last `page_entries`, if they are due to become a page; else none.
Manifest split_off_page(Manifest&, size_t page_entries);
/// The entry that stands for a page, or that sums up a manifest.
Entry page_entry(std::string name, const Manifest& page);

/// How many of the first entries are deleted or expired, by Kafka's rules for segments. Stops at a
/// page. `local_bytes` are the partition's records after the manifest's.
size_t count_expired(const Manifest&, base::Offset start, const base::TierConfig&,
                     uint64_t local_bytes, base::TimestampMs now);

}  // namespace tiering
