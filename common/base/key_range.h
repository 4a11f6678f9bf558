// Walks a large sorted map in steps, between which the map may change.
#pragma once
#include <cstddef>
#include <optional>
#include <ranges>
#include <string>

namespace base {

/// The keys from `from` up to, not including, `to`. By default all.
struct KeyRange {
    std::string from = {};
    std::optional<std::string> to = {};  // none: to the end

    bool contains(const std::string& key) const { return key >= from && (!to || key < *to); }
};

/// The range of the next `count` entries; `count` must be at least 1.
template <class Map>
KeyRange next_range(const Map& map, const std::string& from, size_t count) {
    const auto end =
        std::ranges::next(map.lower_bound(from), static_cast<ptrdiff_t>(count), map.end());
    if (end == map.end()) return {from};
    return {from, end->first};
}

template <class Map>
auto entries_in(Map& map, const KeyRange& range) {
    return std::ranges::subrange(map.lower_bound(range.from),
                                 range.to ? map.lower_bound(*range.to) : map.end());
}

}  // namespace base
