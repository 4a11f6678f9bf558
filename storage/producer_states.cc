#include "storage/producer_states.h"

#include <algorithm>
#include <iterator>

#include "common/base/check.h"

namespace storage {

namespace {

auto position_in(auto& entries, base::ProducerId id) {
    return std::ranges::lower_bound(entries, id, {}, &ProducerStates::Entry::first);
}

}  // namespace

ProducerStates::ProducerStates(const ProducerStates& other)
    : slots_(other.slots_), size_(other.size_), erase_from_(other.erase_from_) {
    for (const Slot& slot : slots_) slot.chunk->frozen.store(true, std::memory_order_relaxed);
}

ProducerStates::ProducerStates(ProducerStates&& other) noexcept
    : slots_(std::move(other.slots_)),
      size_(std::exchange(other.size_, 0)),
      erase_from_(other.erase_from_) {}

ProducerStates& ProducerStates::operator=(ProducerStates other) noexcept {
    slots_.swap(other.slots_);
    size_ = other.size_;
    erase_from_ = other.erase_from_;
    return *this;
}

ProducerStates::Slot ProducerStates::make_slot(base::ProducerId first, std::vector<Entry> entries) {
    auto chunk = std::make_shared<Chunk>();
    chunk->entries = std::move(entries);
    return {first, std::move(chunk)};
}

std::vector<ProducerStates::Entry>& ProducerStates::writable(size_t chunk) {
    Slot& slot = slots_[chunk];
    if (slot.chunk->frozen.load(std::memory_order_relaxed))
        slot = make_slot(slot.first, slot.chunk->entries);
    return slot.chunk->entries;
}

size_t ProducerStates::chunk_of(base::ProducerId id) const {
    const auto next = std::ranges::upper_bound(slots_, id, {}, &Slot::first);
    return next == slots_.begin() ? 0 : static_cast<size_t>(next - slots_.begin()) - 1;
}

ProducerStates::Iterator ProducerStates::find(base::ProducerId id) const {
    if (slots_.empty()) return end();
    const size_t chunk = chunk_of(id);
    const auto& in = entries(chunk);
    const auto it = position_in(in, id);
    if (it == in.end() || it->first != id) return end();
    return {this, chunk, static_cast<size_t>(it - in.begin())};
}

const ProducerState& ProducerStates::at(base::ProducerId id) const {
    const auto it = find(id);
    CHECK(it != end()) << "unknown producer " << id.value;
    return it->second;
}

ProducerState& ProducerStates::operator[](base::ProducerId id) {
    if (const auto it = find(id); it != end()) return writable(it.chunk_)[it.index_].second;
    if (slots_.empty()) slots_.push_back(make_slot(id, {}));
    size_t chunk = chunk_of(id);
    if (entries(chunk).size() == max_chunk_size) chunk = split(chunk, id);
    slots_[chunk].first = std::min(slots_[chunk].first, id);
    ++size_;
    auto& in = writable(chunk);
    return in.emplace(position_in(in, id), id, ProducerState{})->second;
}

size_t ProducerStates::split(size_t chunk, base::ProducerId id) {
    Slot upper = make_slot(id, {});
    // Ids mostly ascend, and then a lower half would never fill again.
    if (id < entries(chunk).back().first) {
        auto& lower = writable(chunk);
        const auto middle = lower.begin() + max_chunk_size / 2;
        upper.first = middle->first;
        std::move(middle, lower.end(), std::back_inserter(upper.chunk->entries));
        lower.erase(middle, lower.end());
    }
    const bool in_upper = id >= upper.first;
    slots_.insert(slots_.begin() + static_cast<ptrdiff_t>(chunk) + 1, std::move(upper));
    return in_upper ? chunk + 1 : chunk;
}

bool ProducerStates::merge_back(size_t chunk) {
    const auto& own = entries(chunk);
    if (!own.empty()) {
        if (chunk == 0 || entries(chunk - 1).size() + own.size() > max_chunk_size) return false;
        std::ranges::copy(own, std::back_inserter(writable(chunk - 1)));
    }
    slots_.erase(slots_.begin() + static_cast<ptrdiff_t>(chunk));
    return true;
}

void ProducerStates::erase_some(size_t limit,
                                const std::function<bool(const ProducerState&)>& matches) {
    if (slots_.empty()) return;
    const auto expired = [&](const Entry& entry) { return matches(entry.second); };
    size_t chunk = chunk_of(erase_from_);
    for (size_t examined = 0; chunk < slots_.size() && examined < limit;) {
        examined += entries(chunk).size();
        if (std::ranges::any_of(entries(chunk), expired)) {
            size_ -= std::erase_if(writable(chunk), expired);
            if (merge_back(chunk)) continue;
        }
        ++chunk;
    }
    erase_from_ = chunk < slots_.size() ? slots_[chunk].first : base::ProducerId{0};
}

std::vector<const ProducerState*> ProducerStates::sample(size_t count) const {
    count = std::min(count, size_);
    std::vector<const ProducerState*> out;
    out.reserve(count);
    for (size_t i = 0; i < count; ++i) {
        // The quotient picks the chunk, and the remainder the entry in it.
        const size_t position = i * slots_.size();
        const auto& in = entries(position / count);
        out.push_back(&in[position % count * in.size() / count].second);
    }
    return out;
}

void ProducerStates::each_unshared(const ProducerStates& other,
                                   const std::function<void(const Entry&)>& visit) const {
    for (const Slot& slot : slots_) {
        if (!other.empty() && other.slots_[other.chunk_of(slot.first)].chunk == slot.chunk)
            continue;
        std::ranges::for_each(slot.chunk->entries, visit);
    }
}

}  // namespace storage
