#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/io/heap.h"

namespace storage::cleaner {

/// SipHash-2-4 with 128 bits of output. Colliding keys can't be crafted without the seed.
using Seed = std::array<uint64_t, 2>;
struct Hash128 {
    uint64_t high = 0;
    uint64_t low = 0;
    bool operator==(const Hash128&) const = default;
};
Hash128 siphash(base::View, const Seed&);

/// Maps each key in part of a log to its last offset. Stores only hashes, and treats equal hashes
/// as equal keys: 64 bits are compared, and the other 64 select the key's two candidate buckets.
/// With 5 million keys in 64 MiB, the chance of a collision is about 1 in 10^12. A log with more
/// keys needs several passes.
class KeyMap {
  public:
    /// A key's hash and its two candidate buckets.
    struct Place {
        uint64_t hash = 0;
        uint32_t first = 0;
        uint32_t second = 0;
    };

    /// Memory is reserved up front, and committed as keys are added.
    KeyMap(size_t bytes, const Seed&);

    /// The memory needed for this many keys.
    static size_t bytes_for(uint64_t keys) { return keys * 40 / 3 + 40; }

    /// Removes all keys. Later offsets must be at or above `base`.
    void clear(base::Offset base);
    /// locate() prefetches the buckets. Cache misses dominate the cost of the map, so locate
    /// `prefetch_keys` keys before using any of the results.
    static constexpr size_t prefetch_keys = 32;
    Place locate(base::View key) const;
    /// Records the newest offset of a key. Returns false, and changes nothing, if the map is full
    /// or the offset is too far from `base`.
    bool put(const Place&, base::Offset);
    bool put(base::View key, base::Offset offset) { return put(locate(key), offset); }
    /// Returns nullopt if the key is absent.
    std::optional<base::Offset> last(const Place&) const;
    std::optional<base::Offset> last(base::View key) const { return last(locate(key)); }

    size_t size() const { return size_; }
    /// The approximate number of keys that fit.
    size_t capacity() const { return capacity_; }

  private:
    static constexpr size_t slots = 5;
    /// One cache line.
    struct alignas(64) Bucket {
        std::array<uint64_t, slots> hashes;
        std::array<uint32_t, slots> offsets;  // from base_, plus 1; 0: free
    };
    struct Entry {
        uint64_t hash = 0;
        uint32_t offset = 0;
    };

    uint32_t other_bucket(uint32_t bucket, uint64_t hash) const;
    /// The key's offset slot, or null if it is absent.
    uint32_t* find(const Place&) const;
    bool insert(Entry, uint32_t bucket);

    Seed seed_;
    uint32_t buckets_;
    size_t capacity_;  // in keys
    size_t size_ = 0;
    base::Offset base_ = 0;
    std::unique_ptr<io::Pages> memory_;
    Bucket* table_ = nullptr;
};

}  // namespace storage::cleaner
