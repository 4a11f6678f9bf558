// Periodic work on partitions.
#include <algorithm>

#include "absl/strings/numbers.h"
#include "common/io/trusted_clock.h"
#include "common/io/turns.h"
#include "replication/partitions.h"
#include "replication/scrub.h"
#include "replication/set_aside/archive.h"
#include "spdlog/spdlog.h"

namespace replication {

using std::chrono::milliseconds;

namespace {

/// A replica that is waiting for the controller or a leader retries after a second.
constexpr milliseconds tick_interval{300};
/// The ticks of very many partitions take several turns, and at most a third of a shard's time. So
/// their retries slow down on a shard that is too busy to see the responses.
constexpr milliseconds tick_pause{20};
constexpr size_t ticks_per_check = 256;
/// As in Kafka, this keeps retention out of the way of startup.
constexpr milliseconds first_retention{30'000};
/// Keeps timers from overflowing.
constexpr milliseconds max_retention_interval = std::chrono::years(1);

/// Visiting a partition may write to the store, so thousands take a tenth of a second. They are
/// visited in batches, with requests served in between.
constexpr size_t min_batch_size = 32;
constexpr size_t max_batches = 200;
constexpr milliseconds batch_pause{10};
/// Retention waits for syncs and renames, which a limit on CPU time would not count.
constexpr milliseconds max_batch_time{10};

/// The store's row with the trusted clock's time, as text. It is written periodically, so that a
/// restart can detect a clock that is far ahead.
constexpr char clock_row[] = "broker/clock";
constexpr base::TimestampMs store_clock_every_ms = 30'000;
constexpr base::TimestampMs warn_clock_ahead_ms = 60'000;

}  // namespace

/// Must run before anything reads the clock: groups expire by it as soon as they are loaded.
void Partitions::resume_clock() {
    base::TimestampMs known = 0;
    const auto stored = store_.get(clock_row);
    if (stored.ok() && *stored && absl::SimpleAtoi(**stored, &known))
        io::resume_trusted_clock(known);
}

void Partitions::maintain_every(milliseconds interval, milliseconds retention) {
    retention = std::min(retention, max_retention_interval);
    for (size_t i = 0; i < shards_.count(); ++i)
        shards_.at(i).post([this, i, interval, retention] {
            schedule_maintenance(i, interval);
            schedule_retention(i, std::min(first_retention, retention), retention);
            schedule_tick(i);
        });
}

struct Partitions::Round {
    io::Shard& shard;
    std::unique_ptr<io::Timer>& timer;  // resetting it cancels the round
    base::Function<void(Partition&)> visit;
    base::Function<void()> done;
    std::vector<base::TopicPartition> left = {};
    size_t batch_size = 0;
};

void Partitions::begin_round(Round round) {
    for (const auto& [id, entry] : locals_[round.shard.index()]->entries) round.left.push_back(id);
    round.batch_size = std::max(min_batch_size, round.left.size() / max_batches);
    take_turn(std::move(round));
}

void Partitions::take_turn(Round round) {
    const base::InstantMs deadline = round.shard.now() + max_batch_time.count();
    for (size_t i = 0; i < round.batch_size && !round.left.empty(); ++i) {
        if (const auto found = find(round.left.back()); found.ok()) round.visit(**found);
        round.left.pop_back();
        if (round.shard.now() >= deadline) break;
    }
    if (round.left.empty()) return round.done();
    auto& shard = round.shard;
    auto& timer = round.timer;
    timer = shard.after(
        batch_pause, [this, round = std::move(round)]() mutable { take_turn(std::move(round)); });
}

void Partitions::schedule_maintenance(size_t shard, milliseconds interval) {
    auto& timer = locals_[shard]->maintenance;
    timer = shards_.at(shard).after(interval, [this, shard, interval, &timer] {
        const auto now = io::trusted_clock();
        if (shard == 0) {
            watch_clock(now);
            for (const auto& archive : archives_) archive->sweep(now);
            sync_store_if_full();
        }
        for (const auto& dir : shared_) dir->recheck(shards_.at(shard).now());
        begin_round({shards_.at(shard), timer, [now](Partition& p) { p.maintain(now); },
                     [this, shard, interval] { schedule_maintenance(shard, interval); }});
    });
}

void Partitions::schedule_retention(size_t shard, milliseconds after, milliseconds interval) {
    auto& timer = locals_[shard]->retention;
    timer = shards_.at(shard).after(after, [this, shard, interval, &timer] {
        const auto now = io::trusted_clock();
        begin_round({shards_.at(shard), timer, [now](Partition& p) { p.apply_retention(now); },
                     [this, shard, interval] {
                         if (shard == 0) write_back_and_wipe_soon();
                         schedule_retention(shard, interval, interval);
                     }});
    });
}

void Partitions::schedule_tick(size_t shard) {
    locals_[shard]->tick = shards_.at(shard).after(tick_interval, [this, shard] {
        background_.tick(shards_.at(shard));
        tick_from(shard, std::nullopt);
    });
}

/// If `first` was closed meanwhile, the rest waits for the next round.
void Partitions::tick_from(size_t shard, std::optional<base::TopicPartition> first) {
    Local& local = *locals_[shard];
    size_t count = 0;
    for (auto it = first ? local.entries.find(*first) : local.entries.begin();
         it != local.entries.end(); ++it) {
        if (++count % ticks_per_check == 0 && io::is_turn_used_up()) {
            local.tick = shards_.at(shard).after(
                tick_pause, [this, shard, next = it->first] { tick_from(shard, next); });
            return;
        }
        if (it->second.partition) it->second.partition->tick();
    }
    schedule_tick(shard);
}

/// Makes the high watermarks of a full log directory survive a power loss: see Partition::tick.
void Partitions::sync_store_if_full() {
    if (std::ranges::none_of(shared_, [](const auto& dir) { return dir->full(); })) return;
    shards_.block([&store = store_] {
        // A store failure already terminates the process.
        store.write({}, storage::Store::Durability::synced).IgnoreError();
    });
}

/// On the first shard.
void Partitions::watch_clock(base::TimestampMs trusted) {
    const auto ahead = io::wall_clock() - trusted;
    const bool jumped = ahead > warn_clock_ahead_ms;
    if (std::exchange(clock_ahead_, jumped) != jumped) {
        if (jumped)
            spdlog::warn(
                "system clock is {} s ahead of the last trusted time, after a jump or while this "
                "node was down: retention by time lags by that much until it has been so for an "
                "hour, and most nodes agree",
                ahead / 1000);
        else spdlog::info("system clock trusted again, retention by time has caught up");
    }
    if (std::abs(trusted - clock_stored_) < store_clock_every_ms) return;
    clock_stored_ = trusted;
    storage::WriteBatch batch;
    batch.put(clock_row, std::to_string(trusted));
    const auto stored = store_.write(batch, storage::Store::Durability::buffered);
    if (!stored.ok()) spdlog::warn("failed to store the time: {}", base::message(stored));
}

}  // namespace replication
