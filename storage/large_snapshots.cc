#include "storage/large_snapshots.h"

#include <algorithm>
#include <limits>
#include <random>

#include "absl/strings/numbers.h"
#include "common/io/shard.h"
#include "spdlog/spdlog.h"

namespace storage {

namespace {

constexpr std::string_view snapshot_suffix = ".producers";
constexpr size_t snapshot_offset_digits = 20;
/// Limits the files waiting to be written. A log that rolls faster writes the next one inline.
constexpr size_t max_snapshot_backlog = 4;
constexpr size_t max_recent_snapshots = 4;

/// The name is unique: after a truncation other records may end at the same offset, and their row
/// must never refer to the old file.
std::string new_snapshot_name(base::Offset at) {
    std::random_device random;
    return fmt::format("{:0{}}-{:08x}{:08x}{}", at, snapshot_offset_digits, random(), random(),
                       snapshot_suffix);
}

void write_snapshot_file(io::File& file, const Producers& producers, const std::string& label) {
    const std::string text = producers.serialize();
    const base::View bytes = base::as_bytes(text);
    base::Status written = file.append({&bytes, 1});
    if (written.ok()) written = file.sync();
    if (written.ok()) return;
    spdlog::warn("[{}] failed to write producer snapshot, a restart will use an older one: {}",
                 label, base::message(written));
    // The disk may be full.
    file.truncate(0).IgnoreError();
}

}  // namespace

void release(const Log::Place& place, Producers producers) {
    if (place.threads != nullptr && is_large(producers))
        place.threads->block([producers = std::move(producers)] {});
}

base::Result<ProducerSnapshot> parse_snapshot(const Log::Place& place, std::string_view row) {
    return ProducerSnapshot::parse(row, [&](const std::string& name) {
        return io::read_file(*place.disk, place.directory + "/" + name,
                             std::numeric_limits<size_t>::max());
    });
}

void SnapshotFiles::add_existing(std::string_view name) {
    base::Offset at = 0;
    if (name.ends_with(snapshot_suffix) &&
        absl::SimpleAtoi(std::string(name.substr(0, snapshot_offset_digits)), &at))
        files_.emplace(at, File{std::string(name)});
}

std::string SnapshotFiles::row(const Log::Place& place, base::Offset at,
                               const ProducerSnapshot& snapshot, io::Shards* threads) {
    if (!is_large(snapshot.producers)) return snapshot.serialize();
    const File entry{new_snapshot_name(at)};
    // Created here, so that no file appears in a directory that is being deleted.
    auto file = place.disk->open(place.directory + "/" + entry.name, io::Open::create_new);
    if (!file.ok()) return snapshot.serialize();
    auto write = [file = *std::move(file), producers = snapshot.producers, label = place.label(),
                  writing = entry.writing] {
        write_snapshot_file(*file, producers, label);
        *writing = false;
    };
    *entry.writing = true;
    if (threads != nullptr && backlog() < max_snapshot_backlog)
        threads->background(std::move(write));
    else write();
    files_.emplace(at, entry);
    return snapshot.serialize(entry.name);
}

size_t SnapshotFiles::backlog() const {
    return static_cast<size_t>(
        std::ranges::count_if(files_, [](const auto& one) { return one.second.writing->load(); }));
}

std::vector<std::string> SnapshotFiles::written() const {
    std::vector<std::string> names;
    for (const auto& [at, file] : files_)
        if (!*file.writing) names.push_back(file.name);
    return names;
}

bool SnapshotFiles::is_writing(base::Offset at) const {
    const auto [first, last] = files_.equal_range(at);
    return std::any_of(first, last, [](const auto& one) { return one.second.writing->load(); });
}

void SnapshotFiles::keep_only(const Log::Place& place, const SnapshotOffsets& snapshots) {
    std::erase_if(files_, [&](const auto& one) {
        const auto& [at, file] = one;
        if (snapshots.contains(at) || *file.writing) return false;
        const auto removed = place.disk->remove(place.directory + "/" + file.name);
        return removed.ok() || absl::IsNotFound(removed);
    });
}

void RecentSnapshots::add(const Log::Place& place, base::Offset at, ProducerSnapshot snapshot,
                          base::Offset high_watermark) {
    snapshots_.insert_or_assign(at, std::move(snapshot));
    if (const Entry* committed = at_or_below(high_watermark)) drop_below(place, committed->first);
    if (snapshots_.size() > max_recent_snapshots)
        drop(place, std::next(snapshots_.begin()), std::next(snapshots_.begin(), 2));
}

const RecentSnapshots::Entry* RecentSnapshots::at_or_below(base::Offset offset) const {
    const auto next = snapshots_.upper_bound(offset);
    return next == snapshots_.begin() ? nullptr : &*std::prev(next);
}

void RecentSnapshots::drop_below(const Log::Place& place, base::Offset offset) {
    drop(place, snapshots_.begin(), snapshots_.lower_bound(offset));
}

void RecentSnapshots::drop_past(const Log::Place& place, base::Offset offset) {
    drop(place, snapshots_.upper_bound(offset), snapshots_.end());
}

void RecentSnapshots::drop(const Log::Place& place, Snapshots::iterator first,
                           Snapshots::iterator last) {
    for (auto it = first; it != last; ++it) release(place, std::move(it->second.producers));
    snapshots_.erase(first, last);
}

}  // namespace storage
