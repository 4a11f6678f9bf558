#pragma once
#include <memory>

#include "storage/journal/journal.h"

namespace storage {

/// Opens a journal that accepts syncs immediately. Returns null if the disk is too full for it.
inline base::Result<std::unique_ptr<Journal>> open_prepared(const Journal::Place& place,
                                                            uint64_t bytes) {
    ASSIGN_OR_RETURN(auto journal, Journal::open(place, bytes));
    const auto ready = journal->prepare();
    if (absl::IsResourceExhausted(ready)) return nullptr;
    RETURN_IF_ERROR(ready);
    return journal;
}

}  // namespace storage
