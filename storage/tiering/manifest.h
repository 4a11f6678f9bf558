#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/tier.h"
#include "common/base/time.h"

namespace tiering {

/// The part of an object that is downloaded and verified as a whole. See block.h.
struct BlockRef {
    base::Offset end = 0;
    base::TimestampMs max_timestamp = -1;
    uint64_t position = 0;
    uint64_t size = 0;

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

    bool is_page() const { return blocks.empty(); }
    bool operator==(const Entry&) const = default;
};

/// A partition's objects in the order of their offsets, without gaps. Only the oldest and the
/// newest are listed directly, so a commit writes little however many there are. A page has no
/// pages.
using Manifest = std::vector<Entry>;

base::Bytes serialize(const Manifest&);
/// kDataLoss if it is malformed.
base::Result<Manifest> parse_manifest(base::View);

/// Removes and returns the last `page_entries`, if they are due to become a page; else none.
Manifest split_off_page(Manifest&, size_t page_entries);
/// The entry that stands for a page.
Entry page_entry(std::string name, const Manifest& page);

/// How many of the first entries are deleted or expired, by Kafka's rules for segments. Stops at a
/// page. `local_bytes` are the partition's records after the manifest's.
size_t count_expired(const Manifest&, base::Offset start, const base::TierConfig&,
                     uint64_t local_bytes, base::TimestampMs now);

}  // namespace tiering
