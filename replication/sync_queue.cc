#include "replication/sync_queue.h"

#include <thread>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "spdlog/spdlog.h"

namespace replication {

namespace {

// Of syncs that a partition carries out by itself. Below that nobody would notice the difference.
constexpr int many_a_second = 100;
constexpr base::InstantMs second_ms = 1000;
constexpr base::InstantMs prepare_again_ms = 60'000;

std::chrono::microseconds since(std::chrono::steady_clock::time_point then) {
    return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() -
                                                                 then);
}

/// All from there on.
template <class T>
std::vector<T> take_end(std::vector<T>& all, size_t from) {
    const auto first = all.begin() + static_cast<ptrdiff_t>(from);
    std::vector<T> out(std::make_move_iterator(first), std::make_move_iterator(all.end()));
    all.erase(first, all.end());
    return out;
}

}  // namespace

void SyncQueue::add(io::Shard& shard, storage::Sync sync, Done done) {
    {
        const std::lock_guard lock(mutex_);
        waiting_.syncs.push_back(std::move(sync));
        waiting_.waiting.push_back({&shard, std::move(done)});
        if (std::exchange(running_, true)) return;
    }
    run_soon();
}

void SyncQueue::went_alone(uint64_t bytes, base::InstantMs now) {
    if (!way_->would_take(bytes)) return;
    {
        const std::lock_guard lock(mutex_);
        if (now - alone_since_ >= second_ms) {
            alone_since_ = now;
            alone_ = 0;
        }
        if (++alone_ < many_a_second || now < prepare_from_) return;
        prepare_from_ = now + prepare_again_ms;
    }
    shards_.block([self = shared_from_this()] { self->prepare(); });
}

void SyncQueue::prepare() {
    const auto done = way_->prepare();
    if (done.ok()) {
        spdlog::info("log directory {}: partitions share a journal now, as many sync at a time",
                     dir_->path());
    } else if (!absl::IsFailedPrecondition(done)) {  // that says that it was closed
        spdlog::warn("log directory {}: no journal, each partition syncs by itself: {}",
                     dir_->path(), base::message(done));
    }
}

void SyncQueue::run_soon() {
    shards_.block([self = shared_from_this()] { self->run(); });
}

SyncQueue::Group SyncQueue::take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(waiting_, {});
}

SyncQueue::Group SyncQueue::take_part(Group& group) const {
    const size_t rest = group.syncs.size() - way_->together(group.syncs);
    if (rest == 0) return std::exchange(group, {});
    return {take_end(group.syncs, rest), take_end(group.waiting, rest)};
}

bool SyncQueue::go_on() {
    const std::lock_guard lock(mutex_);
    return running_ = !waiting_.syncs.empty();
}

/// A journal has failed for all also where its disk has not: it lacked space to write over itself,
/// or read back other records than were appended.
base::Status SyncQueue::carry_out(std::span<storage::Sync> syncs) {
    const LogDir::Syncing syncing(*dir_);
    auto outcome = way_->run(syncs);
    if (absl::IsUnavailable(outcome)) dir_->fence(outcome);
    return outcome;
}

/// The smallest group takes a block of a journal, so fewer of them make its room last.
std::chrono::microseconds SyncQueue::interval() const {
    return writing_back_ && way_->crowded() ? SyncPace::slowest : pace_->interval();
}

void SyncQueue::run() {
    std::this_thread::sleep_until(began_ + interval());
    Group group = take();
    began_ = Clock::now();
    while (!group.syncs.empty()) {
        Group part = take_part(group);
        const auto began = Clock::now();
        const auto outcome = carry_out(part.syncs);
        const auto took = since(began);
        if (group.syncs.empty() && go_on()) run_soon();
        tell(std::move(part), outcome, took);
        if (way_->wants_write_back()) write_back_soon();
    }
}

/// Each shard once, however many of its partitions have waited.
void SyncQueue::tell(Group group, const base::Status& outcome, std::chrono::microseconds took) {
    struct Done {
        storage::Sync sync;
        SyncQueue::Done tell;
    };
    absl::flat_hash_map<io::Shard*, std::vector<Done>> by_shard;
    for (size_t i = 0; i < group.syncs.size(); ++i)
        by_shard[group.waiting[i].shard].push_back(
            {std::move(group.syncs[i]), std::move(group.waiting[i].done)});
    for (auto& [shard, all] : by_shard)
        shard->post(
            [pace = pace_, all = std::move(all), outcome, took, told = Clock::now()]() mutable {
                pace->heard_after(since(told));
                for (auto& done : all) done.tell(std::move(done.sync), outcome, took);
            });
}

void SyncQueue::write_back_soon() {
    write_back_wanted_ = true;
    if (!writing_back_.exchange(true))
        shards_.block([self = shared_from_this()] { self->write_back_while_wanted(); });
}

/// Whoever syncs next is told if it fails.
void SyncQueue::write_back_while_wanted() {
    do {
        while (write_back_wanted_.exchange(false)) way_->write_back().IgnoreError();
        writing_back_ = false;
        // It may have been asked for in between, by who found this thread at work.
    } while (write_back_wanted_ && !writing_back_.exchange(true));
}

}  // namespace replication
