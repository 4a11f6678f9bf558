#include <algorithm>
#include <utility>

#include "common/base/contains.h"
#include "replication/disk_read.h"
#include "replication/streams/feed.h"

// Reads for followers that are far behind.
namespace replication::streams {

namespace {

/// Produces wait behind a chunk on the stream, and behind its sync on the follower's disk.
constexpr int64_t kMinYieldingChunkBytes = 256 << 10;
/// At a high rate a larger chunk takes no longer, and costs less.
constexpr int64_t kMaxChunksPerSecond = 100;

BackgroundRate::Work work_of(const Partition& here) {
    return here.is_reassigning() ? BackgroundRate::Work::deferrable : BackgroundRate::Work::repair;
}

}  // namespace

void Feed::catch_up(Entry& entry) {
    entry.catching_up = true;
    entry.waits = true;
    behind_.push_back(entry.id);
    fetch_soon();
}

std::optional<Chunk> Feed::take_fetched(Entry& entry) {
    if (!entry.fetched) return std::nullopt;
    end_fetch();
    return std::exchange(entry.fetched, std::nullopt);
}

void Feed::end_fetch() {
    fetching_ = false;
    fetch_soon();
}

/// Not at once, as whoever calls may be at work with an entry.
void Feed::fetch_soon() {
    if (fetching_ || behind_.empty() || std::exchange(fetch_posted_, true)) return;
    world_.home.post([alive = std::weak_ptr(alive_)] {
        const auto feed = alive.lock();
        if (feed == nullptr) return;
        (*feed)->fetch_posted_ = false;
        (*feed)->fetch_next();
    });
}

void Feed::quotas_changed() {
    quota_timer_.reset();
    fetch_next();
}

bool Feed::is_in_sync(const Partition& here) const {
    return base::contains(here.replica().row().isr, to_);
}

/// Who is in sync is never held back.
bool Feed::throttled(const Entry& entry, const Partition& here) const {
    return world_.quotas.hold(entry.id, to_) && !is_in_sync(here);
}

/// Below min.insync.replicas it is the produces that wait for the catch-up.
bool Feed::yields(const Partition& here) const {
    return !is_in_sync(here) && here.replica().enough_in_sync() &&
           world_.partitions.background().bytes_per_s().has_value();
}

base::InstantMs& Feed::yield_until(const Partition& here) {
    return yield_until_.at(static_cast<size_t>(work_of(here)));
}

/// The first that may be read for.
void Feed::fetch_next() {
    if (fetching_) return;
    const auto now = world_.home.now();
    for (size_t left = behind_.size(); left > 0; --left) {
        const auto id = behind_.front();
        behind_.pop_front();
        const auto found = entries_.find(id);
        if (found == entries_.end() || !found->second->waits) continue;
        const Partition* here = member(*found->second);
        if (here == nullptr) {
            drop(id);
            continue;
        }
        if ((now < yield_until(*here) && yields(*here)) ||
            (throttled(*found->second, *here) && world_.quotas.wait_ms(id, to_, now) > 0)) {
            behind_.push_back(id);
            continue;
        }
        if (start_fetch(*found->second, *here)) return;
    }
    if (!behind_.empty()) retry_held_back(now);
}

/// Polls, as other shards spend too, and a follower that joins the ISR need not wait any longer.
void Feed::retry_held_back(base::InstantMs now) {
    auto pause = options_.quota_pause;
    for (const base::InstantMs until : yield_until_)
        if (now < until) pause = std::min(pause, std::chrono::milliseconds(until - now));
    quota_timer_ = world_.home.after(pause, [this] {
        quota_timer_.reset();
        fetch_next();
    });
}

/// What producers add meanwhile is free, so that a follower gains on any rate of theirs.
void Feed::spend_background(Entry& entry, const Partition& here, uint64_t bytes) {
    const uint64_t size = here.log().size_bytes();
    const uint64_t before = std::exchange(entry.log_bytes, size).value_or(size);
    growth_bytes_ =
        std::min<uint64_t>(growth_bytes_ + size - std::min(size, before), options_.near_bytes);
    const uint64_t free = std::min(bytes, growth_bytes_);
    growth_bytes_ -= free;
    if (bytes > free)
        yield_until(here) = world_.partitions.background().spend_on_catch_up(
            work_of(here), bytes - free, world_.home.now());
}

/// The entry keeps its turn.
bool Feed::start_loading_headers(Entry& entry, const Partition& here, uint32_t max_bytes) {
    if (std::exchange(entry.headers_loaded, false)) return false;
    DiskRead headers(here, entry.next, max_bytes, DiskRead::Extent::headers);
    if (!headers.is_needed()) return false;
    entry.headers_loaded = fetching_ = true;
    behind_.push_front(entry.id);
    std::move(headers).start(world_.home, [alive = std::weak_ptr(alive_)] {
        if (const auto feed = alive.lock()) (*feed)->end_fetch();
    });
    return true;
}

bool Feed::start_fetch(Entry& entry, const Partition& here) {
    const auto& log = here.log();
    const auto from = std::max(entry.next, log.start());
    entry.next = from;
    const bool is_throttled = throttled(entry, here);
    // A second's worth at most, or a small partition would pass any throttle in one message.
    auto max_bytes = static_cast<int64_t>(options_.message_bytes);
    if (is_throttled) max_bytes = std::min(max_bytes, world_.quotas.rate(entry.id, to_));
    const bool is_yielding = yields(here);
    if (is_yielding) {
        const auto rate = world_.partitions.background().bytes_per_s(work_of(here)).value_or(0);
        max_bytes =
            std::min(max_bytes, std::max(kMinYieldingChunkBytes, rate / kMaxChunksPerSecond));
    }
    if (start_loading_headers(entry, here, static_cast<uint32_t>(max_bytes))) return true;
    auto read = log.read(from, log.end(), static_cast<uint32_t>(max_bytes), true);
    if (!read.ok()) {
        fail(entry, read.status());
        return false;
    }
    if (is_throttled) world_.quotas.spend(entry.id, to_, read->bytes, world_.home.now());
    if (is_yielding) spend_background(entry, here, read->bytes);
    entry.waits = false;
    fetching_ = true;
    world_.shards.block([&home = world_.home, alive = std::weak_ptr(alive_), id = entry.id,
                         session = entry.session, epoch = entry.epoch, from,
                         read = *std::move(read)]() mutable {
        auto bytes = load(read);
        // Old records, which may have been damaged since they were written.
        if (bytes.ok())
            if (auto bad = verify(bytes->bytes()); !bad.ok()) bytes = bad;
        home.post([alive = std::move(alive), id, session, epoch, from, next = read.next,
                   bytes = std::move(bytes)]() mutable {
            const auto feed = alive.lock();
            if (feed == nullptr) return;
            if (bytes.ok())
                (*feed)->fetched(id, session, Chunk{epoch, from, next, *std::move(bytes)});
            else (*feed)->fetched(id, session, bytes.status());
        });
    });
    return true;
}

void Feed::fetched(const base::TopicPartition& id, uint64_t session, base::Result<Chunk> chunk) {
    const auto found = entries_.find(id);
    if (found == entries_.end() || found->second->session != session) return end_fetch();
    Entry& entry = *found->second;
    entry.catching_up = false;
    if (!chunk.ok()) {
        end_fetch();
        return fail(entry, chunk.status());
    }
    entry.fetched = *std::move(chunk);
    entry.distance = Entry::unknown;
    queue(entry);
    on_ready_();
}

}  // namespace replication::streams
