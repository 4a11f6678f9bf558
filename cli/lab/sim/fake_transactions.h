#pragma once
#include <cstdint>
#include <vector>

#include "cli/lab/checker/history.h"

namespace lab::sim {

/// The numbers of the processes and partitions.
namespace transactional {
inline constexpr uint32_t input_producer = 0;
inline constexpr uint32_t first_producer = 1;  // and the next; both have a transactional id
inline constexpr uint32_t transformer = 3;     // in group 1; also transactional
inline constexpr uint32_t key_writer = 4;
inline constexpr uint32_t consumer = 5;
inline constexpr uint32_t last_reader = 6;

inline constexpr uint32_t input = 0;
inline constexpr uint32_t first_output = 1;  // and the next
inline constexpr uint32_t keys = 3;          // compacted
inline constexpr uint32_t partitions = 4;
}  // namespace transactional

/// Generates the history of a run without anomalies. Transactions are committed, aborted or in
/// doubt. One process produces an output for each input, and one writes and deletes keys, whose
/// last values survive compaction.
std::vector<Event> fake_transactions(uint64_t seed);

}  // namespace lab::sim
