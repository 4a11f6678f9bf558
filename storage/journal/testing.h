#pragma once
#include <memory>
#include <string>
#include <utility>

#include "storage/journal/journal.h"

namespace storage {

/// A journal in "data" as a broker opens it after a crash, except that a loss is an error: a broker
/// would mark its logs incomplete.
inline Journal::Place undamaged_place(journal::Logs logs, uint64_t writer_id) {
    return {
        .directory = "data",
        .logs = std::move(logs),
        .writer_id = writer_id,
        .was_used = true,
        .on_loss = [](const std::string& why) { return base::internal("no damage, yet " + why); }};
}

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
