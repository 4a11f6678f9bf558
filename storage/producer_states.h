#pragma once
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "common/base/ids.h"
#include "common/base/time.h"

namespace storage {

/// One of the last batches of a producer, as kept to recognize retries.
struct ProducerBatch {
    int32_t first_sequence = -1;
    int32_t last_sequence = -1;
    base::Offset first_offset = -1;
    base::Offset last_offset = -1;
    base::TimestampMs timestamp = -1;
};

struct ProducerState {
    static constexpr size_t kept = 5;  // as many as a client may have in flight

    int16_t epoch = -1;
    /// Oldest first, at most `kept`. With very many producers, most have written only once.
    absl::InlinedVector<ProducerBatch, 1> batches;
    base::TimestampMs last_timestamp = -1;
    base::Offset current_transaction_start = -1;  // -1: none
    int32_t coordinator_epoch = -1;               // of its last marker; -1: none yet
    /// Wall-clock time when this broker last saw a batch of the producer; not serialized. Records
    /// may carry old timestamps, which must not make their producer expire.
    base::TimestampMs seen = -1;
};

/// A sorted map of producer states, in small copy-on-write chunks. It never rehashes, and a copy
/// costs one pointer per chunk. A copy may be used on another thread while the original changes.
class ProducerStates {
  public:
    using Entry = std::pair<base::ProducerId, ProducerState>;
    static constexpr size_t max_chunk_size = 128;

    class Iterator {
      public:
        const Entry& operator*() const { return entries()[index_]; }
        const Entry* operator->() const { return &**this; }
        Iterator& operator++() {
            if (++index_ == entries().size()) *this = {states_, chunk_ + 1, 0};
            return *this;
        }
        bool operator==(const Iterator&) const = default;

      private:
        friend class ProducerStates;
        Iterator(const ProducerStates* states, size_t chunk, size_t index)
            : states_(states), chunk_(chunk), index_(index) {}
        const std::vector<Entry>& entries() const { return states_->entries(chunk_); }

        const ProducerStates* states_;
        size_t chunk_;
        size_t index_;
    };

    ProducerStates() = default;
    ProducerStates(const ProducerStates&);
    ProducerStates(ProducerStates&&) noexcept;
    ProducerStates& operator=(ProducerStates) noexcept;

    size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }
    Iterator begin() const { return {this, 0, 0}; }
    Iterator end() const { return {this, slots_.size(), 0}; }
    Iterator find(base::ProducerId) const;
    bool contains(base::ProducerId id) const { return find(id) != end(); }
    /// The producer must exist.
    const ProducerState& at(base::ProducerId) const;
    /// Inserts the producer if it is new. The reference is valid until the next change or copy.
    ProducerState& operator[](base::ProducerId);

    /// Examines about `limit` entries from where the last call stopped, and erases those that
    /// match. After the last entry the next call starts with the first.
    void erase_some(size_t limit, const std::function<bool(const ProducerState&)>& matches);
    /// Makes the next erase_some() begin with the first entry.
    void rewind() { erase_from_ = base::ProducerId{0}; }
    /// Returns up to `count` states, spread evenly over the ids. They are valid until a change.
    std::vector<const ProducerState*> sample(size_t count) const;
    /// Visits every entry, except those in chunks that are shared with `other`.
    void each_unshared(const ProducerStates& other,
                       const std::function<void(const Entry&)>& visit) const;

  private:
    struct Chunk {
        std::vector<Entry> entries;        // sorted, not empty
        std::atomic<bool> frozen = false;  // it has been shared, and never changes again
    };
    struct Slot {
        base::ProducerId first;  // no id in the chunk is lower, and all in earlier ones are
        std::shared_ptr<Chunk> chunk;
    };

    static Slot make_slot(base::ProducerId first, std::vector<Entry>);
    const std::vector<Entry>& entries(size_t chunk) const { return slots_[chunk].chunk->entries; }
    std::vector<Entry>& writable(size_t chunk);
    /// The chunk that holds the id, or would hold it. There must be at least one.
    size_t chunk_of(base::ProducerId) const;
    /// Splits a full chunk, and returns the one that `id` belongs in.
    size_t split(size_t chunk, base::ProducerId id);
    /// Removes the chunk if it is empty or fits into its predecessor.
    bool merge_back(size_t chunk);

    std::vector<Slot> slots_;
    size_t size_ = 0;
    base::ProducerId erase_from_{0};
};

}  // namespace storage
