#include "services/backup/source_tier.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "services/backup/open_transactions.h"
#include "services/backup/parallel.h"

namespace backup {

namespace {

using Endings = std::vector<tiering::Source::Ending>;

/// For each chunk, its outcomes, and the later markers of the transactions that it leaves open.
std::vector<Endings> endings_by_chunk(const Partition& partition) {
    std::vector<Endings> out(static_cast<size_t>(partition.chunks_size()));
    std::map<int64_t, tiering::Source::Ending> next;  // of those that are open after the chunk
    for (int i = partition.chunks_size() - 1; i >= 0; --i) {
        const Chunk& chunk = partition.chunks(i);
        Endings& endings = out[static_cast<size_t>(i)];
        const auto& outcomes = partition.outcomes();
        for (auto at = std::ranges::lower_bound(outcomes, chunk.first(), {}, &Outcome::last_offset);
             at != outcomes.end() && at->last_offset() < chunk.end(); ++at)
            endings.push_back({-1, at->last_offset(), at->is_aborted()});
        for (const auto& open : chunk.open_transactions()) {
            const int64_t producer = open.producer_id();
            if (const Outcome* outcome = find_outcome(partition, open.last_offset()))
                next[producer] = {producer, outcome->last_offset(), outcome->is_aborted()};
            const auto& ending =
                next.insert({producer, {producer, partition.end(), true}}).first->second;
            if (ending.is_aborted && open.last_offset() >= chunk.first()) endings.push_back(ending);
        }
        for (const Chunk::Ending& ending : chunk.endings())
            next[ending.producer_id()] = {ending.producer_id(), ending.offset(),
                                          ending.is_aborted()};
    }
    return out;
}

}  // namespace

bool can_serve_from_backup(const Partition& partition) {
    const auto& chunks = partition.chunks();
    return !chunks.empty() && chunks[0].first() < partition.local_start() &&
           std::ranges::all_of(chunks, &Chunk::has_max_timestamp);
}

tiering::Manifest source_entries(const Partition& partition, base::TimestampMs now) {
    std::vector<Endings> endings = endings_by_chunk(partition);
    const auto& chunks = partition.chunks();
    const base::Offset tier_end = partition.local_start();
    tiering::Manifest entries;
    for (int i = 0; i < chunks.size() && chunks[i].first() < tier_end; ++i) {
        const Chunk& chunk = chunks[i];
        const bool is_last = i + 1 == chunks.size() || chunks[i + 1].first() >= tier_end;
        const base::Offset first =
            i == 0 ? std::min(chunk.first(), partition.start()) : chunks[i - 1].end();
        const base::Offset end = is_last ? tier_end : chunk.end();
        const uint64_t bytes = chunk.object().size();
        tiering::Source source{first, i == 0 ? 0 : chunks[i - 1].last_epoch(),
                               std::move(endings[static_cast<size_t>(i)])};
        entries.push_back({.name = chunk.object().name(),
                           .first = first,
                           .end = end,
                           .bytes = bytes,
                           .max_timestamp = chunk.max_timestamp(),
                           .uploaded_ms = now,
                           .blocks = {{end, chunk.max_timestamp(), 0, bytes, std::move(source)}},
                           .source_bytes = static_cast<int64_t>(bytes)});
    }
    return entries;
}

base::Result<base::Tier> refer_to_backup(const Partition& partition, const base::TopicPartition& id,
                                         const TierTarget& target) {
    using Kind = tiering::ObjectName::Kind;
    const std::string folder = tiering::partition_folder(id);
    tiering::Manifest entries = source_entries(partition, target.now);
    base::Tier tier{
        .version = 1,
        .start = partition.start(),
        .end = partition.local_start(),
        .last_epoch = partition.chunks(static_cast<int>(entries.size()) - 1).last_epoch(),
        .bucket_id = target.bucket_id,
        .source_bytes = tiering::page_entry("", entries).source_bytes};
    const auto new_name = [&](Kind kind, base::Offset first) {
        return tiering::ObjectName{tier.version, first, target.random(), kind, true}.text();
    };
    tiering::Manifest manifest;
    std::vector<std::pair<std::string, tiering::Manifest>> objects;
    for (tiering::Entry& entry : entries) {
        manifest.push_back(std::move(entry));
        tiering::Manifest page = tiering::split_off_page(manifest, target.limits.entries_per_page);
        if (page.empty()) continue;
        manifest.push_back(tiering::page_entry(new_name(Kind::page, page.front().first), page));
        objects.emplace_back(manifest.back().name, std::move(page));
    }
    tier.manifest = new_name(Kind::manifest, tier.start);
    objects.emplace_back(tier.manifest, std::move(manifest));
    constexpr size_t threads = 8;
    RETURN_IF_ERROR(for_each_parallel(objects.size(), threads, [&](size_t i) {
        return target.objects.put(folder + objects[i].first, tiering::serialize(objects[i].second))
            .status();
    }));
    return tier;
}

}  // namespace backup
