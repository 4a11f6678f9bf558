#include "storage/tiering/reader.h"

#include <algorithm>
#include <utility>

#include "spdlog/spdlog.h"
#include "storage/tiering/names.h"

namespace tiering {

namespace {

/// Tells an operator how far to trim, if the object can't be restored.
template <class T>
Lookup<T> ending_at(base::Offset end, Lookup<T> lookup) {
    if (lookup.ok()) return lookup;
    return base::Status(lookup.status().code(), fmt::format("{}; the records after it begin at {}",
                                                            base::message(lookup.status()), end));
}

}  // namespace

Reader::Reader(Context& context, const Leadership& leadership)
    : context_(context),
      name_(leadership.name),
      folder_(partition_folder(leadership.id)),
      window_blocks_(context.limits.read_ahead_blocks) {}

bool Reader::is_failing() const {
    constexpr base::InstantMs minute_ms = 60'000;
    return failed_at_ && context_.shard.now() - *failed_at_ < minute_ms;
}

template <class T>
base::Result<T> Reader::reported(base::Result<T> result) {
    base::Status failure = result.status();
    failure.Update(context_.cache.take_lasting_failure());
    if (failure.ok()) return result;
    const std::string text = "records in the bucket can't be read: " + base::message(failure);
    if (!is_failing()) spdlog::error("[{}] {}", name_, text);
    if (failed_at_ != context_.shard.now()) context_.on_lasting_failure(name_ + ": " + text);
    failed_at_ = context_.shard.now();
    return result;
}

Lookup<Manifest> Reader::manifest_of(const TierView& view) {
    if (view.manifest) return view.manifest;
    return ending_at(view.tier.end, context_.cache.manifest(folder_ + view.tier.manifest));
}

Lookup<Manifest> Reader::page_of(const Entry& entry) {
    ASSIGN_OR_RETURN(auto page,
                     ending_at(entry.end, context_.cache.manifest(folder_ + entry.name)));
    if (page && std::ranges::any_of(*page, &Entry::is_page))
        return base::data_loss("page " + folder_ + entry.name + " has a page");
    return page;
}

base::Result<Reader::Located> Reader::locate(const TierView& view, base::Offset offset,
                                             base::TimestampMs timestamp) {
    if (view.tier.manifest.empty()) return Located{};
    ASSIGN_OR_RETURN(const auto manifest, manifest_of(view));
    if (!manifest) return Located{Located::loading};
    return locate_in(*manifest, offset, timestamp);
}

base::Result<Reader::Located> Reader::locate_in(const Manifest& manifest, base::Offset offset,
                                                base::TimestampMs timestamp) {
    for (auto entry = std::ranges::upper_bound(manifest, offset, {}, &Entry::end);
         entry != manifest.end(); ++entry) {
        if (entry->max_timestamp < timestamp) continue;
        for (const BlockRef& block : entry->blocks)
            if (block.end > offset && block.max_timestamp >= timestamp)
                return Located{Located::found, object_key(folder_, *entry), block, entry->end};
        if (!entry->is_page()) continue;
        ASSIGN_OR_RETURN(const auto page, page_of(*entry));
        if (!page) return Located{Located::loading};
        ASSIGN_OR_RETURN(Located located, locate_in(*page, offset, timestamp));
        if (located.state != Located::absent) return located;
    }
    return Located{};
}

Lookup<Block> Reader::load(const TierView& view, base::Offset offset, Located& located) {
    ASSIGN_OR_RETURN(located, locate(view, offset));
    if (located.state == Located::absent)
        return base::data_loss(fmt::format("offset {} is neither there nor on disk", offset));
    if (located.state == Located::loading) return nullptr;
    auto block = context_.cache.block(located.key, located.block);
    if (block.ok() && !*block) widen_window(offset);
    return located.block.source ? block : ending_at(located.object_end, std::move(block));
}

/// A sequential reader that has to wait is faster than the downloads, so more of them run at once.
void Reader::widen_window(base::Offset awaited) {
    if (std::ranges::count(recent_ends_, awaited) == 0) {
        window_blocks_ = context_.limits.read_ahead_blocks;
    } else if (std::exchange(last_awaited_, awaited) != awaited) {
        const size_t max_blocks = context_.cache.max_bytes() / context_.limits.block_bytes;
        window_blocks_ = std::max(window_blocks_, std::min(2 * window_blocks_, max_blocks));
    }
}

Lookup<Block> Reader::block_at(const TierView& view, base::Offset offset) {
    Located located;
    return reported(load(view, offset, located));
}

base::Result<storage::LogRead> Reader::read(const TierView& view, base::Offset from,
                                            base::Offset limit, uint32_t max_bytes,
                                            bool at_least_one) {
    Located located;
    ASSIGN_OR_RETURN(const auto block, reported(load(view, from, located)));
    if (!block) return storage::LogRead{.next = from};
    storage::LogRead records = block->read(from, limit, max_bytes, at_least_one);
    if (records.next >= block->end()) context_.cache.finish(located.key, located.block);
    if (std::ranges::count(recent_ends_, from) > 0) read_ahead(view, block->end());
    if (records.bytes > 0) recent_ends_.at(reads_++ % recent_ends_.size()) = records.next;
    return records;
}

storage::AbortedSearch Reader::aborted(const TierView& view, base::Offset from, base::Offset& to) {
    Located located;
    const auto block = reported(load(view, from, located)).value_or(nullptr);
    to = block ? std::min(to, block->end()) : from;
    if (!block) return {};
    // The look-up has reserved the block again, though its records have been read.
    if (to == block->end()) context_.cache.finish(located.key, located.block);
    return block->aborted(from, to);
}

void Reader::read_ahead(const TierView& view, base::Offset from) {
    for (size_t i = 0; i < window_blocks_; ++i) {
        const auto next = locate(view, from);
        if (!next.ok() || next->state != Located::found) return;
        context_.cache.block(next->key, next->block, Cache::Need::soon).IgnoreError();
        from = next->block.end;
    }
}

base::Result<std::optional<Reader::Search>> Reader::find(const TierView& view,
                                                         base::TimestampMs target) {
    return reported(search(view, target));
}

/// In the block that has the start, only the records that are not deleted count.
base::Result<std::optional<base::TimestampMs>> Reader::largest_timestamp(const TierView& view) {
    ASSIGN_OR_RETURN(const auto manifest, manifest_of(view));
    if (!manifest) return std::nullopt;
    base::Offset from = view.tier.start;
    base::TimestampMs largest = 0;
    if (from > manifest->front().first) {
        ASSIGN_OR_RETURN(const auto block, block_at(view, from));
        if (!block) return std::nullopt;
        ASSIGN_OR_RETURN(largest, block->max_timestamp(from));
        from = block->end();
    }
    ASSIGN_OR_RETURN(const auto later, largest_in(*manifest, from));
    if (!later) return std::nullopt;
    return std::max(largest, *later);
}

/// `from` is the start of a block. The result is empty while a page is loading.
base::Result<std::optional<base::TimestampMs>> Reader::largest_in(const Manifest& manifest,
                                                                  base::Offset from) {
    base::TimestampMs largest = 0;
    for (const Entry& entry : manifest) {
        if (entry.first >= from) {
            largest = std::max(largest, entry.max_timestamp);
        } else if (entry.end > from && entry.is_page()) {
            ASSIGN_OR_RETURN(const auto page, page_of(entry));
            if (!page) return std::nullopt;
            ASSIGN_OR_RETURN(const auto in_page, largest_in(*page, from));
            largest = std::max(largest, in_page.value_or(0));
        } else {
            for (const BlockRef& block : entry.blocks)
                if (block.end > from) largest = std::max(largest, block.max_timestamp);
        }
    }
    return largest;
}

base::Result<std::optional<Reader::Search>> Reader::search(const TierView& view,
                                                           base::TimestampMs target) {
    if (!view.tier.has_records()) return Search{};
    if (target == max_timestamp) {
        ASSIGN_OR_RETURN(const auto largest, largest_timestamp(view));
        if (!largest) return std::nullopt;
        target = *largest;
    }
    Search out{.target = target};
    for (base::Offset from = view.tier.start;;) {
        ASSIGN_OR_RETURN(const Located located, locate(view, from, target));
        if (located.state == Located::absent) return out;
        if (located.state == Located::loading) return std::nullopt;
        ASSIGN_OR_RETURN(
            const auto block,
            ending_at(located.object_end, context_.cache.block(located.key, located.block)));
        if (!block) return std::nullopt;
        if (block->add_searches(target, from, out.batches)) {
            context_.cache.finish(located.key, located.block);
            return out;
        }
        from = block->end();
    }
}

}  // namespace tiering
