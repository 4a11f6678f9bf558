#include "storage/tiering/manifest.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "proto/tiering.pb.h"
#include "storage/tiering/names.h"

namespace tiering {

namespace {

bool is_well_formed(const Entry& entry) {
    return entry.first < entry.end && entry.name.find('/') == std::string::npos &&
           std::ranges::is_sorted(entry.blocks, {}, &BlockRef::end) &&
           (entry.is_page() || entry.blocks.back().end == entry.end);
}

using StoredSource = moldau::tiering::v1::Manifest::Source;

void write_source(const Source& source, StoredSource& out) {
    out.set_epoch(source.epoch);
    for (const Source::Ending& ending : source.endings) {
        auto& stored = *out.add_endings();
        stored.set_producer_id(ending.producer_id);
        stored.set_offset(ending.offset);
        stored.set_is_aborted(ending.is_aborted);
    }
}

Source read_source(const StoredSource& stored, base::Offset first) {
    Source out{first, stored.epoch()};
    for (const auto& ending : stored.endings())
        out.endings.push_back({ending.producer_id(), ending.offset(), ending.is_aborted()});
    return out;
}

}  // namespace

std::string object_key(const std::string& partition_folder, const Entry& entry) {
    return (entry.is_in_backup() ? backup_data_folder : partition_folder) + entry.name;
}

base::Bytes serialize(const Manifest& manifest) {
    moldau::tiering::v1::Manifest message;
    for (const Entry& entry : manifest) {
        auto& out = *message.add_entries();
        out.set_name(entry.name);
        out.set_first(entry.first);
        out.set_end(entry.end);
        out.set_bytes(entry.bytes);
        out.set_max_timestamp(entry.max_timestamp);
        out.set_uploaded_ms(entry.uploaded_ms);
        out.set_source_bytes(entry.source_bytes);
        out.set_lost_offsets(entry.lost_offsets);
        for (const BlockRef& block : entry.blocks) {
            auto& stored = *out.add_blocks();
            stored.set_end(block.end);
            stored.set_max_timestamp(block.max_timestamp);
            stored.set_position(block.position);
            stored.set_size(block.size);
            if (block.source) write_source(*block.source, *out.mutable_source());
        }
    }
    base::Bytes bytes(message.ByteSizeLong());
    message.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t*>(bytes.data()));
    return bytes;
}

base::Result<Manifest> parse_manifest(base::View bytes) {
    moldau::tiering::v1::Manifest message;
    if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) ||
        message.entries().empty())
        return base::data_loss("it is not a manifest");
    Manifest manifest;
    for (const auto& stored : message.entries()) {
        Entry entry{stored.name(),  stored.first(),         stored.end(),
                    stored.bytes(), stored.max_timestamp(), stored.uploaded_ms()};
        for (const auto& block : stored.blocks())
            entry.blocks.push_back(
                {block.end(), block.max_timestamp(), block.position(), block.size()});
        entry.source_bytes = stored.source_bytes();
        entry.lost_offsets = stored.lost_offsets();
        if (stored.has_source() && !entry.is_page())
            entry.blocks.front().source = read_source(stored.source(), entry.first);
        // An empty batch that compaction has left may begin within the previous object.
        const bool follows = manifest.empty() || (entry.first <= manifest.back().end &&
                                                  manifest.back().end < entry.end);
        if (!follows || !is_well_formed(entry))
            return base::data_loss("its entry " + entry.name + " is malformed or out of order");
        manifest.push_back(std::move(entry));
    }
    return manifest;
}

Manifest split_off_page(Manifest& manifest, size_t page_entries) {
    const auto last_page = std::find_if(manifest.rbegin(), manifest.rend(),
                                        [](const Entry& entry) { return entry.is_page(); });
    // The oldest entries stay in the manifest, where retention finds them.
    const size_t needed = last_page == manifest.rend() ? 2 * page_entries : page_entries;
    if (static_cast<size_t>(last_page - manifest.rbegin()) < needed) return {};
    const auto first = manifest.end() - static_cast<ptrdiff_t>(page_entries);
    Manifest page(std::make_move_iterator(first), std::make_move_iterator(manifest.end()));
    manifest.erase(first, manifest.end());
    return page;
}

Entry page_entry(std::string name, const Manifest& page) {
    Entry out{.name = std::move(name), .first = page.front().first, .end = page.back().end};
    for (const Entry& entry : page) {
        out.bytes += entry.bytes;
        out.source_bytes += entry.source_bytes;
        out.lost_offsets += entry.lost_offsets;
        out.max_timestamp = std::max(out.max_timestamp, entry.max_timestamp);
    }
    return out;
}

size_t count_expired(const Manifest& manifest, base::Offset start, const base::TierConfig& config,
                     uint64_t local_bytes, base::TimestampMs now) {
    now = config.retention_pause.clock(now, config.retention_ms);
    uint64_t total = local_bytes;
    for (const Entry& entry : manifest) total += entry.bytes;
    size_t count = 0;
    for (const Entry& entry : manifest) {
        total -= entry.bytes;
        const auto newest = entry.max_timestamp >= 0 ? entry.max_timestamp : entry.uploaded_ms;
        const bool is_too_old = config.retention_ms >= 0 && now - newest > config.retention_ms;
        const bool is_in_excess =
            config.retention_bytes >= 0 && total >= static_cast<uint64_t>(config.retention_bytes);
        const bool is_expired = entry.end <= start || is_too_old || is_in_excess;
        if (entry.is_page() || !is_expired) break;
        ++count;
    }
    return count;
}

}  // namespace tiering
