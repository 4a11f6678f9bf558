#include "storage/destroy.h"

#include "common/base/check.h"
#include "storage/checkpoint.h"
#include "storage/journal/journal.h"

namespace storage {

namespace {

/// The partitions may return to this broker under the same ids. A failed journal blocks the
/// deletion only of partitions that it has entries for.
std::vector<base::Status> forget_in_journal(std::span<const Log::Place> places) {
    std::vector<base::Status> out(places.size());
    Journal* const journal = places.empty() ? nullptr : places.front().journal;
    std::vector<base::TopicPartition> ids;
    for (const auto& place : places) ids.push_back(place.id);
    if (journal == nullptr) return out;
    journal->note_removal();
    if (journal->forget_all(ids).ok()) return out;
    for (size_t i = 0; i < ids.size(); ++i) out[i] = journal->forget(ids[i]);
    return out;
}

base::Status empty_directory(io::Disk& disk, const std::string& directory) {
    if (!disk.exists(directory)) return base::ok();
    ASSIGN_OR_RETURN(const auto names, disk.list(directory));
    const std::string prefix = directory + "/";
    for (const auto& name : names) {
        const std::string path = prefix + name;
        // An operator may have created subdirectories.
        if (!disk.remove(path).ok()) RETURN_IF_ERROR(disk.remove_all(path));
    }
    return base::ok();
}

/// Removes a log's files, then adds the deletions of its rows to `rows`.
base::Status remove_content(const Log::Place& place, WriteBatch& rows) {
    RETURN_IF_ERROR(empty_directory(*place.disk, place.directory));
    return remove_rows(place, rows);
}

}  // namespace

base::Status remove_rows(const Log::Place& place, WriteBatch& rows) {
    std::vector<std::string> keys;
    RETURN_IF_ERROR(
        place.store->scan(row_prefix(place.id), [&](std::string_view key, std::string_view) {
            keys.emplace_back(key);
            return true;
        }));
    for (auto& key : keys) rows.remove(std::move(key));
    return base::ok();
}

std::vector<base::Status> destroy_logs(std::span<const Log::Place> places) {
    // One write deletes all rows. Rows that outlived their files would keep the log from opening.
    for (const Log::Place& place : places) {
        CHECK(place.store == places.front().store) << place.directory << " has another store";
    }
    auto out = forget_in_journal(places);
    WriteBatch rows;
    for (size_t i = 0; i < places.size(); ++i)
        if (out[i].ok()) out[i] = remove_content(places[i], rows);
    const base::Status written =
        rows.empty() ? base::ok() : places.front().store->write(rows, Store::Durability::synced);
    for (size_t i = 0; i < places.size(); ++i) {
        out[i].Update(written);
        // The directory is removed last, as it shows the next start that rows remain. If the rows
        // outlived it, the partition could not return: all records they describe would be missing.
        if (out[i].ok()) out[i] = places[i].disk->remove_all(places[i].directory);
    }
    return out;
}

}  // namespace storage
