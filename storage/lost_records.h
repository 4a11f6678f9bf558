#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/log.h"

// Operations on logs that may have lost records. None of these logs may be open. Every change is
// durable on return.
namespace storage {

/// Appended to the name of a directory that start_over() has moved aside.
inline constexpr std::string_view unreadable_suffix = ".unreadable";

/// Sets Log::incomplete().
base::Status mark_incomplete(Store&, std::span<const base::TopicPartition>);

/// The same, and notes that the logs should stay closed until other replicas cover the loss.
base::Status hold_incomplete(Store&, std::span<const base::TopicPartition>);
base::Result<bool> is_held(const Log::Place&);
base::Status release_hold(const Log::Place&);

base::Result<bool> has_segments(const Log::Place&);

/// The name of the file that ties a directory to its rows: see generation_key().
std::string generation_name(uint64_t generation);

/// Replaces the log with an empty, incomplete one. Its files are moved aside, replacing any that
/// were moved aside before. `generation`, a random number, ties the new rows to the new directory.
/// After a crash or an error it can be called again.
base::Status start_over(const Log::Place&, uint64_t generation);

/// Whether the directory predates the last start_over() or move, so that the rows describe other
/// files: its disk was unmounted then, and is back.
base::Result<bool> is_stale(const Log::Place&);

}  // namespace storage
