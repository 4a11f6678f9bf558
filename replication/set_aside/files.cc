#include "replication/set_aside/files.h"

#include <algorithm>

#include "common/base/check.h"
#include "spdlog/spdlog.h"

namespace replication::set_aside {

std::vector<base::Result<Copy>> Files::add(const std::vector<Tail>& tails, const Options& options,
                                           base::TimestampMs now) {
    io::Disk& disk = dir_->disk();
    const std::string directory = directory_of(dir_->path());
    base::Status status = dir_->health();
    if (status.ok()) status = disk.make_directories(directory);
    if (status.ok()) status = disk.sync_directory(dir_->path());
    if (status.ok()) status = refresh();
    std::vector<base::Result<Copy>> out;
    out.reserve(tails.size());
    for (const Tail& tail : tails)
        out.push_back(status.ok() ? add_one(tail, options, now) : status);
    if (status.ok()) status = disk.sync_directory(directory);
    if (!status.ok()) std::ranges::fill(out, status);
    return out;
}

base::Result<Copy> Files::add_one(const Tail& tail, const Options& options, base::TimestampMs now) {
    const std::string path =
        directory_of(dir_->path()) + "/" + file_name(tail.id, tail.from, tail.end, tail.last_epoch);
    // A crash came between the copy and the truncation, or the truncation had to wait.
    if (const auto found = known_.find(path); found != known_.end() && found->second.header) {
        const Header& header = *found->second.header;
        return Copy{.path = path,
                    .header = header,
                    .shortfall = header.complete ? "" : "an earlier copy is incomplete"};
    }
    ASSIGN_OR_RETURN(Copy copy, write_copy(dir_->disk(), path, tail,
                                           size_limit(options.max_bytes, stats().bytes), now));
    if (copy.created) {
        ASSIGN_OR_RETURN(known_[path], inspect(path));
    }
    return copy;
}

SizeLimit Files::size_limit(uint64_t max_bytes, uint64_t used_bytes) const {
    const uint64_t allowed = max_bytes - std::min(max_bytes, used_bytes);
    if (const auto free = dir_->disk().free_bytes(dir_->path()); free.ok()) {
        const uint64_t usable = *free - std::min(*free, dir_->reserve_bytes());
        if (usable < allowed) return {usable, "the disk is full"};
    }
    return {allowed, fmt::format("log.set.aside.bytes={} is reached", max_bytes)};
}

void Files::remove(const std::string& path) {
    CHECK(path.starts_with(directory_of(dir_->path()) + "/")) << path << " is not a set-aside file";
    const auto removed = dir_->disk().remove(path);
    if (removed.ok() || absl::IsNotFound(removed)) known_.erase(path);
    else spdlog::warn("failed to delete {}: {}", path, base::message(removed));
}

void Files::sweep(const Options& options, base::TimestampMs now) {
    if (dir_->fenced() || !refresh().ok()) return;
    for (auto next = known_.begin(); next != known_.end();) {
        const auto [path, known] = *next++;
        const bool expired = known.header && options.retention_ms >= 0 &&
                             now - known.header->written_at > options.retention_ms;
        if (expired)
            spdlog::info("deleting {}: older than log.set.aside.ms={}", path, options.retention_ms);
        else if (of_deleted_topic(path, options))
            spdlog::info("deleting {}: its topic was deleted", path);
        else continue;
        remove(path);
    }
}

/// The metadata alone is no proof, as it may be lost or lag behind. A deletion also removes the
/// partition's directory, but so does a reassignment. So both are required.
bool Files::of_deleted_topic(const std::string& path, const Options& options) const {
    const auto owner = owner_of(path);
    return owner && !options.topic_exists(owner->topic) &&
           !dir_->disk().exists(dir_->path() + "/" + owner->directory);
}

Stats Files::stats() const {
    Stats out;
    for (const auto& [path, known] : known_) {
        out.bytes += known.bytes;
        if (known.header) out.committed_records += known.header->committed_records;
    }
    return out;
}

/// Compares `known_` with the disk, and removes what a crash has left unfinished.
base::Status Files::refresh() {
    ASSIGN_OR_RETURN(const auto unfinished, list(dir_->disk(), dir_->path(), unfinished_suffix));
    for (const auto& path : unfinished) remove(path);
    ASSIGN_OR_RETURN(const auto paths, list(dir_->disk(), dir_->path()));
    std::erase_if(known_,
                  [&](const auto& one) { return !std::ranges::binary_search(paths, one.first); });
    for (const auto& path : paths) {
        if (known_.contains(path)) continue;
        if (auto known = inspect(path); known.ok()) known_.emplace(path, *std::move(known));
    }
    return base::ok();
}

base::Result<Files::FileInfo> Files::inspect(const std::string& path) const {
    const auto reader = Reader::open(dir_->disk(), path);
    if (reader.ok()) return FileInfo{reader->header(), reader->bytes()};
    if (absl::IsResourceExhausted(reader.status())) return reader.status();
    ASSIGN_OR_RETURN(const auto file, dir_->disk().open(path, io::Open::read_only));
    return FileInfo{std::nullopt, file->size()};
}

}  // namespace replication::set_aside
