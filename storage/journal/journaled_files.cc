#include "storage/journal/journaled_files.h"

#include <algorithm>

#include "storage/segment_file.h"

namespace storage::journal {

void JournaledFiles::add(const std::shared_ptr<io::File>& file) {
    const auto is_same = [&file](const std::weak_ptr<io::File>& known) {
        return !known.owner_before(file) && !file.owner_before(known);
    };
    if (has_too_many_ || std::ranges::any_of(files_, is_same)) return;
    if (files_.size() == max_files) has_too_many_ = true;
    else files_.emplace_back(file);
}

std::optional<JournaledFiles::Files> JournaledFiles::to_sync_each() const {
    if (has_too_many_) return std::nullopt;
    Files out;
    for (const auto& file : files_) {
        out.push_back(std::dynamic_pointer_cast<SegmentFile>(file.lock()));
        if (out.back() == nullptr) return std::nullopt;
    }
    return out;
}

}  // namespace storage::journal
