#pragma once
#include <type_traits>
#include <vector>

namespace base {

/// A linear search, for short lists such as a partition's replicas.
template <class T>
bool contains(const std::vector<T>& list, const std::type_identity_t<T>& value) {
    for (const T& element : list)
        if (element == value) return true;
    return false;
}

}  // namespace base
