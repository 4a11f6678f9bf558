#pragma once
#include <cstdint>
#include <optional>

#include "storage/journal/frame.h"

// No later frame says whether the last one was synced. Frames overwrite older ones, so a power loss
// leaves a mix of old and new sectors rather than zeros, and most damage looks the same. These
// functions examine the bytes at which a successor of `newest` would begin.
namespace storage::journal {

/// If one flipped bit is all that is wrong with that frame, corrects it and returns the position of
/// its byte. Whether damage or a tear caused it, the frame is then as it was written.
std::optional<uint64_t> correct_flipped_bit(base::MutableView from, const Header& newest);

/// Whether an unreadable successor begins there that is too small to be torn.
bool is_corrupt_successor(base::View from, const Header& newest);

}  // namespace storage::journal
