#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace kafka {

enum class GroupType : uint8_t { classic, consumer, share, streams };

/// The names that ListGroups gives the types, indexed by GroupType.
inline constexpr std::array<std::string_view, 4> group_type_names{"classic", "consumer", "share",
                                                                  "streams"};
constexpr std::string_view name(GroupType type) {
    return group_type_names[static_cast<size_t>(type)];
}

}  // namespace kafka
