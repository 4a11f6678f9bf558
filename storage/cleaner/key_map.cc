#include "storage/cleaner/key_map.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <ranges>
#include <utility>

namespace storage::cleaner {

namespace {

constexpr size_t max_buckets = std::numeric_limits<uint32_t>::max();

/// Maps a hash uniformly to [0, end).
uint32_t scaled(uint64_t hash, uint32_t end) {
    return static_cast<uint32_t>(static_cast<unsigned __int128>(hash) * end >> 64);
}

uint64_t load_le(const std::byte* from, size_t size) {
    uint64_t v = 0;
    for (size_t i = 0; i < size; ++i) v |= static_cast<uint64_t>(from[i]) << (8 * i);
    return v;
}

struct SipState {
    uint64_t a, b, c, d;

    void mix(int rounds) {
        for (; rounds > 0; --rounds) {
            a += b;
            c += d;
            b = std::rotl(b, 13) ^ a;
            d = std::rotl(d, 16) ^ c;
            a = std::rotl(a, 32);
            c += b;
            a += d;
            b = std::rotl(b, 17) ^ c;
            d = std::rotl(d, 21) ^ a;
            c = std::rotl(c, 32);
        }
    }
    void absorb(uint64_t word) {
        d ^= word;
        mix(2);
        a ^= word;
    }
    uint64_t fold() const { return a ^ b ^ c ^ d; }
};

}  // namespace

Hash128 siphash(base::View in, const Seed& seed) {
    SipState s{0x736f6d6570736575 ^ seed[0], 0x646f72616e646f6d ^ seed[1] ^ 0xee,
               0x6c7967656e657261 ^ seed[0], 0x7465646279746573 ^ seed[1]};
    const uint64_t size = in.size();
    for (; in.size() >= 8; in = in.subspan(8)) s.absorb(load_le(in.data(), 8));
    s.absorb(load_le(in.data(), in.size()) | size << 56);
    s.c ^= 0xee;
    s.mix(4);
    Hash128 out{.high = s.fold()};
    s.b ^= 0xdd;
    s.mix(4);
    out.low = s.fold();
    return out;
}

KeyMap::KeyMap(size_t bytes, const Seed& seed)
    : seed_(seed),
      buckets_(static_cast<uint32_t>(
          std::clamp<size_t>((bytes + sizeof(Bucket) - 1) / sizeof(Bucket), 1, max_buckets))),
      // A load factor of 96 %: inserts get slow above that.
      capacity_(std::max<size_t>(std::min<size_t>(bytes, buckets_ * sizeof(Bucket)) * 3 / 40, 1)) {
    clear(0);
}

void KeyMap::clear(base::Offset base) {
    base_ = base;
    if (table_ != nullptr && size_ == 0) return;
    size_ = 0;
    memory_.reset();
    memory_ = std::make_unique<io::Pages>(buckets_ * sizeof(Bucket));
    table_ = static_cast<Bucket*>(memory_->data());
}

KeyMap::Place KeyMap::locate(base::View key) const {
    const Hash128 hash = siphash(key, seed_);
    const uint32_t first = scaled(hash.low, buckets_);
    const Place out{hash.high, first, other_bucket(first, hash.high)};
    __builtin_prefetch(&table_[out.first]);
    __builtin_prefetch(&table_[out.second]);
    return out;
}

/// The hash determines the sum of the two bucket numbers, so an entry can be moved without its key.
uint32_t KeyMap::other_bucket(uint32_t bucket, uint64_t hash) const {
    const uint32_t sum = scaled(hash, buckets_);
    return sum >= bucket ? sum - bucket : sum + (buckets_ - bucket);
}

uint32_t* KeyMap::find(const Place& at) const {
    for (const uint32_t number : {at.first, at.second}) {
        Bucket& bucket = table_[number];
        for (size_t i = 0; i < slots; ++i)
            if (bucket.hashes[i] == at.hash && bucket.offsets[i] != 0) return &bucket.offsets[i];
    }
    return nullptr;
}

/// Cuckoo insertion: a full bucket evicts an entry to its other bucket, and so on. If that does not
/// terminate, all moves are undone.
bool KeyMap::insert(Entry entry, uint32_t number) {
    struct Move {
        uint32_t bucket, slot;
    };
    std::array<Move, 500> moved;
    const auto exchange = [&](uint32_t in, uint32_t slot) {
        std::swap(entry.hash, table_[in].hashes[slot]);
        std::swap(entry.offset, table_[in].offsets[slot]);
    };
    for (size_t moves = 0; moves < moved.size(); ++moves) {
        const auto& offsets = table_[number].offsets;
        const auto free = static_cast<size_t>(std::ranges::find(offsets, 0u) - offsets.begin());
        const auto slot = static_cast<uint32_t>(free < slots ? free : (entry.hash + moves) % slots);
        exchange(number, slot);
        if (entry.offset == 0) return true;
        moved[moves] = {number, slot};
        number = other_bucket(number, entry.hash);
    }
    for (const auto& [in, slot] : std::views::reverse(moved)) exchange(in, slot);
    return false;
}

bool KeyMap::put(const Place& at, base::Offset offset) {
    if (offset - base_ >= std::numeric_limits<uint32_t>::max()) return false;
    const auto from_base = static_cast<uint32_t>(offset - base_) + 1;
    if (uint32_t* const found = find(at)) {
        *found = from_base;
        return true;
    }
    const auto free_slots = [&](uint32_t in) { return std::ranges::count(table_[in].offsets, 0u); };
    const uint32_t emptier = free_slots(at.first) >= free_slots(at.second) ? at.first : at.second;
    if (size_ == capacity_ || !insert({at.hash, from_base}, emptier)) return false;
    ++size_;
    return true;
}

std::optional<base::Offset> KeyMap::last(const Place& at) const {
    const uint32_t* const found = find(at);
    return found != nullptr ? std::optional(base_ + *found - 1) : std::nullopt;
}

}  // namespace storage::cleaner
