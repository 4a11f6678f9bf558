#pragma once
#include "common/base/status.h"

namespace storage {

/// Whether a read failed only because the file could not be opened just now: no descriptor was
/// left, or the segment was replaced or moved. That says nothing about its records.
inline bool is_temporary(const base::Status& read) {
    return absl::IsResourceExhausted(read) || absl::IsFailedPrecondition(read);
}

}  // namespace storage
