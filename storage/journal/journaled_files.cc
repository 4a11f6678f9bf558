#include "storage/journal/journaled_files.h"

#include <algorithm>

#include "storage/segment_file.h"

namespace storage::journal {

void JournaledFiles::add(const std::shared_ptr<io::File>& file) {
    const auto is_same = [&file](const Known& known) {
        return !known.file.owner_before(file) && !file.owner_before(known.file);
    };
    if (needs_syncfs_ || std::ranges::any_of(files_, is_same)) return;
    const auto* segment = dynamic_cast<const SegmentFile*>(file.get());
    if (segment == nullptr || files_.size() == max_files) needs_syncfs_ = true;
    else files_.push_back({file, segment->ended_synced()});
}

std::optional<JournaledFiles::Files> JournaledFiles::to_sync_each() const {
    if (needs_syncfs_) return std::nullopt;
    Files out;
    for (const Known& known : files_) {
        if (auto file = known.file.lock()) out.push_back(std::move(file));
        else if (!*known.ended_synced) return std::nullopt;
    }
    return out;
}

}  // namespace storage::journal
