// The archiver's task of copying a restored tier from its backup.
#include <algorithm>
#include <utility>

#include "spdlog/spdlog.h"
#include "storage/tiering/archiver.h"

namespace tiering {

Entry* Archiver::next_to_adopt(Manifest& entries) const {
    const auto found = std::find_if(entries.rbegin(), entries.rend(), [this](const Entry& entry) {
        return entry.source_bytes > 0 && entry.first < adopt_below_;
    });
    return found == entries.rend() ? nullptr : &*found;
}

void Archiver::adopt() {
    Change change = begin_change();
    if (next_to_adopt(change.manifest) == nullptr) adopt_below_ = INT64_MAX;
    const Entry* entry = next_to_adopt(change.manifest);
    if (entry == nullptr) return finish(base::data_loss("its manifest lists no chunk of a backup"));
    const auto index = static_cast<size_t>(entry - change.manifest.data());
    if (entry->is_page()) return adopt_in_page(std::move(change), index);
    copy_chunk(change, *entry, [this, change, index](Entry copy) mutable {
        change.manifest[index] = std::move(copy);
        write_manifest(std::move(change));
    });
}

void Archiver::adopt_in_page(Change change, size_t index) {
    const std::string key = folder_ + change.manifest[index].name;
    change.garbage.push_back(key);
    const auto write_page = [this, change, index](const Manifest& page) mutable {
        const std::string name = new_name(change, ObjectName::Kind::page, page.front().first);
        change.manifest[index] = page_entry(name, page);
        context_.bucket.put_manifest(folder_ + name, page,
                                     guarded([this, change](const base::Status& status) {
                                         if (status.ok()) write_manifest(change);
                                         else finish(status);
                                     }));
    };
    context_.bucket.get_manifest(key, guarded([this, change, index, write_page](const auto& read) {
                                     Manifest page = read.ok() ? **read : Manifest();
                                     const Entry* entry = next_to_adopt(page);
                                     if (entry == nullptr) {
                                         adopt_below_ = change.manifest[index].first;
                                         return finish(read.status());
                                     }
                                     copy_chunk(
                                         change, *entry,
                                         [page, at = static_cast<size_t>(entry - page.data()),
                                          write = write_page](Entry copy) mutable {
                                             page[at] = std::move(copy);
                                             write(page);
                                         });
                                 }));
}

void Archiver::copy_chunk(const Change& change, const Entry& entry,
                          base::Function<void(Entry)> next) {
    const auto upload = [this, entry,
                         name = new_name(change, ObjectName::Kind::records, entry.first)](
                            const Bucket::BlockPtr& block, base::Function<void(Entry)> then) {
        Limits limits = context_.limits;
        limits.blocks_per_object = block->size();  // one object takes all
        const bool is_lost = !block->has_records();
        context_.bucket.put_records(
            folder_ + name,
            {{entry.first, entry.end, block->size(), block},
             entry.first,
             0,
             block->aborted(entry.first, entry.end)},
            limits,
            guarded([this, entry, name, is_lost,
                     then = std::move(then)](base::Result<Uploaded> uploaded) mutable {
                if (!uploaded.ok()) return finish(uploaded.status());
                Entry& copy = uploaded->entry;
                context_.uploaded_bytes += copy.bytes;
                copy.name = name;
                copy.uploaded_ms = entry.uploaded_ms;
                if (is_lost) {
                    spdlog::error("[{}] gave up offsets {} to {}: the backup lacks an intact {}",
                                  leadership_.name, entry.first, entry.end - 1, entry.name);
                    copy.lost_offsets = entry.end - entry.first;
                    copy.max_timestamp = entry.max_timestamp;  // so that it expires in its turn
                }
                then(std::move(copy));
            }));
    };
    adopt_below_ = entry.first;
    context_.bucket.get_block(
        object_key(folder_, entry), entry.blocks.front(),
        guarded([this, upload, next = std::move(next)](const auto& block) mutable {
            if (block.ok()) upload(*block, std::move(next));
            else finish(block.status());
        }));
}

}  // namespace tiering
