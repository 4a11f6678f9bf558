#pragma once
#include <cstdint>
#include <string_view>

namespace coordination {

/// The partition of __consumer_offsets or __transaction_state that holds a group or transactional
/// id: the absolute value of Java's String.hashCode, modulo `partitions`.
int32_t partition_of(std::string_view id, int32_t partitions);

}  // namespace coordination
