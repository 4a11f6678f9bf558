#include "replication/streams/feed.h"

#include <algorithm>
#include <utility>

#include "common/base/text_slice.h"
#include "replication/disk_read.h"
#include "spdlog/spdlog.h"

namespace replication::streams {

Feed::Feed(FeedWorld& world, base::BrokerId to, const FeedOptions& options,
           base::Function<void()> on_ready)
    : world_(world),
      to_(to),
      options_(options),
      on_ready_(std::move(on_ready)),
      alive_(std::make_shared<Feed*>(this)) {}

Feed::~Feed() {
    for (const auto& [id, entry] : entries_) forget(id);
}

void Feed::Message::add(base::Slice piece) {
    bytes += piece.size();
    pieces.reserve(2);  // a header and its batches
    pieces.push_back(std::move(piece));
}

void Feed::Message::close_header() {
    if (header.empty()) return;
    add(base::slice_of(std::exchange(header, {})));
}

void Feed::reply(const base::TopicPartition& id, const replica::AttachReply& reply) {
    replies_ += encode(Of<replica::AttachReply>{id, reply});
    drop(id);
    if (const auto* accepted = std::get_if<replica::Accepted>(&reply.outcome)) {
        auto entry = std::make_unique<Entry>();
        entry->id = id;
        entry->epoch = reply.epoch;
        entry->session = reply.session;
        entry->next = accepted->from;
        entry->told = accepted->high_watermark;
        entry->told_start = accepted->start;
        queue(*entry);
        entries_.emplace(id, std::move(entry));
        world_.feeds[id].push_back(this);
        // What is kept may be old, and the log compacted since.
        world_.chunks.drop(id);
    }
    on_ready_();
}

void Feed::drop(const base::TopicPartition& id) {
    const auto found = entries_.find(id);
    if (found == entries_.end()) return;
    const bool fetched = found->second->fetched.has_value();
    entries_.erase(found);
    forget(id);
    if (fetched) end_fetch();
}

/// In what the feeds share.
void Feed::forget(const base::TopicPartition& id) {
    const auto feeds = world_.feeds.find(id);
    std::erase(feeds->second, this);
    if (feeds->second.empty()) world_.feeds.erase(feeds);
    world_.chunks.drop(id);
}

bool Feed::awaits(const base::TopicPartition& id, base::Offset offset) const {
    const auto found = entries_.find(id);
    return found != entries_.end() && found->second->distance == Entry::near &&
           found->second->next == offset;
}

std::vector<base::TopicPartition> Feed::fed() const {
    std::vector<base::TopicPartition> out;
    out.reserve(entries_.size());
    for (const auto& [id, entry] : entries_) out.push_back(id);
    std::ranges::sort(out);
    return out;
}

void Feed::queue(Entry& entry) {
    if (std::exchange(entry.queued, true)) return;
    queue_.push_back(entry.id);
}

void Feed::grown(const base::TopicPartition& id) {
    const auto found = entries_.find(id);
    if (found == entries_.end()) return;
    Entry& entry = *found->second;
    if (entry.queued || entry.catching_up) return;
    const Partition* here = member(entry);
    if (here == nullptr) return;
    if (entry.next < here->log().end()) {
        queue(entry);
        return on_ready_();
    }
    if (entry.watermark_due || !has_news(entry, here->replica().offer(to_, entry.next))) return;
    entry.watermark_due = true;
    watermarks_.push_back(id);
    tell_watermarks_later();
}

void Feed::tell_watermarks_later() {
    if (watermark_timer_ != nullptr || watermarks_.empty()) return;
    has_sent_ = false;
    watermark_timer_ = world_.home.after(options_.watermark_pause, [this] { tell_watermarks(); });
}

bool Feed::has_news(const Entry& entry, const replica::Offer& offer) {
    // The last compacted offset still holds when the leader no longer knows one.
    const bool is_compacted =
        offer.compacted != replica::kNotTold && offer.compacted != entry.told_compacted;
    return offer.high_watermark > entry.told || offer.start > entry.told_start ||
           offer.purged > entry.told_purged || offer.probe > entry.told_probe || is_compacted;
}

void Feed::queue_watermarks() {
    for (const auto& id : watermarks_) {
        const auto found = entries_.find(id);
        if (found == entries_.end()) continue;
        found->second->watermark_due = false;
        if (!found->second->catching_up) queue(*found->second);
    }
    watermarks_.clear();
}

void Feed::tell_watermarks() {
    watermark_timer_.reset();
    if (has_sent_) return tell_watermarks_later();
    queue_watermarks();
    if (more()) on_ready_();
}

/// The partition, as long as it leads and follows as when the entry began.
Partition* Feed::member(const Entry& entry) const {
    Partition* here = open_partition(world_.partitions, entry.id);
    if (here == nullptr) return nullptr;
    const auto& replica = here->replica();
    return replica.leading() && replica.epoch() == entry.epoch && replica.attached(to_) ? here
                                                                                        : nullptr;
}

std::vector<base::Slice> Feed::take() {
    Message out;
    out.header = std::exchange(replies_, {});
    const size_t turn_bytes = std::max(options_.message_bytes / std::max<size_t>(queue_.size(), 1),
                                       options_.least_turn_bytes);
    queue_watermarks();
    has_sent_ = true;
    const size_t turns = queue_.size();
    for (size_t turn = 0; turn < turns && out.bytes < options_.message_bytes; ++turn) {
        const auto id = queue_.front();
        queue_.pop_front();
        const auto found = entries_.find(id);
        if (found == entries_.end() || !found->second->queued) continue;
        found->second->queued = false;
        add(*found->second, std::min(turn_bytes, options_.message_bytes - out.bytes), out);
    }
    out.close_header();
    return std::move(out.pieces);
}

void Feed::add(Entry& entry, size_t most_bytes, Message& out) {
    Partition* here = member(entry);
    if (here == nullptr) return drop(base::TopicPartition(entry.id));
    auto chunk = next_chunk(entry, *here, most_bytes);
    if (!chunk.ok()) return fail(entry, chunk.status());
    if (entry.catching_up) return;
    const base::View batches = *chunk ? (*chunk)->bytes.bytes() : base::View();
    const auto offer = here->replica().offer(to_, entry.next);
    if (batches.empty() && !has_news(entry, offer)) return;
    out.add_header(encode_header(entry.id, offer, batches.size()));
    if (*chunk) {
        out.close_header();
        out.add(std::move((*chunk)->bytes));
        entry.next = (*chunk)->next;
    }
    entry.told = offer.high_watermark;
    entry.told_start = offer.start;
    entry.told_purged = offer.purged;
    entry.told_probe = offer.probe;
    if (offer.compacted != replica::kNotTold) entry.told_compacted = offer.compacted;
    if (entry.next < here->log().end()) queue(entry);
}

/// Nothing where all is sent, and where the pool has to read it first.
base::Result<std::optional<Chunk>> Feed::next_chunk(Entry& entry, const Partition& here,
                                                    size_t most_bytes) {
    const auto& log = here.log();
    // What it has yet to send may be deleted by now. The follower notes the gap and asks anew.
    if (entry.next < log.start()) {
        (void)take_fetched(entry);
        entry.next = log.start();
    }
    if (entry.fetched) return take_fetched(entry);
    if (entry.next >= log.end()) return std::optional<Chunk>();
    if (throttled(entry, here)) entry.distance = Entry::far;
    if (entry.distance == Entry::unknown) RETURN_IF_ERROR(measure(entry, here));
    if (entry.distance == Entry::near) return read_tail(entry, here, most_bytes);
    catch_up(entry);
    return std::optional<Chunk>();
}

base::Status Feed::measure(Entry& entry, const Partition& here) {
    const auto message_bytes = static_cast<uint32_t>(options_.message_bytes);
    // The ends of catch-ups don't yield, so the partitions of a stream share one message's worth.
    constexpr size_t min_share_bytes = 32 << 10;
    const auto share_bytes =
        static_cast<uint32_t>(std::max(message_bytes / entries_.size(), min_share_bytes));
    const uint32_t near_bytes =
        yields(here) ? std::min(share_bytes, options_.near_bytes) : options_.near_bytes;
    if (DiskRead(here, entry.next, message_bytes, DiskRead::Extent::records).is_needed() ||
        DiskRead(here, entry.next, near_bytes, DiskRead::Extent::headers).is_needed()) {
        entry.distance = Entry::far;
        return base::ok();
    }
    const auto& log = here.log();
    ASSIGN_OR_RETURN(const auto all, log.read(entry.next, log.end(), near_bytes, true));
    entry.distance = all.next >= log.end() ? Entry::near : Entry::far;
    return base::ok();
}

base::Result<std::optional<Chunk>> Feed::read_tail(Entry& entry, const Partition& here,
                                                   size_t most_bytes) {
    auto& chunks = world_.chunks;
    const auto end = here.log().end();
    auto kept = chunks.find(entry.id, entry.epoch, entry.next);
    // A small one is not worth a message where there is more.
    if (kept && (kept->next == end || kept->bytes.size() >= kSmallBytes)) {
        if (!others_want(entry, *kept)) chunks.drop(entry.id);
        return kept;
    }
    ASSIGN_OR_RETURN(const auto read,
                     here.log().read(entry.next, end, static_cast<uint32_t>(most_bytes), true));
    if (read.bytes == 0) return base::data_loss("no batch at offset " + std::to_string(entry.next));
    ASSIGN_OR_RETURN(auto bytes, load(read));
    // A follower that catches up gets records that may have been on disk for long.
    if (!is_in_sync(here)) RETURN_IF_ERROR(verify(bytes.bytes()));
    Chunk chunk{entry.epoch, entry.next, read.next, std::move(bytes)};
    if (others_want(entry, chunk)) chunks.keep(entry.id, chunk);
    else chunks.drop(entry.id);
    // There is more: whether it falls behind is to be seen.
    if (read.next < end) entry.distance = Entry::unknown;
    return std::optional(std::move(chunk));
}

/// Whether it is to be kept for other followers, which have not got all of it yet.
bool Feed::others_want(const Entry& entry, const Chunk& chunk) const {
    return std::ranges::any_of(world_.feeds.at(entry.id), [&](const Feed* feed) {
        if (feed == this) return false;
        const auto& other = *feed->entries_.at(entry.id);
        return other.distance != Entry::far && other.next < chunk.next;
    });
}

/// The leader goes on without it.
void Feed::fail(const Entry& entry, const base::Status& why) {
    const auto id = entry.id;
    if (Partition* here = absl::IsDataLoss(why) ? open_partition(world_.partitions, id) : nullptr)
        here->suspect(entry.next);
    const auto found = world_.partitions.find(id);
    spdlog::error("[{}] read for follower {} failed: {}",
                  found.ok() ? (*found)->log().name() : id.topic.to_string(), to_.value,
                  base::message(why));
    failed_.insert_or_assign(
        id, replica::Offer{.epoch = entry.epoch, .session = entry.session, .from = entry.next + 1});
    if (retry_timer_ == nullptr)
        retry_timer_ = world_.home.after(options_.retry_pause, [this] { retry_failed(); });
    drop(id);
    world_.home.post([alive = std::weak_ptr(alive_), id] {
        const auto feed = alive.lock();
        if (feed == nullptr || (*feed)->feeds(id)) return;
        if (Partition* here = open_partition((*feed)->world_.partitions, id))
            here->follower_lost((*feed)->to_);
    });
}

/// The follower still waits for records. An offer past its end looks like a gap, on which followers
/// of every release attach again; one that has done so meanwhile ignores the old session.
void Feed::retry_failed() {
    const auto spent = std::move(retry_timer_);
    for (const auto& [id, offer] : std::exchange(failed_, {}))
        replies_ += encode_header(id, offer, 0);
    on_ready_();
}

}  // namespace replication::streams
