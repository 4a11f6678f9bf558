#include "storage/lost_records.h"

#include <algorithm>
#include <string>

#include "storage/checkpoint.h"
#include "storage/destroy.h"
#include "storage/segment.h"

namespace storage {

namespace {

base::Status move_aside(const Log::Place& place) {
    io::Disk& disk = *place.disk;
    const std::string aside = place.directory + std::string(unreadable_suffix);
    ASSIGN_OR_RETURN(const bool any, has_segments(place));
    if (any) {
        RETURN_IF_ERROR(disk.remove_all(aside));
        return disk.rename(place.directory, aside);
    }
    if (disk.exists(place.directory)) return base::ok();
    // A link to a disk that is gone would keep the directory from being created.
    const auto unlinked = disk.remove(place.directory);
    return absl::IsNotFound(unlinked) ? base::ok() : unlinked;
}

}  // namespace

base::Status mark_incomplete(Store& store, std::span<const base::TopicPartition> ids) {
    WriteBatch batch;
    for (const auto& id : ids) batch.put(incomplete_key(id), {});
    return store.write(batch, Store::Durability::synced);
}

base::Status hold_incomplete(Store& store, std::span<const base::TopicPartition> ids) {
    WriteBatch batch;
    for (const auto& id : ids) batch.put(held_key(id), {});
    RETURN_IF_ERROR(store.write(batch, Store::Durability::buffered));
    return mark_incomplete(store, ids);
}

base::Result<bool> is_held(const Log::Place& place) {
    ASSIGN_OR_RETURN(const auto row, place.store->get(held_key(place.id)));
    return row.has_value();
}

base::Status release_hold(const Log::Place& place) {
    WriteBatch batch;
    batch.remove(held_key(place.id));
    return place.store->write(batch, Store::Durability::synced);
}

base::Result<bool> has_segments(const Log::Place& place) {
    if (!place.disk->exists(place.directory)) return false;
    ASSIGN_OR_RETURN(const auto names, place.disk->list(place.directory));
    return std::ranges::any_of(names,
                               [](const auto& n) { return parse_segment_name(n).has_value(); });
}

std::string generation_name(uint64_t generation) {
    return "generation-" + std::to_string(generation);
}

base::Status start_over(const Log::Place& place, uint64_t generation) {
    io::Disk& disk = *place.disk;
    RETURN_IF_ERROR(mark_incomplete(*place.store, {&place.id, 1}));
    RETURN_IF_ERROR(move_aside(place));
    const std::string name = generation_name(generation);
    RETURN_IF_ERROR(disk.make_directories(place.directory));
    RETURN_IF_ERROR(disk.open(place.directory + "/" + name, io::Open::create).status());
    RETURN_IF_ERROR(disk.sync_directory(place.directory));
    RETURN_IF_ERROR(disk.sync_directory(parent_of(place.directory)));
    WriteBatch rows;
    RETURN_IF_ERROR(remove_rows(place, rows));
    rows.put(incomplete_key(place.id), {});
    rows.put(generation_key(place.id), name);
    return place.store->write(rows, Store::Durability::synced);
}

base::Result<bool> is_stale(const Log::Place& place) {
    ASSIGN_OR_RETURN(const auto name, place.store->get(generation_key(place.id)));
    return name && !place.disk->exists(place.directory + "/" + *name);
}

}  // namespace storage
