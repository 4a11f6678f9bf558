#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace registry {

/// A sorted set with snapshots in constant time. It is a list of chunks; the first change after a
/// snapshot copies the list and one chunk. `KeyOf` returns the key of an element, and searches
/// accept anything that compares with a key.
template <class T, class KeyOf>
class SharedSet {
    struct Chunk {
        uint64_t generation = 0;
        std::vector<T> items;  // never empty
    };
    using Chunks = std::vector<std::shared_ptr<Chunk>>;

  public:
    /// Valid until the set changes.
    class Cursor {
      public:
        explicit operator bool() const { return chunk_ < chunks_->size(); }
        const T& operator*() const { return (*chunks_)[chunk_]->items[item_]; }
        Cursor& operator++() {
            if (++item_ == (*chunks_)[chunk_]->items.size()) {
                ++chunk_;
                item_ = 0;
            }
            return *this;
        }

      private:
        friend SharedSet;
        Cursor(const Chunks* chunks, size_t chunk, size_t item)
            : chunks_(chunks), chunk_(chunk), item_(item) {}

        const Chunks* chunks_;
        size_t chunk_;
        size_t item_;
    };

    SharedSet() = default;
    SharedSet(SharedSet&&) noexcept = default;
    SharedSet& operator=(SharedSet&&) noexcept = default;

    /// Later changes of this set do not touch the result, so any thread may read it. The result
    /// itself must not be changed.
    SharedSet snapshot() {
        SharedSet copy(*this);
        ++generation_;
        return copy;
    }

    size_t size() const { return size_; }

    /// The first element whose key is not less than `key`.
    template <class Key>
    Cursor lower_bound(const Key& key) const {
        const auto before = [&](const T& item) { return KeyOf{}(item) < key; };
        const auto chunk = std::partition_point(chunks_->begin(), chunks_->end(),
                                                [&](auto& c) { return before(c->items.back()); });
        if (chunk == chunks_->end()) return Cursor(chunks_.get(), chunks_->size(), 0);
        const std::vector<T>& items = (*chunk)->items;
        const auto item = std::partition_point(items.begin(), items.end(), before);
        return Cursor(chunks_.get(), chunk - chunks_->begin(), item - items.begin());
    }

    template <class Key>
    const T* find(const Key& key) const {
        const Cursor at = lower_bound(key);
        return at && KeyOf{}(*at) == key ? &*at : nullptr;
    }

    /// Replaces the element with the same key, if there is one.
    void put(T item) {
        Cursor at = lower_bound(KeyOf{}(item));
        if (at && KeyOf{}(*at) == KeyOf{}(item)) {
            writable_items(at.chunk_)[at.item_] = std::move(item);
            return;
        }
        ++size_;
        if (chunks_->empty()) {
            add_chunk(0, {std::move(item)});
            return;
        }
        if (!at) at = Cursor(chunks_.get(), at.chunk_ - 1, chunks_->back()->items.size());
        std::vector<T>& items = writable_items(at.chunk_);
        items.insert(items.begin() + at.item_, std::move(item));
        if (items.size() < kChunkItems) return;
        const auto middle = items.begin() + kChunkItems / 2;
        add_chunk(at.chunk_ + 1, {std::move_iterator(middle), std::move_iterator(items.end())});
        items.erase(middle, items.end());
        items.shrink_to_fit();
    }

    template <class Key>
    void erase(const Key& key) {
        const Cursor at = lower_bound(key);
        if (!at || KeyOf{}(*at) != key) return;
        --size_;
        std::vector<T>& items = writable_items(at.chunk_);
        items.erase(items.begin() + at.item_);
        if (items.empty()) chunks_->erase(chunks_->begin() + at.chunk_);
    }

  private:
    static constexpr size_t kChunkItems = 128;

    SharedSet(const SharedSet&) = default;

    Chunks& writable_chunks() {
        if (chunks_generation_ != generation_) {
            chunks_ = std::make_shared<Chunks>(*chunks_);
            chunks_generation_ = generation_;
        }
        return *chunks_;
    }

    std::vector<T>& writable_items(size_t index) {
        std::shared_ptr<Chunk>& chunk = writable_chunks()[index];
        if (chunk->generation != generation_)
            chunk = std::make_shared<Chunk>(Chunk{generation_, chunk->items});
        return chunk->items;
    }

    void add_chunk(size_t index, std::vector<T> items) {
        Chunks& chunks = writable_chunks();
        chunks.insert(chunks.begin() + index,
                      std::make_shared<Chunk>(Chunk{generation_, std::move(items)}));
    }

    // Only parts of the current generation are changed in place: no snapshot has seen them.
    uint64_t generation_ = 0;
    uint64_t chunks_generation_ = 0;
    std::shared_ptr<Chunks> chunks_ = std::make_shared<Chunks>();
    size_t size_ = 0;
};

}  // namespace registry
