#include "storage/future_log.h"

#include <algorithm>
#include <utility>

#include "storage/log_move.h"
#include "storage/segment.h"

namespace storage {

namespace {

/// Bounds the unwritten data that the syncs of produces wait behind.
constexpr uint64_t future_chunk_bytes = uint64_t{1} << 20;
/// Each file needs a sync, however small it is.
constexpr size_t max_files_per_copy = 64;

}  // namespace

FutureLog::FutureLog(Log::Place from, Log::Place to, std::string marker)
    : from_(std::move(from)),
      to_(std::move(to)),
      directory_(moving_directory(to_)),
      marker_(std::move(marker)) {}

base::Status FutureLog::set_sources(std::vector<Source> sources) {
    auto before = std::exchange(copies_, {});
    for (Source& source : sources) {
        Copy& copy = copies_[source.name];
        const auto known = before.find(source.name);
        if (known != before.end() && known->second.source.segment == source.segment &&
            known->second.source.truncations == source.truncations) {
            copy = std::move(known->second);
            before.erase(known);
        }
        copy.source = std::move(source);
        if (copy.ended_early) return base::data_loss(copy.from->path() + " ends too early");
    }
    for (const auto& [name, copy] : before)
        if (copy.to) outdated_.push_back(name);
    return base::ok();
}

base::Result<uint64_t> FutureLog::copy(uint64_t max_bytes) {
    if (!created_) RETURN_IF_ERROR(create_directory());
    RETURN_IF_ERROR(remove_outdated());
    uint64_t total = 0;
    size_t files = 0;
    for (auto& [name, copy] : copies_) {
        if (copy.complete()) continue;
        if (total == max_bytes || ++files > max_files_per_copy) break;
        if (!copy.opened) RETURN_IF_ERROR(open(copy));
        if (!copy.to) continue;
        ASSIGN_OR_RETURN(const uint64_t bytes, append(copy, max_bytes - total));
        total += bytes;
    }
    if (std::exchange(directory_dirty_, false))
        RETURN_IF_ERROR(to_.disk->sync_directory(directory_));
    caught_up_ = std::ranges::all_of(copies_, [](const auto& c) { return c.second.complete(); });
    return total;
}

base::Status FutureLog::create_directory() {
    if (to_.disk->exists(to_.directory))
        return base::precondition(to_.directory + " is left from an earlier copy: remove it");
    RETURN_IF_ERROR(to_.disk->remove_all(directory_));
    RETURN_IF_ERROR(to_.disk->make_directories(directory_));
    RETURN_IF_ERROR(to_.disk->open(directory_ + "/" + marker_, io::Open::create_new).status());
    created_ = directory_dirty_ = true;
    return to_.disk->sync_directory(parent_of(directory_));
}

base::Status FutureLog::remove_outdated() {
    const std::string prefix = directory_ + "/";
    for (const auto& name : std::exchange(outdated_, {})) {
        RETURN_IF_ERROR(to_.disk->remove(prefix + name));
        directory_dirty_ = true;
    }
    return base::ok();
}

base::Status FutureLog::open(Copy& copy) {
    const std::string& name = copy.source.name;
    copy.opened = true;
    if (copy.source.bytes) {
        copy.from = copy.source.segment;
    } else {
        auto file =
            SegmentFile::open(*from_.disk, from_.directory + "/" + name, io::Open::read_only);
        if (absl::IsNotFound(file.status())) return base::ok();
        ASSIGN_OR_RETURN(copy.from, std::move(file));
    }
    ASSIGN_OR_RETURN(copy.to,
                     SegmentFile::open(*to_.disk, directory_ + "/" + name, io::Open::create_new));
    directory_dirty_ = true;
    return base::ok();
}

base::Result<uint64_t> FutureLog::append(Copy& copy, uint64_t max_bytes) {
    const uint64_t first = copy.copied();
    const uint64_t last = first + std::min(copy.size() - first, max_bytes);
    base::Bytes buffer(std::min(last - first, future_chunk_bytes));
    for (uint64_t at = first; at < last; at = copy.copied()) {
        const auto chunk = base::MutableView(buffer).first(std::min(last - at, future_chunk_bytes));
        auto read = copy.from->read_at(at, chunk);
        if (absl::IsFailedPrecondition(read.status())) read = 0;  // the log has removed it
        ASSIGN_OR_RETURN(const size_t count, std::move(read));
        copy.ended_early = count < chunk.size();
        if (copy.ended_early) break;
        const base::View bytes = chunk;
        RETURN_IF_ERROR(copy.to->append({&bytes, 1}));
        if (at + count < last) RETURN_IF_ERROR(copy.to->write_back(at, count));
    }
    RETURN_IF_ERROR(copy.to->sync());
    return copy.copied() - first;
}

uint64_t FutureLog::copied_bytes() const {
    uint64_t sum = 0;
    for (const auto& [name, copy] : copies_)
        if (copy.source.bytes) sum += copy.copied();
    return sum;
}

uint64_t FutureLog::missing_bytes() const {
    uint64_t sum = 0;
    for (const auto& [name, copy] : copies_) sum += copy.source.bytes.value_or(0);
    return sum - copied_bytes();
}

base::Offset FutureLog::end() const {
    base::Offset end = 0;
    for (const auto& [name, copy] : copies_) {
        const Source& source = copy.source;
        if (!source.bytes) continue;
        end = source.end;
        if (copy.copied() == *source.bytes) continue;
        const double part = static_cast<double>(copy.copied()) / static_cast<double>(*source.bytes);
        return source.base +
               static_cast<base::Offset>(part * static_cast<double>(source.end - source.base));
    }
    return end;
}

bool FutureLog::has_file(const std::string& name) const {
    const auto found = copies_.find(name);
    return found != copies_.end() && found->second.to;
}

base::Status FutureLog::clean_up() {
    copies_.clear();
    return obsolete_ ? obsolete_->disk->remove_all(moving_directory(*obsolete_)) : base::ok();
}

}  // namespace storage
